package dev.odradek.broker.simulation.workload.mirror;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.workload.mirror.SourceBatch.Kind;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A model of the cluster that a mirror copies, with its applications and its faults. It knows its
/// true history. [SourceBroker] serves it.
final class SourceCluster {
    static final int BROKERS = 2;
    static final String GROUP = ClusterPlan.MIRROR_PREFIX + "group";
    static final long IDEMPOTENT_PRODUCER = 0;

    /// The only topic whose faults may halt its mirror. Most runs have it.
    private static final String FRAGILE = ClusterPlan.MIRROR_PREFIX + "fragile";

    private static final String LATE = ClusterPlan.MIRROR_PREFIX + "late";
    private static final String REPARTITION = ClusterPlan.MIRROR_PREFIX + "repartition";
    private static final long HANGING_PRODUCER = 3;
    private static final int PARTITIONS_MAX = 3;
    private static final long STEP_MS_MAX = 120;
    private static final long FOLLOWER_DELAY_MS_MAX = 1_500;
    private static final long SHORT_TOMBSTONE_MS = 2_500;
    private static final long SLOW_MS_MAX = 3_000;
    private static final long DEFAULT_TOMBSTONE_MS = 86_400_000;

    /// How long a recreated topic stays empty if fetches have no topic ID. `mirroring.md` states
    /// this limit.
    private static final long REFILL_MS = 1_100;

    record Topic(
            String name, Uuid id, boolean isCompacted, long tombstoneMs, List<SourceLog> logs) {}

    /// An offset of [#GROUP].
    ///
    /// @param metadata unique in the source
    /// @param outputEnds the stable ends of all partitions at the commit, which cover the group's
    ///   output
    record Commit(long offset, String metadata, Map<TopicPartition, Long> outputEnds) {}

    /// Whether the brokers have only the request versions of Kafka 2.1.
    final boolean isOld;

    /// Whether the leaders redirect consumers to a follower.
    final boolean redirects;

    final Map<String, Topic> topics = new TreeMap<>();
    final Map<TopicPartition, Commit> offsets = new TreeMap<>();
    final Map<String, Commit> commitsByMetadata = new HashMap<>();
    final Map<Long, SourceBatch> batchesByTimestamp = new HashMap<>();

    private final SimCluster target;
    private final SplittableRandom random;
    private final Set<TopicPartition> idle = new HashSet<>();
    private final Map<TopicPartition, TreeSet<Long>> starts = new HashMap<>();

    /// Whether [#FRAGILE] has no other faults, which usually halt it first.
    private final boolean onlyLosesTombstones;

    private boolean hasCauseToHalt;

    /// Whether [#FRAGILE] has begun to remove tombstones sooner. It then never returns to keeping
    /// them longer, because a copier can miss both changes, as `mirroring.md` states.
    private boolean isTightened;

    private boolean isFrozen;
    private long timestampMs;
    private long refillAtMs = Long.MIN_VALUE;

    SourceCluster(SimCluster target) {
        this.target = target;
        this.random = target.newRandom();
        this.isOld = random.nextBoolean();
        this.redirects = !isOld && random.nextInt(3) == 0;
        create(random.nextInt(3) == 0 ? REPARTITION : ClusterPlan.MIRROR_PREFIX + "plain", false);
        create(ClusterPlan.MIRROR_PREFIX + "compacted", true);
        this.onlyLosesTombstones = random.nextInt(4) == 0;
        if (onlyLosesTombstones || random.nextBoolean()) {
            create(FRAGILE, onlyLosesTombstones || random.nextInt(3) == 0);
        }
        for (int i = random.nextInt(8); i > 0; i--) {
            any(logs()).elect(random.nextInt(BROKERS), 0);
        }
        for (int i = random.nextInt(30); i > 0; i--) {
            write(any(logs()));
        }
    }

    List<SourceLog> logs() {
        return topics.values().stream().flatMap(topic -> topic.logs.stream()).toList();
    }

    @Nullable SourceLog log(String topic, int index) {
        return topics.get(topic) instanceof Topic known && index < known.logs.size()
                ? known.logs.get(index)
                : null;
    }

    /// Whether the topic has changed its history, or may have deleted records before they were
    /// copied.
    boolean mayHalt(String topic) {
        return hasCauseToHalt && topic.equals(FRAGILE);
    }

    /// Returns the highest log start offset that any partition of this name has had.
    long highestStart(TopicPartition name) {
        return starts.containsKey(name) ? starts.get(name).last() : 0;
    }

    /// Whether any partition of this name has had that log start offset.
    boolean hasHadStart(TopicPartition name, long offset) {
        return starts.containsKey(name) && starts.get(name).contains(offset);
    }

    /// Returns how long a broker takes to begin the next request.
    long nextDelayMs() {
        return !isFrozen && random.nextInt(100) == 0 ? random.nextLong(SLOW_MS_MAX) : 0;
    }

    /// Runs the applications and the faults until [#freeze].
    void run() {
        if (isFrozen) {
            return;
        }
        SourceLog log = any(logs());
        Topic topic = requireNonNull(topics.get(log.name.topic()));
        switch (random.nextInt(33)) {
            case 0, 1, 2, 3 -> commitOffset(log);
            case 4, 5, 6 -> endTransactions(log);
            case 7 -> elect(log);
            case 8, 9 -> clean(topic, log);
            case 10 -> grow(topic);
            case 11 -> {
                if (topic.name.equals(FRAGILE) && !onlyLosesTombstones) {
                    loseRecords(topic, log);
                }
            }
            case 12 -> purge(topic, log);
            case 13 -> slowDown(topic, log);
            case 14 -> {
                if (random.nextInt(4) == 0) {
                    changeConfigs(topic);
                }
            }
            default -> write(log);
        }
        target.operator.schedule(random.nextLong(STEP_MS_MAX), this::run);
    }

    /// Stops the applications, whose transactions stay open.
    void freeze() {
        isFrozen = true;
    }

    boolean isFrozen() {
        return isFrozen;
    }

    /// Ends all transactions but the hanging ones.
    void endTransactions() {
        logs().forEach(this::endTransactions);
    }

    private void endTransactions(SourceLog log) {
        log.openTransactions().keySet().stream()
                .filter(id -> id != HANGING_PRODUCER)
                .forEach(id -> append(log, random.nextBoolean() ? Kind.COMMIT : Kind.ABORT, id));
    }

    private void create(String name, boolean isCompacted) {
        boolean dropsTombstones = isCompacted && name.equals(FRAGILE) && random.nextBoolean();
        hasCauseToHalt |= dropsTombstones;
        var topic =
                new Topic(
                        name,
                        new Uuid(random.nextLong(), random.nextLong()),
                        isCompacted,
                        dropsTombstones ? SHORT_TOMBSTONE_MS : DEFAULT_TOMBSTONE_MS,
                        new ArrayList<>());
        topics.put(name, topic);
        addPartition(topic);
    }

    private void grow(Topic topic) {
        if (random.nextInt(8) == 0 && !topics.containsKey(LATE)) {
            create(LATE, false);
        } else if (random.nextInt(3) == 0 && topic.logs.size() < PARTITIONS_MAX) {
            addPartition(topic);
        }
    }

    private void addPartition(Topic topic) {
        var log =
                new SourceLog(
                        new TopicPartition(topic.name, topic.logs.size()),
                        random.nextInt(BROKERS),
                        random.nextInt(3) == 0 && !awaitsRefill(topic.name)
                                ? random.nextInt(100)
                                : 0);
        if (!topic.logs.isEmpty() && random.nextInt(3) == 0) {
            idle.add(log.name);
        }
        topic.logs.add(log);
        onChanged("created", log);
    }

    private boolean awaitsRefill(String topic) {
        return topic.equals(FRAGILE) && target.clock.monotonicMs() < refillAtMs;
    }

    private void write(SourceLog log) {
        if (idle.contains(log.name) || awaitsRefill(log.name.topic())) {
            return;
        }
        if (random.nextInt(300) == 0) {
            append(log, Kind.TRANSACTIONAL, HANGING_PRODUCER);
            onChanged("hanging transaction", log);
            return;
        }
        if (random.nextInt(30) == 0) {
            log.end += random.nextInt(4) == 0 ? 1L << 32 : random.nextInt(1, 10);
        }
        switch (random.nextInt(20)) {
            case 0 -> append(log, Kind.FOREIGN_CONTROL, -1);
            case 1, 2, 3, 4 -> append(log, Kind.TRANSACTIONAL, random.nextInt(1, 3));
            default -> append(log, Kind.PLAIN, random.nextBoolean() ? IDEMPOTENT_PRODUCER : -1);
        }
    }

    private void append(SourceLog log, Kind kind, long producerId) {
        timestampMs = Math.max(timestampMs + 1, target.clock.wallMs());
        batchesByTimestamp.put(timestampMs, log.append(kind, producerId, timestampMs, random));
    }

    private void commitOffset(SourceLog input) {
        long offset = input.lastStableOffset();
        if (offsets.get(input.name) instanceof Commit last && last.offset >= offset) {
            return;
        }
        Map<TopicPartition, Long> ends = new TreeMap<>();
        logs().stream()
                .filter(log -> log.lastStableOffset() > log.start)
                .forEach(log -> ends.put(log.name, log.lastStableOffset()));
        var commit = new Commit(offset, "commit" + commitsByMetadata.size(), ends);
        commitsByMetadata.put(commit.metadata, commit);
        offsets.put(input.name, commit);
    }

    private void elect(SourceLog log) {
        log.elect(random.nextInt(BROKERS), random.nextInt(3));
        target.operator.schedule(
                random.nextLong(FOLLOWER_DELAY_MS_MAX), () -> log.highWatermark = log.end);
        onChanged("clean election with high watermark " + log.highWatermark, log);
    }

    private void clean(Topic topic, SourceLog log) {
        if (topic.isCompacted) {
            log.compact(target.clock.wallMs(), topic.tombstoneMs);
        } else {
            long copied =
                    target.durability.of(log.name).map(each -> each.lineage.committed()).orElse(0L);
            log.deleteBefore(copied - (random.nextInt(4) == 0 ? 0 : random.nextInt(30)));
        }
        onChanged("cleaned", log);
    }

    /// Deletes records that may not be copied yet, where that is no cause to halt.
    private void purge(Topic topic, SourceLog log) {
        if (topic.name.equals(REPARTITION) || (!isOld && random.nextInt(3) == 0)) {
            endTransactions(log);
            grow(log.name);
            log.deleteBefore(log.highWatermark - random.nextInt(6));
            onChanged("purged", log);
        }
    }

    /// Withholds the records of a partition for a while. If it is compacted, its tombstones may
    /// expire meanwhile.
    private void slowDown(Topic topic, SourceLog log) {
        if (!topic.name.equals(FRAGILE) || !topic.isCompacted) {
            if (random.nextInt(3) == 0) {
                withhold(log, random.nextLong(SLOW_MS_MAX));
            }
            return;
        }
        if (target.clock.monotonicMs() < log.withheldUntilMs || idle.contains(log.name)) {
            return;
        }
        long expiryMs = SHORT_TOMBSTONE_MS + STEP_MS_MAX;
        withhold(log, expiryMs + (random.nextBoolean() ? 1 : random.nextLong(3 * SLOW_MS_MAX)));
        grow(log.name);
        grow(log.name);
        clean(topic, log);
        // Further writes would replace the tombstones.
        idle.add(log.name);
        target.operator.schedule(expiryMs, () -> expireTombstones(log));
    }

    private void withhold(SourceLog log, long durationMs) {
        log.withheldUntilMs =
                Math.max(log.withheldUntilMs, target.clock.monotonicMs() + durationMs);
        onChanged("withheld for " + durationMs + " ms", log);
    }

    /// Cleans a log of [#FRAGILE] with a short retention, which begins just before or ends just
    /// after.
    private void expireTombstones(SourceLog log) {
        idle.remove(log.name);
        Topic topic = requireNonNull(topics.get(FRAGILE));
        if (isFrozen || !topic.isCompacted || !topic.logs.contains(log)) {
            return;
        }
        if (topic.tombstoneMs > SHORT_TOMBSTONE_MS) {
            tighten(topic);
        }
        clean(requireNonNull(topics.get(FRAGILE)), log);
        relax(requireNonNull(topics.get(FRAGILE)));
    }

    private void changeConfigs(Topic topic) {
        if (!topic.name.equals(FRAGILE)) {
            configure(topic, topic.isCompacted, DEFAULT_TOMBSTONE_MS * random.nextInt(1, 4));
        } else if (random.nextBoolean()) {
            tighten(topic);
        } else {
            relax(topic);
        }
    }

    private void tighten(Topic topic) {
        hasCauseToHalt = true;
        isTightened = true;
        configure(topic, true, SHORT_TOMBSTONE_MS);
    }

    private void relax(Topic topic) {
        if (isTightened) {
            return;
        }
        if (random.nextBoolean()) {
            configure(topic, topic.isCompacted, DEFAULT_TOMBSTONE_MS);
        } else {
            configure(topic, false, topic.tombstoneMs);
        }
    }

    private void configure(Topic topic, boolean isCompacted, long tombstoneMs) {
        topics.put(
                topic.name, new Topic(topic.name, topic.id, isCompacted, tombstoneMs, topic.logs));
        target.events.count(MirrorEvent.SOURCE_CONFIG_CHANGED);
        target.note(
                "configured: %s of the source, compacted: %s, delete.retention.ms: %d"
                        .formatted(topic.name, isCompacted, tombstoneMs));
    }

    private void loseRecords(Topic topic, SourceLog log) {
        hasCauseToHalt = true;
        switch (random.nextInt(5)) {
            case 0 -> {
                onChanged("deleted", log);
                topic.logs.forEach(each -> offsets.remove(each.name));
                if (isOld || redirects) {
                    refillAtMs = target.clock.monotonicMs() + REFILL_MS;
                    target.operator.schedule(REFILL_MS, () -> refill(log));
                }
                create(topic.name, topic.isCompacted);
            }
            case 1, 2 -> {
                write(log);
                endTransactions(log);
                log.deleteBefore(log.end);
                onChanged("expired", log);
            }
            default -> {
                log.electUncleanly(random.nextInt(BROKERS), random.nextInt(1, 4));
                onChanged("unclean election", log);
            }
        }
        grow(log.name);
    }

    /// Writes to the successor of a deleted log. It may then start after the end of the copy, like
    /// a log whose records have expired.
    private void refill(SourceLog deleted) {
        if (isFrozen || !(log(FRAGILE, deleted.name.partition()) instanceof SourceLog log)) {
            return;
        }
        grow(log.name);
        if (random.nextBoolean() && !awaitsRefill(FRAGILE) && !idle.contains(log.name)) {
            log.end = Math.max(log.end, deleted.end + 1);
            append(log, Kind.PLAIN, -1);
            endTransactions(log);
            log.deleteBefore(deleted.end + 1);
            onChanged("expired", log);
        }
    }

    /// A log that has grown again hides a loss from a copier that compares only offsets.
    private void grow(TopicPartition name) {
        for (int i = random.nextInt(8); i > 0; i--) {
            if (log(name.topic(), name.partition()) instanceof SourceLog current) {
                write(current);
            }
        }
    }

    private void onChanged(String change, SourceLog log) {
        starts.computeIfAbsent(log.name, _ -> new TreeSet<>()).add(log.start);
        target.note(change + ": " + log);
    }

    private SourceLog any(List<SourceLog> logs) {
        return logs.get(random.nextInt(logs.size()));
    }
}
