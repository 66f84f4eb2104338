package dev.odradek.broker.mirror.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Copies the records of mirrored topics, and follows their log starts.
///
/// Each broker has one request in flight for each [Call], on a connection of its own. The memory
/// for records is divided among the brokers, so that a slow one exhausts only its own share, and
/// the total does not depend on the number of partitions.
@OwnedBy("the command's event loop")
public final class RecordCopier implements AutoCloseable {
    /// The budget for one round of fetches, and also for the records that wait to be committed. The
    /// round that fills the latter may exceed it.
    private static final int BUDGET_BYTES = 8 << 20;

    private static final int FETCH_BYTES_MAX = 3 << 20;
    private static final long TICK_MS = 100;
    private static final long REFRESH_MS = 1_000;
    private static final long IDLE_CONNECTION_MS = 60_000;

    /// A poll names all idle partitions, so one active partition must not repeat it for each
    /// record.
    private static final long POLL_INTERVAL_MS = 50;

    private static final List<Call> CALLS = List.of(Call.values());
    private static final VersionCap WITHOUT_TOPIC_IDS =
            api -> api.key() == ApiKey.FETCH ? 12 : api.highestStableVersion();

    private record Destination(Call call, PeerAddress broker, boolean hasTopicIds) {}

    private static final class Connection {
        final PeerChannel channel;
        long readyAtMs = Long.MIN_VALUE;

        Connection(PeerChannel channel) {
            this.channel = channel;
        }
    }

    private final RemoteCluster source;
    private final RemoteCluster target;
    private final Clock clock;
    private final long bytesPerSecond;
    private final BiConsumer<String, String> onHalt;
    private final RateLimiter rate = new RateLimiter(2 * TICK_MS, Long.MAX_VALUE);
    private final Map<Destination, Connection> connections = new LinkedHashMap<>();
    private final Map<RemoteCluster, Long> refreshAtMs = new HashMap<>();
    private final Set<PartitionCopy> halted = new HashSet<>();
    private SortedMap<TopicPartition, PartitionCopy> partitions = new TreeMap<>();
    private @Nullable ScheduledTask timer;
    private long copiedBytes;
    private boolean closed;

    /// @param bytesPerSecond 0 for no limit
    /// @param onHalt receives a topic that cannot be copied any further, and the reason
    public RecordCopier(
            RemoteCluster source,
            RemoteCluster target,
            Clock clock,
            long bytesPerSecond,
            BiConsumer<String, String> onHalt) {
        this.source = source;
        this.target = target;
        this.clock = clock;
        this.bytesPerSecond = bytesPerSecond;
        this.onHalt = onHalt;
    }

    /// Replaces the set of topics. The target's metadata must be as recent as their configs.
    public void copy(Collection<CopiedTopic> topics) {
        var previous = partitions;
        partitions = new TreeMap<>();
        for (CopiedTopic topic : topics) {
            for (int index = 0; index < topic.partitions(); index++) {
                var id = new TopicPartition(topic.name(), index);
                PartitionCopy known = previous.get(id);
                partitions.put(
                        id,
                        known != null && known.update(topic)
                                ? known
                                : new PartitionCopy(id, topic, clock));
            }
        }
        halted.removeIf(copy -> !copy.equals(partitions.get(copy.id())));
        followLeaders();
    }

    public SortedMap<TopicPartition, CopyProgress> progress() {
        var progress = new TreeMap<TopicPartition, CopyProgress>();
        partitions.forEach((id, copy) -> progress.put(id, copy.progress()));
        return progress;
    }

    /// Returns a time up to which all records of a topic are copied, or [TopicMirror#NEVER].
    public long caughtUpMs(String topic) {
        return partitionsOf(topic).stream()
                .mapToLong(PartitionCopy::caughtUpMs)
                .min()
                .orElse(TopicMirror.NEVER);
    }

    /// The size of the batches that this copier has committed.
    public long copiedBytes() {
        return copiedBytes;
    }

    private Collection<PartitionCopy> partitionsOf(String topic) {
        return partitions
                .subMap(new TopicPartition(topic, 0), new TopicPartition(topic, Integer.MAX_VALUE))
                .values();
    }

    private void followLeaders() {
        partitions.values().forEach(copy -> copy.follow(source.view(), target.view()));
        dispatchIn(0);
    }

    private void dispatchIn(long delayMs) {
        if (timer != null) {
            timer.cancel();
        }
        timer = closed ? null : source.loop().schedule(delayMs, this::dispatch);
    }

    private void dispatch() {
        dispatchIn(TICK_MS);
        long nowMs = clock.monotonicMs();
        var sources = new HashSet<PeerAddress>();
        var buffered = new HashMap<PeerAddress, Integer>();
        for (PartitionCopy copy : partitions.values()) {
            if (copy.hasLeaders()) {
                sources.add(copy.route(Call.FETCH).broker());
                buffered.merge(copy.route(Call.WRITE).broker(), copy.bufferedBytes(), Integer::sum);
            }
        }
        long roundBytes =
                bytesPerSecond == 0 ? BUDGET_BYTES : Math.min(BUDGET_BYTES, bytesPerSecond / 2);
        int fetchBytes = Math.clamp(roundBytes / Math.max(1, sources.size()), 1, FETCH_BYTES_MAX);
        dueCalls(buffered, nowMs).forEach((to, due) -> send(to, due, fetchBytes, nowMs));
        if (partitions.values().stream().anyMatch(PartitionCopy::needsMetadata)) {
            refresh(source);
            refresh(target);
        }
        closeIdleConnections(nowMs);
    }

    /// @param buffered the bytes that wait for each leader of the target
    private Map<Destination, List<PartitionCopy>> dueCalls(
            Map<PeerAddress, Integer> buffered, long nowMs) {
        boolean isWithinRate =
                bytesPerSecond == 0
                        || rate.waitMs(0, (double) bytesPerSecond, clock.nanoTime()) == 0;
        var due = new LinkedHashMap<Destination, List<PartitionCopy>>();
        for (PartitionCopy copy : partitions.values()) {
            boolean mayFetch =
                    isWithinRate
                            && copy.hasLeaders()
                            && buffered.getOrDefault(copy.route(Call.WRITE).broker(), 0)
                                    < BUDGET_BYTES / buffered.size();
            for (Call call : CALLS) {
                if (copy.needs(call, nowMs) && (mayFetch || !call.readsNewRecords())) {
                    Route route = copy.route(call);
                    var to =
                            new Destination(
                                    call, route.broker(), !route.topicId().equals(Uuid.ZERO));
                    due.computeIfAbsent(to, _ -> new ArrayList<>()).add(copy);
                }
            }
        }
        return due;
    }

    private void send(Destination to, List<PartitionCopy> due, int fetchBytes, long nowMs) {
        Connection connection = connections.computeIfAbsent(to, this::connect);
        if (nowMs < connection.readyAtMs) {
            return;
        }
        connection.readyAtMs = Long.MAX_VALUE;
        Exchange.Listener listener =
                (throttleMs, recordBytes) -> {
                    long earliestMs = to.call == Call.POLL ? nowMs + POLL_INTERVAL_MS : nowMs;
                    connection.readyAtMs = Math.max(earliestMs, clock.monotonicMs() + throttleMs);
                    count(to.call, recordBytes);
                    due.forEach(this::reportHalt);
                    dispatchIn(0);
                };
        // Polls and checks get a fraction of the budget: a partition with more moves on to FETCH.
        int bytes = to.call == Call.FETCH ? fetchBytes : Math.ceilDiv(fetchBytes, 4);
        new Exchange(to.call, due, connection.channel, listener).start(bytes, clock.wallMs());
    }

    private Connection connect(Destination to) {
        RemoteCluster cluster = to.call.isForTarget() ? target : source;
        return new Connection(
                cluster.open(to.broker, to.hasTopicIds ? VersionCap.STABLE : WITHOUT_TOPIC_IDS));
    }

    private void count(Call call, long recordBytes) {
        if (call == Call.WRITE) {
            copiedBytes += recordBytes;
        } else if (call.readsNewRecords() && bytesPerSecond > 0) {
            rate.count((double) recordBytes, (double) bytesPerSecond, clock.nanoTime());
        }
    }

    private void reportHalt(PartitionCopy copy) {
        String reason = copy.haltReason();
        if (reason != null
                && !closed
                && !halted.contains(copy)
                && copy.equals(partitions.get(copy.id()))) {
            for (PartitionCopy sibling : partitionsOf(copy.id().topic())) {
                sibling.abandon(reason);
                halted.add(sibling);
            }
            onHalt.accept(copy.id().topic(), reason);
        }
    }

    private void refresh(RemoteCluster cluster) {
        if (clock.monotonicMs() < refreshAtMs.getOrDefault(cluster, Long.MIN_VALUE)) {
            return;
        }
        refreshAtMs.put(cluster, Long.MAX_VALUE);
        // After a failure the partitions keep their obstacles, which cause the next refresh.
        var _ =
                cluster.refresh()
                        .whenComplete((_, _) -> {
                            refreshAtMs.put(cluster, clock.monotonicMs() + REFRESH_MS);
                            followLeaders();
                        });
    }

    private void closeIdleConnections(long nowMs) {
        connections
                .values()
                .removeIf(connection -> {
                    boolean isIdle = connection.readyAtMs < nowMs - IDLE_CONNECTION_MS;
                    if (isIdle) {
                        connection.channel.close();
                    }
                    return isIdle;
                });
    }

    @Override
    public void close() {
        closed = true;
        if (timer != null) {
            timer.cancel();
        }
        connections.values().forEach(connection -> connection.channel.close());
    }
}
