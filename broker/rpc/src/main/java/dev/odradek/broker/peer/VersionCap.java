package dev.odradek.broker.peer;

import dev.odradek.wire.Api;

/// The highest version in which this node asks something, whatever the other side knows: some
/// versions may be used only once all nodes know them.
@FunctionalInterface
public interface VersionCap {
    /// Every version that is final.
    VersionCap STABLE = Api::highestStableVersion;

    /// Asked for each request, on the channel's loop.
    short highest(Api<?, ?> api);
}
