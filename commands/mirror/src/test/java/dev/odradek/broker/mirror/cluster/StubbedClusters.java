package dev.odradek.broker.mirror.cluster;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.PeerChannel;
import java.util.List;
import java.util.function.Function;

/// Creates clients whose channels a test provides.
public final class StubbedClusters {
    private StubbedClusters() {}

    public static RemoteCluster client(
            boolean isSource,
            PeerAddress bootstrap,
            TaskQueue loop,
            Function<PeerAddress, PeerChannel> channels) {
        return new RemoteCluster(isSource, (to, _) -> channels.apply(to), List.of(bootstrap), loop);
    }
}
