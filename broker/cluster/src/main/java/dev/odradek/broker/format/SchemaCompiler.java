package dev.odradek.broker.format;

import java.util.List;

/// Parses the schemas of one format. Implementations are thread-safe.
@FunctionalInterface
public interface SchemaCompiler {
    /// The text of a schema.
    ///
    /// @param name the name under which other schemas refer to it
    record Source(String name, String text) {}

    /// @param sources each after those that it refers to. The last is the schema of the records.
    /// @throws DecodingException if a schema is invalid
    PayloadReader compile(List<Source> sources);
}
