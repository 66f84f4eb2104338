package dev.odradek.broker.mirror.cluster;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.VersionCap;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Creates clients whose channels a test provides.
public final class StubbedClusters {
    private StubbedClusters() {}

    public static RemoteCluster client(
            boolean isSource,
            PeerAddress bootstrap,
            TaskQueue loop,
            Function<PeerAddress, PeerChannel> channels) {
        return client(isSource, bootstrap, loop, (to, _) -> channels.apply(to));
    }

    /// @param channels also receives the highest request versions that the channel may use
    public static RemoteCluster client(
            boolean isSource,
            PeerAddress bootstrap,
            TaskQueue loop,
            BiFunction<PeerAddress, VersionCap, PeerChannel> channels) {
        return new RemoteCluster(isSource, channels, List.of(bootstrap), loop);
    }
}
