package dev.odradek.broker.peer;

import dev.odradek.wire.Api;

/// The highest version of each API that this node sends, regardless of what the peer supports. Some
/// versions may be used only once all nodes support them.
@FunctionalInterface
public interface VersionCap {
    /// Allows every implemented version. All of these are stable in Kafka.
    VersionCap STABLE = Api::highestVersion;

    /// Called for each request, on the channel's event loop.
    short highest(Api<?, ?> api);
}
