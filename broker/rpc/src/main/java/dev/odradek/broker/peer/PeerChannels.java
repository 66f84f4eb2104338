package dev.odradek.broker.peer;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.Peers;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.BuildVersions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// This node's channels to other nodes. A channel connects on first use, so creating one is cheap.
///
/// Thread-safe: the channel collections are guarded by this object's monitor, which is a leaf lock.
public final class PeerChannels implements AutoCloseable {
    /// The software name that Odradek nodes send in ApiVersions, by which they recognize each
    /// other. Source: KIP-511.
    public static final String SOFTWARE_NAME = "odradek";

    /// The Odradek version sent in ApiVersions.
    public static final String SOFTWARE_VERSION = BuildVersions.ODRADEK;

    /// @param number 0, unless the channel belongs to a pool
    private record Key(String purpose, PeerAddress address, int number) {}

    private final Peers peers;

    /// The loops at startup. [Peers#loops] changes with the thread settings.
    private final List<TaskQueue> localLoops;

    private final Clock clock;
    private final int nodeId;
    private final @Nullable PeerAuthenticator authenticator;
    // Guarded by this.
    private final Map<Key, PipelinedChannel> shared = new HashMap<>();
    private final List<PipelinedChannel> dedicated = new ArrayList<>();
    private final Map<Key, ChannelPool> pools = new ConcurrentHashMap<>();
    private final Map<String, PeerMeters> meters = new ConcurrentHashMap<>();
    private int nextLoop;
    private boolean closed;

    /// Creates channels that do not use SASL.
    public PeerChannels(Peers peers, Clock clock, int nodeId) {
        this(peers, clock, nodeId, null);
    }

    /// @param authenticator authenticates each connection; null if the other nodes do not require
    ///   SASL
    public PeerChannels(
            Peers peers, Clock clock, int nodeId, @Nullable PeerAuthenticator authenticator) {
        this.peers = peers;
        this.localLoops = peers.loops();
        this.clock = clock;
        this.nodeId = nodeId;
        this.authenticator = authenticator;
    }

    /// Returns the channel shared by all callers with this purpose and address. It is closed with
    /// the node; callers must not close it.
    ///
    /// @param purpose forms the client ID together with the node ID: `raft` becomes `raft-1`
    public PeerChannel channel(String purpose, PeerAddress address) {
        return shared(new Key(purpose, address, 0));
    }

    /// Returns a channel from a [pool][ChannelPool], for exactly one request that may wait and
    /// needs no order with others. It never is the one that [#channel] returns.
    public PeerChannel lease(String purpose, PeerAddress address) {
        return pools.computeIfAbsent(
                        new Key(purpose, address, 0),
                        _ -> new ChannelPool(number -> shared(new Key(purpose, address, number))))
                .lease();
    }

    private synchronized PeerChannel shared(Key key) {
        String purpose = key.purpose();
        PipelinedChannel known = shared.get(key);
        if (known == null) {
            TaskQueue loop =
                    ChannelNames.isControl(purpose) ? peers.controlLoop() : nextRoundRobinLoop();
            known = create(clientId(purpose), purpose, key.address(), loop, VersionCap.STABLE);
            shared.put(key, known);
        }
        return known;
    }

    /// Opens a dedicated channel, which is closed by the caller or with the node.
    ///
    /// @param purpose as for [#channel]
    public synchronized PeerChannel open(String purpose, PeerAddress address, VersionCap cap) {
        return open(purpose, address, leastUsedLoop(), cap);
    }

    /// Opens a dedicated channel on the given event loop.
    ///
    /// @param loop one of [Peers#loops]
    public synchronized PeerChannel open(
            String purpose, PeerAddress address, TaskQueue loop, VersionCap cap) {
        return addDedicated(create(clientId(purpose), purpose, address, loop, cap));
    }

    /// Opens a dedicated channel with a given client ID, for requests to which client quotas apply.
    public synchronized PeerChannel openAs(String clientId, String purpose, PeerAddress address) {
        return addDedicated(create(clientId, purpose, address, leastUsedLoop(), VersionCap.STABLE));
    }

    private PeerChannel addDedicated(PipelinedChannel channel) {
        dedicated.removeIf(PipelinedChannel::isClosed);
        dedicated.add(channel);
        return channel;
    }

    /// Returns an event loop for work that is done within this node and so has no channel to take a
    /// loop from. A given `key` always gets the same loop.
    public TaskQueue loopFor(long key) {
        return localLoops.get(Math.floorMod(key, localLoops.size()));
    }

    /// Returns the traffic meters of the channels with this purpose.
    public PeerMeters meters(String purpose) {
        return meters.computeIfAbsent(purpose, _ -> PeerMeters.of(clock));
    }

    /// Returns the APIs of all requests so far that had the outcome [PeerOutcome.Unsupported].
    public Set<ApiKey> unsupportedApis() {
        Set<ApiKey> apis = EnumSet.noneOf(ApiKey.class);
        meters.values().forEach(each -> apis.addAll(each.unsupported()));
        return apis;
    }

    /// Closes the connections of the shared channels to an address. Pending requests fail; later
    /// requests reconnect.
    public void disconnect(PeerAddress address) {
        var matching = new ArrayList<PipelinedChannel>();
        synchronized (this) {
            shared.forEach((key, channel) -> {
                if (key.address().equals(address)) {
                    matching.add(channel);
                }
            });
        }
        matching.forEach(PipelinedChannel::disconnect);
    }

    /// Closes all connections. Later requests fail immediately.
    @Override
    public void close() {
        List<PeerChannel> all;
        synchronized (this) {
            closed = true;
            all = new ArrayList<>(shared.values());
            all.addAll(dedicated);
            shared.clear();
            dedicated.clear();
        }
        all.forEach(PeerChannel::close);
    }

    private String clientId(String purpose) {
        return purpose + "-" + nodeId;
    }

    private PipelinedChannel create(
            String clientId, String purpose, PeerAddress address, TaskQueue loop, VersionCap cap) {
        var channel =
                new PipelinedChannel(
                        peers, clock, address, loop, cap, authenticator, clientId, meters(purpose));
        if (closed) {
            channel.close();
        }
        return channel;
    }

    /// Returns the loop with the fewest open dedicated channels, such as those of replica fetchers.
    private TaskQueue leastUsedLoop() {
        var channels = new HashMap<TaskQueue, Integer>();
        for (PipelinedChannel channel : dedicated) {
            if (!channel.isClosed()) {
                channels.merge(channel.loop(), 1, Integer::sum);
            }
        }
        return Collections.min(
                peers.loops(), Comparator.comparingInt(loop -> channels.getOrDefault(loop, 0)));
    }

    private TaskQueue nextRoundRobinLoop() {
        List<TaskQueue> loops = peers.loops();
        return loops.get(Math.floorMod(nextLoop++, loops.size()));
    }
}
