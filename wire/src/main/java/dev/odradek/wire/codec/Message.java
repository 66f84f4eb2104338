package dev.odradek.wire.codec;

import java.util.List;

/// A message of the Kafka protocol: request, response, header, or the key or value of a record.
/// Implementations are generated, mutable, and belong to one thread at a time.
public interface Message {

    /// Kafka's ID of the message: the API key of a request or response, or the type of a metadata
    /// or coordinator record; -1 for messages without one.
    short apiKey();

    /// The lowest version that can be read and written.
    short lowestVersion();

    /// The highest version that can be read and written. It follows Kafka's schema and may not be
    /// implemented, so choose the version of a request with [dev.odradek.wire.Api#highestVersion].
    short highestVersion();

    /// Appends the message to the writer.
    ///
    /// @param version from `lowestVersion` to `highestVersion`
    /// @throws UnsupportedVersionException if the version is out of range, or cannot carry a field
    ///   that is set and not ignorable; the writer then holds a partial message
    void write(MessageWriter writer, short version);

    /// The top-level tagged fields that this release does not know, in ascending tag order.
    List<RawTaggedField> unknownTaggedFields();

    /// Whether any `errorCode` of a response, at any depth, equals `code`; false for other
    /// messages.
    default boolean hasErrorCode(short code) {
        return false;
    }

    /// Adds the fields of a response to `footprint`; does nothing for other messages.
    default void addTo(Footprint footprint) {}

    /// The time in ms that a response asks the client to wait before its next request; 0 for other
    /// messages. Source: KIP-219.
    default int throttleTimeMs() {
        return 0;
    }

    /// Sets [#throttleTimeMs()] if the message has that field.
    default Message throttleTimeMs(int value) {
        return this;
    }
}
