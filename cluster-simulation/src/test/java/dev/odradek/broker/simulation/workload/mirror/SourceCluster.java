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
import org.jspecify.annotations.Nullable;

/// A model of the cluster that a mirror copies, with its applications and its faults. It knows its
/// true history. [SourceBroker] serves it.
final class SourceCluster {
    static final int BROKERS = 2;
    static final String GROUP = ClusterPlan.MIRROR_PREFIX + "group";
    static final long IDEMPOTENT_PRODUCER = 0;

    /// The only topic whose faults may halt its mirror. Half of the runs have it.
    private static final String FRAGILE = ClusterPlan.MIRROR_PREFIX + "fragile";

    private static final String LATE = ClusterPlan.MIRROR_PREFIX + "late";
    private static final int PARTITIONS_MAX = 3;
    private static final long STEP_MS_MAX = 120;
    private static final long FOLLOWER_DELAY_MS_MAX = 1_500;
    private static final long SHORT_TOMBSTONE_MS = 4_000;
    private static final long DEFAULT_TOMBSTONE_MS = 86_400_000;

    /// How long a recreated topic without an ID stays empty. `mirroring.md` states this limit.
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

    final Map<String, Topic> topics = new TreeMap<>();
    final Map<TopicPartition, Commit> offsets = new TreeMap<>();
    final Map<String, Commit> commitsByMetadata = new HashMap<>();
    final Map<Long, SourceBatch> batchesByTimestamp = new HashMap<>();

    private final SimCluster target;
    private final SplittableRandom random;
    private final Set<TopicPartition> idle = new HashSet<>();
    private final Map<TopicPartition, Long> highestStarts = new HashMap<>();
    private boolean hasCauseToHalt;
    private boolean isFrozen;
    private long timestampMs;
    private long refillAtMs = Long.MIN_VALUE;

    SourceCluster(SimCluster target) {
        this.target = target;
        this.random = target.newRandom();
        this.isOld = random.nextBoolean();
        create(ClusterPlan.MIRROR_PREFIX + "plain", false);
        create(ClusterPlan.MIRROR_PREFIX + "compacted", true);
        if (random.nextBoolean()) {
            create(FRAGILE, random.nextInt(3) == 0);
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
        return highestStarts.getOrDefault(name, 0L);
    }

    /// Runs the applications and the faults until [#freeze].
    void run() {
        if (isFrozen) {
            return;
        }
        SourceLog log = any(logs());
        Topic topic = requireNonNull(topics.get(log.name.topic()));
        switch (random.nextInt(30)) {
            case 0, 1, 2, 3 -> commitOffset(log);
            case 4, 5, 6 -> endTransactions(log);
            case 7 -> elect(log);
            case 8, 9 -> clean(topic, log);
            case 10 -> grow(topic);
            case 11 -> {
                if (topic.name.equals(FRAGILE)) {
                    loseRecords(topic, log);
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

    void endTransactions() {
        logs().forEach(this::endTransactions);
    }

    private void endTransactions(SourceLog log) {
        log.openTransactions()
                .keySet()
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
                        random.nextInt(3) == 0 ? random.nextInt(100) : 0);
        if (!topic.logs.isEmpty() && random.nextInt(3) == 0) {
            idle.add(log.name);
        }
        topic.logs.add(log);
        onChanged("created", log);
    }

    private void write(SourceLog log) {
        if (idle.contains(log.name)
                || (log.name.topic().equals(FRAGILE) && target.clock.monotonicMs() < refillAtMs)) {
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
            log.compact(target.clock.wallMs() - topic.tombstoneMs);
        } else {
            long copied =
                    target.durability.of(log.name).map(each -> each.lineage.committed()).orElse(0L);
            log.deleteBefore(copied - (random.nextInt(4) == 0 ? 0 : random.nextInt(30)));
        }
        onChanged("cleaned", log);
    }

    private void loseRecords(Topic topic, SourceLog log) {
        hasCauseToHalt = true;
        switch (random.nextInt(5)) {
            case 0 -> {
                onChanged("deleted", log);
                topic.logs.forEach(each -> offsets.remove(each.name));
                create(topic.name, topic.isCompacted);
                if (isOld) {
                    refillAtMs = target.clock.monotonicMs() + REFILL_MS;
                    target.operator.schedule(
                            REFILL_MS,
                            () -> {
                                if (!isFrozen) {
                                    grow(log.name);
                                }
                            });
                }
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

    /// A log that has grown again hides a loss from a copier that compares only offsets.
    private void grow(TopicPartition name) {
        for (int i = random.nextInt(8); i > 0; i--) {
            if (log(name.topic(), name.partition()) instanceof SourceLog current) {
                write(current);
            }
        }
    }

    private void onChanged(String change, SourceLog log) {
        highestStarts.merge(log.name, log.start, Math::max);
        target.note(change + ": " + log);
    }

    private SourceLog any(List<SourceLog> logs) {
        return logs.get(random.nextInt(logs.size()));
    }
}
