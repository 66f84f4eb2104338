package dev.odradek.broker.schema;

import dev.odradek.broker.format.PayloadReader;
import dev.odradek.broker.format.SchemaCompiler;
import java.util.List;

/// Parses Avro schemas. The console loads it by name.
public final class AvroCompiler implements SchemaCompiler {
    @Override
    public PayloadReader compile(List<Source> sources) {
        return AvroPayload.reader(AvroReferences.parse(sources).schema());
    }
}
