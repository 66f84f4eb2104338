package dev.odradek.broker.mirror.cluster;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.VersionCap;
import java.util.List;
import java.util.function.BiFunction;

/// Creates clients whose channels a test provides, and whose request versions it can see.
public final class VersionedStubs {
    private VersionedStubs() {}

    public static RemoteCluster client(
            boolean isSource,
            PeerAddress bootstrap,
            TaskQueue loop,
            BiFunction<PeerAddress, VersionCap, PeerChannel> channels) {
        return new RemoteCluster(isSource, channels, List.of(bootstrap), loop);
    }
}
