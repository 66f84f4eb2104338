package dev.odradek.broker.format;

/// Converts data that was written with one schema to JSON. Implementations are thread-safe.
@FunctionalInterface
public interface PayloadReader {
    /// Writes one JSON value.
    ///
    /// @param start the index after the schema ID. The payload extends to the end of `data`.
    /// @throws DecodingException if the payload does not match the schema, or exceeds a limit
    void read(byte[] data, int start, BoundedJson out);
}
