package dev.odradek.broker.mirror.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.time.Clock;
import dev.odradek.base.time.RateLimiter;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.broker.mirror.copy.CopyConnection.Destination;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.TopicPartition;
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
/// Each broker has one request in flight for each [CopyCall], on a connection of its own. The
/// memory for records is divided among the brokers, so that a slow one exhausts only its own share,
/// and the total does not depend on the number of partitions.
@OwnedBy("the command's event loop")
public final class RecordCopier implements AutoCloseable {
    /// The memory budget for fetched records that the target has not committed yet. The fetches
    /// that are in flight when it fills up may exceed it.
    private static final int BUFFER_BYTES = 8 << 20;

    /// The total size limit of the concurrent fetches. It is divided among the brokers that have
    /// partitions to fetch.
    private static final int ROUND_BYTES = 16 << 20;

    /// The maximum number of partitions in a fetch that reads last batches to verify copies. A
    /// response has room for the batches of only a few partitions.
    private static final int TAILS_PER_FETCH = 64;

    private static final long TICK_MS = 100;
    private static final long REFRESH_MS = 1_000;

    private static final List<CopyCall> CALLS = List.of(CopyCall.values());

    private final RemoteCluster source;
    private final RemoteCluster target;
    private final Clock clock;
    private final long bytesPerSecond;
    private final BiConsumer<String, String> onHalt;
    private final RateLimiter rate = new RateLimiter(2 * TICK_MS, Long.MAX_VALUE);
    private final Map<Destination, CopyConnection> connections = new LinkedHashMap<>();
    private final Map<RemoteCluster, Long> refreshAtMs = new HashMap<>();
    private final Set<PartitionCopy> halted = new HashSet<>();
    private final Set<PartitionCopy> buffering = new HashSet<>();
    private final BlockedPartitions blocked = new BlockedPartitions();
    private Set<String> uncopiedTopics = Set.of();
    private SortedMap<TopicPartition, PartitionCopy> partitions = new TreeMap<>();
    private @Nullable ScheduledTask timer;
    private int bufferBytesPerBroker;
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

    /// Replaces the set of topics to copy. The cached metadata of the target must be at least as
    /// recent as the configs from which `topics` was built.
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
        previous.forEach((id, copy) -> {
            if (!copy.equals(partitions.get(id))) {
                copy.abandon("The topic is no longer copied");
                halted.remove(copy);
            }
        });
        followLeaders();
    }

    /// Replaces the names that [#uncopiedTopics()] returns.
    public void leaveUncopied(Collection<String> topics) {
        uncopiedTopics = Set.copyOf(topics);
    }

    /// Returns the topics that should be copied but are not, such as halted ones. Their lag is
    /// unknown, and [#progress] does not list them.
    public Set<String> uncopiedTopics() {
        return uncopiedTopics;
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

    /// The total size of the batches that this copier has committed on the target.
    public long copiedBytes() {
        return copiedBytes;
    }

    private Collection<PartitionCopy> partitionsOf(String topic) {
        return partitions
                .subMap(new TopicPartition(topic, 0), new TopicPartition(topic, Integer.MAX_VALUE))
                .values();
    }

    private void followLeaders() {
        var targets = new HashSet<PeerAddress>();
        for (PartitionCopy copy : partitions.values()) {
            copy.follow(source.view(), target.view());
            if (copy.hasLeaders()) {
                targets.add(copy.route(CopyCall.WRITE).broker());
            }
        }
        bufferBytesPerBroker = BUFFER_BYTES / Math.max(1, targets.size());
        // Queue the partitions again, for their current leaders.
        connections.values().forEach(connection -> connection.queued.clear());
        if (!closed) {
            enqueue(partitions.values());
        }
        tickIn(0);
    }

    private void tickIn(long delayMs) {
        if (timer != null) {
            timer.cancel();
        }
        timer = closed ? null : source.loop().schedule(delayMs, this::tick);
    }

    /// Checks all partitions periodically, and sends the requests that are due, as after a backoff.
    /// This is needed because a response queues the next requests only for its own partitions.
    private void tick() {
        tickIn(TICK_MS);
        enqueue(partitions.values());
        enqueue(FirstCopies.admit(partitions.values()));
        dispatch();
        connections.values().removeIf(connection -> connection.closeIfIdle(clock.monotonicMs()));
        blocked.report(partitions.values(), clock.monotonicMs());
        if (partitions.values().stream().anyMatch(PartitionCopy::needsMetadata)) {
            refresh(source);
            refresh(target);
        }
    }

    private void enqueue(Collection<PartitionCopy> copies) {
        long nowMs = clock.monotonicMs();
        for (PartitionCopy copy : copies) {
            for (CopyCall call : CALLS) {
                if (copy.needs(call, nowMs)) {
                    connections
                            .computeIfAbsent(Destination.of(call, copy), this::connect)
                            .queued
                            .add(copy);
                }
            }
            if (copy.bufferedBytes() > 0) {
                buffering.add(copy);
            }
        }
    }

    private void dispatch() {
        long nowMs = clock.monotonicMs();
        boolean isWithinRate =
                bytesPerSecond == 0
                        || rate.waitMs(0, (double) bytesPerSecond, clock.nanoTime()) == 0;
        Set<PeerAddress> full = fullTargets();
        connections.forEach((to, connection) -> {
            if (connection.isReady(nowMs) && (isWithinRate || !to.call().readsNewRecords())) {
                List<PartitionCopy> due = takeDue(to.call(), connection.queued, full, nowMs);
                if (!due.isEmpty()) {
                    send(connection, due, nowMs);
                }
            }
        });
    }

    /// Returns the target's brokers that have used up their share of the memory for unwritten
    /// records. Fetching pauses for the partitions that they lead.
    private Set<PeerAddress> fullTargets() {
        buffering.removeIf(copy -> copy.bufferedBytes() == 0);
        var buffered = new HashMap<PeerAddress, Integer>();
        for (PartitionCopy copy : buffering) {
            buffered.merge(copy.route(CopyCall.WRITE).broker(), copy.bufferedBytes(), Integer::sum);
        }
        buffered.values().removeIf(bytes -> bytes < bufferBytesPerBroker);
        return buffered.keySet();
    }

    private static List<PartitionCopy> takeDue(
            CopyCall call, Set<PartitionCopy> queued, Set<PeerAddress> full, long nowMs) {
        int limit =
                call == CopyCall.READ_TAIL || call == CopyCall.COMPARE
                        ? TAILS_PER_FETCH
                        : queued.size();
        var due = new ArrayList<PartitionCopy>();
        for (var each = queued.iterator(); each.hasNext() && due.size() < limit; ) {
            PartitionCopy copy = each.next();
            if (!copy.needs(call, nowMs)) {
                each.remove();
            } else if (!call.readsNewRecords()
                    || !full.contains(copy.route(CopyCall.WRITE).broker())) {
                each.remove();
                due.add(copy);
            }
        }
        return due;
    }

    private void send(CopyConnection connection, List<PartitionCopy> due, long nowMs) {
        CopyCall call = connection.destination.call();
        connection.onSent();
        List<PartitionCopy> withTurn = due.stream().filter(PartitionCopy::hasTurn).toList();
        Exchange.Listener listener =
                (throttleMs, recordBytes) -> {
                    count(call, recordBytes);
                    due.forEach(this::reportHalt);
                    // Continue in a new task, because a channel may fail a request at once, and so
                    // call this listener while dispatch() iterates over the connections. The
                    // connection stays busy until its partitions are queued again, since a poll
                    // without them would remove them from the fetch session.
                    Runnable next =
                            () -> {
                                connection.onDone(
                                        nowMs, clock.monotonicMs(), throttleMs, recordBytes);
                                continueWith(due, withTurn);
                            };
                    var _ = source.loop().schedule(0, next);
                };
        if (call.isFetch()) {
            int bytes = Math.min(fetchBytes(call), connection.fetchBytesMax());
            new FetchExchange(connection, due, listener, bytes, clock.wallMs()).start();
        } else if (call.isForTarget()) {
            new TargetExchange(connection, due, listener).start();
        } else {
            new SourceQuery(connection, due, listener).start();
        }
    }

    private void continueWith(List<PartitionCopy> served, List<PartitionCopy> hadTurn) {
        if (closed) {
            return;
        }
        enqueue(served);
        if (!hadTurn.stream().allMatch(PartitionCopy::hasTurn)) {
            enqueue(FirstCopies.admit(partitions.values()));
        }
        dispatch();
    }

    private int fetchBytes(CopyCall call) {
        long brokers =
                connections.entrySet().stream()
                        .filter(each -> each.getKey().call() == call && each.getValue().hasWork())
                        .count();
        long roundBytes =
                bytesPerSecond == 0 ? ROUND_BYTES : Math.min(ROUND_BYTES, bytesPerSecond / 2);
        int bytes = Math.clamp(roundBytes / brokers, 1, CopyConnection.FETCH_BYTES_MAX);
        // POLL and the fetches that verify a copy get a quarter of the fetch size. A partition that
        // has more records than POLL returns continues with FETCH.
        return call == CopyCall.FETCH ? bytes : Math.ceilDiv(bytes, 4);
    }

    private CopyConnection connect(Destination to) {
        return new CopyConnection(to.call().isForTarget() ? target : source, to);
    }

    private void count(CopyCall call, long recordBytes) {
        if (call == CopyCall.WRITE) {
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
        // A failed refresh needs no handling: the partitions remain blocked, so a later tick()
        // refreshes the metadata again.
        var _ =
                cluster.refresh()
                        .whenComplete((_, _) -> {
                            refreshAtMs.put(cluster, clock.monotonicMs() + REFRESH_MS);
                            followLeaders();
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
