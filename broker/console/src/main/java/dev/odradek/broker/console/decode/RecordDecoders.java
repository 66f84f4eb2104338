package dev.odradek.broker.console.decode;

import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.console.cluster.ConsolePermissions;
import dev.odradek.broker.console.cluster.ConsoleUser;

/// Chooses how the records of a topic are decoded. A console has one instance, which caches the
/// schemas.
///
/// Thread-safe.
public final class RecordDecoders {
    public RecordDecoders(ConsoleNode node, ConsolePermissions permissions) {}

    /// Begins the decoding for one request. The caller has checked that the user may read the topic.
    public Decoding begin(ConsoleUser user, String topic) {
        return Decoding.NONE;
    }
}
