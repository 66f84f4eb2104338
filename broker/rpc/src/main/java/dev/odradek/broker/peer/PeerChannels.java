package dev.odradek.broker.peer;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The channels of this node. They are opened when first used, so that making one costs nothing.
///
/// Thread-safe: the table is behind this object's monitor, a leaf.
public final class PeerChannels implements AutoCloseable {
    /// What our nodes call themselves in ApiVersions, and so know each other by. Source: KIP-511.
    public static final String SOFTWARE_NAME = "odradek";

    /// Odradek's.
    public static final String SOFTWARE_VERSION = "0.1.0";

    private record Key(String purpose, PeerAddress address) {}

    private final Peers peers;
    private final Clock clock;
    private final int nodeId;
    private final @Nullable PeerLogin login;
    // Guarded by this.
    private final Map<Key, PipelinedChannel> shared = new HashMap<>();
    private final List<PipelinedChannel> opened = new ArrayList<>();
    private final Map<String, PeerMeters> meters = new ConcurrentHashMap<>();
    private int nextLoop;
    private boolean closed;

    /// Channels to nodes that do not ask who this one is.
    public PeerChannels(Peers peers, Clock clock, int nodeId) {
        this(peers, clock, nodeId, null);
    }

    /// @param login how each connection begins; null where the other nodes do not ask
    public PeerChannels(Peers peers, Clock clock, int nodeId, @Nullable PeerLogin login) {
        this.peers = peers;
        this.clock = clock;
        this.nodeId = nodeId;
        this.login = login;
    }

    /// The channel that all who have this purpose share; closed with the node, by nobody else.
    ///
    /// @param purpose names the channel to the other side, with the node's id: `raft` is `raft-1`
    public synchronized PeerChannel channel(String purpose, PeerAddress address) {
        var key = new Key(purpose, address);
        PipelinedChannel known = shared.get(key);
        if (known == null) {
            TaskQueue loop = Purposes.isControl(purpose) ? peers.controlLoop() : loopInTurn();
            known = make(purpose, address, loop, VersionCap.STABLE);
            shared.put(key, known);
        }
        return known;
    }

    /// A channel of the caller's own; closed by the caller, or with the node.
    ///
    /// @param purpose as for [#channel]
    public synchronized PeerChannel open(String purpose, PeerAddress address, VersionCap cap) {
        return open(purpose, address, leastUsedLoop(), cap);
    }

    /// A channel of the caller's own, on a loop of its choice.
    ///
    /// @param loop one of [Peers#loops]
    public synchronized PeerChannel open(
            String purpose, PeerAddress address, TaskQueue loop, VersionCap cap) {
        PipelinedChannel channel = make(purpose, address, loop, cap);
        opened.removeIf(PipelinedChannel::isClosed);
        opened.add(channel);
        return channel;
    }

    /// A loop for work that stays in this node instead of using a channel; the same for each `key`.
    public TaskQueue loopFor(long key) {
        List<TaskQueue> loops = peers.loops();
        return loops.get(Math.floorMod(key, loops.size()));
    }

    /// What goes through the channels of one purpose.
    public PeerMeters meters(String purpose) {
        return meters.computeIfAbsent(purpose, _ -> PeerMeters.of(clock));
    }

    /// Ends the connections of shared channels to an address. What is asked there fails; what is
    /// asked from now on opens others.
    public void disconnect(PeerAddress address) {
        var there = new ArrayList<PipelinedChannel>();
        synchronized (this) {
            shared.forEach((key, channel) -> {
                if (key.address().equals(address)) {
                    there.add(channel);
                }
            });
        }
        there.forEach(PipelinedChannel::disconnect);
    }

    /// Ends all connections. What is asked from now on fails at once.
    @Override
    public void close() {
        List<PeerChannel> all;
        synchronized (this) {
            closed = true;
            all = new ArrayList<>(shared.values());
            all.addAll(opened);
            shared.clear();
            opened.clear();
        }
        all.forEach(PeerChannel::close);
    }

    private PipelinedChannel make(
            String purpose, PeerAddress address, TaskQueue loop, VersionCap cap) {
        var channel =
                new PipelinedChannel(
                        peers,
                        clock,
                        address,
                        loop,
                        cap,
                        login,
                        purpose + "-" + nodeId,
                        meters(purpose));
        if (closed) {
            channel.close();
        }
        return channel;
    }

    /// The loop with the fewest open channels of callers' own, such as replica fetchers.
    private TaskQueue leastUsedLoop() {
        var channels = new HashMap<TaskQueue, Integer>();
        for (PipelinedChannel channel : opened) {
            if (!channel.isClosed()) {
                channels.merge(channel.loop(), 1, Integer::sum);
            }
        }
        return Collections.min(
                peers.loops(), Comparator.comparingInt(loop -> channels.getOrDefault(loop, 0)));
    }

    private TaskQueue loopInTurn() {
        List<TaskQueue> loops = peers.loops();
        return loops.get(Math.floorMod(nextLoop++, loops.size()));
    }
}
