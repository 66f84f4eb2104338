package dev.odradek.broker.registry.rules;

import dev.odradek.broker.format.DecodingException;
import dev.odradek.broker.format.ParsedSchema;
import dev.odradek.broker.format.Steps;
import dev.odradek.broker.registry.state.IdentifiedSchema;
import dev.odradek.broker.registry.state.SchemaId;
import dev.odradek.broker.registry.state.Versions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The parsed schemas of one produced batch. If they do not fit into the parser's caches together,
/// each record can make it parse one again, so the batch pays for that. Not thread-safe.
public final class BatchSchemas {
    private static final int WEIGHT_BYTES_PER_STEP = 32;

    private final SchemaParser parser;
    private final Versions versions;
    private final Set<SchemaId> seen = new HashSet<>();

    /// Emptied when a cache overflows, because the parser may then evict any of them.
    private final Map<SchemaId, ParsedSchema> held = new HashMap<>();

    private long smallBytes;
    private long largeBytes;

    public BatchSchemas(SchemaParser parser, Versions versions) {
        this.parser = parser;
        this.versions = versions;
    }

    /// @throws DecodingException if the schema is invalid, or the batch has no steps left
    public ParsedSchema get(IdentifiedSchema schema, Steps steps) {
        SchemaId id = schema.id();
        if (held.get(id) instanceof ParsedSchema known) {
            return known;
        }
        SchemaParser.Parsed parsed = parser.weighed(versions, id.context(), schema.schema());
        long weightBytes = parsed.weightBytes();
        if (!seen.add(id)) {
            steps.take(weightBytes / WEIGHT_BYTES_PER_STEP);
        }
        boolean isLarge = parser.isLarge(weightBytes);
        if ((isLarge ? largeBytes : smallBytes) + weightBytes > parser.cacheBytes(isLarge)) {
            held.clear();
            smallBytes = 0;
            largeBytes = 0;
        }
        largeBytes += isLarge ? weightBytes : 0;
        smallBytes += isLarge ? 0 : weightBytes;
        held.put(id, parsed.schema());
        return parsed.schema();
    }
}
