package dev.odradek.broker.mirror.cluster;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.VersionCap;
import java.util.List;
import java.util.function.BiFunction;

/// Creates clients whose channels a test provides, for the request versions that they may use.
public final class CappedClusters {
    private CappedClusters() {}

    public static RemoteCluster client(
            boolean isSource,
            PeerAddress bootstrap,
            TaskQueue loop,
            BiFunction<PeerAddress, VersionCap, PeerChannel> channels) {
        return new RemoteCluster(isSource, channels, List.of(bootstrap), loop);
    }
}
