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

/// A model of the cluster that a mirror copies, with its applications and [SourceFaults]. It knows
/// its true history. [SourceBroker] serves it.
final class SourceCluster {
    static final int BROKERS = 2;
    static final String GROUP = ClusterPlan.MIRROR_PREFIX + "group";
    static final long IDEMPOTENT_PRODUCER = 0;

    /// The only topic whose faults may halt its mirror. Most runs have it.
    static final String FRAGILE = ClusterPlan.MIRROR_PREFIX + "fragile";

    static final String REPARTITION = ClusterPlan.MIRROR_PREFIX + "repartition";
    static final long STEP_MS_MAX = 120;

    private static final String LATE = ClusterPlan.MIRROR_PREFIX + "late";
    private static final long HANGING_PRODUCER = 3;
    private static final int PARTITIONS_MAX = 3;

    record Topic(
            String name, Uuid id, boolean isCompacted, long tombstoneMs, List<SourceLog> logs) {}

    /// An offset of [#GROUP].
    ///
    /// @param metadata unique in the source
    /// @param outputEnds the stable ends of all partitions at the commit, which cover the group's
    ///   output; empty after a rewind, while the group repeats records
    record Commit(long offset, String metadata, Map<TopicPartition, Long> outputEnds) {}

    /// Whether the brokers have only the request versions of Kafka 2.1.
    final boolean isOld;

    /// Whether the leaders redirect consumers to a follower.
    final boolean redirects;

    final Map<String, Topic> topics = new TreeMap<>();
    final Map<TopicPartition, Commit> offsets = new TreeMap<>();
    final Map<String, Commit> commitsByMetadata = new HashMap<>();
    final Map<Long, SourceBatch> batchesByTimestamp = new HashMap<>();

    /// The partitions to which no application writes.
    final Set<TopicPartition> idle = new HashSet<>();

    private final SimCluster target;
    private final SplittableRandom random;
    private final SourceFaults faults;
    private final Map<TopicPartition, TreeSet<Long>> starts = new HashMap<>();
    private final Map<TopicPartition, Long> highestOffsets = new HashMap<>();

    /// Whether [#FRAGILE] has no other faults, which usually halt it first.
    private final boolean onlyLosesTombstones;

    private boolean isFrozen;
    private long timestampMs;

    SourceCluster(SimCluster target) {
        this.target = target;
        this.random = target.newRandom();
        this.faults = new SourceFaults(this, target, random);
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
        return faults.hasCauseToHalt() && topic.equals(FRAGILE);
    }

    /// Whether a planned stop may rightly find a difference. After compaction has ended, the
    /// records that only the target had removed are one.
    boolean mayDiffer(String topic) {
        return mayHalt(topic) || (faults.hasEndedCompaction() && topic.equals(FRAGILE));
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
        return !isFrozen && random.nextInt(100) == 0
                ? random.nextLong(SourceFaults.SLOW_MS_MAX)
                : 0;
    }

    /// Runs the applications and the faults until [#freeze].
    void run() {
        if (isFrozen) {
            return;
        }
        SourceLog log = any(logs());
        Topic topic = requireNonNull(topics.get(log.name.topic()));
        switch (random.nextInt(34)) {
            case 0, 1, 2, 3 -> commitOffset(log);
            case 4, 5, 6 -> endTransactions(log);
            case 7 -> faults.elect(log);
            case 8, 9 -> faults.clean(topic, log);
            case 10 -> grow(topic);
            case 11 -> {
                if (topic.name.equals(FRAGILE) && !onlyLosesTombstones) {
                    faults.loseRecords(topic, log);
                }
            }
            case 12 -> faults.purge(topic, log);
            case 13 -> faults.slowDown(topic, log);
            case 14 -> {
                if (random.nextInt(4) == 0) {
                    faults.changeConfigs(topic);
                }
            }
            case 15 -> rewind(log.name);
            default -> write(log);
        }
        target.operator.schedule(random.nextLong(STEP_MS_MAX), this::run);
    }

    /// Stops the applications, whose transactions stay open. The group may be rewound once more,
    /// because only now are many of its offsets copied.
    void freeze() {
        if (!isFrozen) {
            logs().stream().filter(_ -> random.nextInt(3) == 0).forEach(log -> rewind(log.name));
        }
        isFrozen = true;
    }

    boolean isFrozen() {
        return isFrozen;
    }

    /// Ends all transactions but the hanging ones.
    void endTransactions() {
        logs().forEach(this::endTransactions);
    }

    void endTransactions(SourceLog log) {
        log.openTransactions().keySet().stream()
                .filter(id -> id != HANGING_PRODUCER)
                .forEach(id -> append(log, random.nextBoolean() ? Kind.COMMIT : Kind.ABORT, id));
    }

    void create(String name, boolean isCompacted) {
        long tombstoneMs = faults.chooseTombstoneMs(name, isCompacted);
        var topic =
                new Topic(
                        name,
                        new Uuid(random.nextLong(), random.nextLong()),
                        isCompacted,
                        tombstoneMs,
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
                        random.nextInt(3) == 0 && !faults.awaitsRefill(topic.name)
                                ? random.nextInt(100)
                                : 0);
        if (!topic.logs.isEmpty() && random.nextInt(3) == 0) {
            idle.add(log.name);
        }
        topic.logs.add(log);
        onChanged("created", log);
    }

    void write(SourceLog log) {
        if (idle.contains(log.name) || faults.awaitsRefill(log.name.topic())) {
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

    void append(SourceLog log, Kind kind, long producerId) {
        timestampMs = Math.max(timestampMs + 1, target.clock.wallMs());
        batchesByTimestamp.put(timestampMs, log.append(kind, producerId, timestampMs, random));
    }

    private void commitOffset(SourceLog input) {
        long offset = input.lastStableOffset();
        if (offsets.get(input.name) instanceof Commit last && last.offset >= offset) {
            return;
        }
        Map<TopicPartition, Long> ends = new TreeMap<>();
        if (highestOffsets.merge(input.name, offset, Math::max) == offset) {
            logs().stream()
                    .filter(log -> log.lastStableOffset() > log.start)
                    .forEach(log -> ends.put(log.name, log.lastStableOffset()));
        }
        commit(input.name, offset, ends);
    }

    private void commit(TopicPartition input, long offset, Map<TopicPartition, Long> outputEnds) {
        var commit = new Commit(offset, "commit" + commitsByMetadata.size(), outputEnds);
        commitsByMetadata.put(commit.metadata, commit);
        offsets.put(input, commit);
    }

    /// Moves the group back, or deletes its offset.
    private void rewind(TopicPartition input) {
        if (offsets.remove(input) instanceof Commit last) {
            if (last.offset > 0 && random.nextInt(3) > 0) {
                commit(input, random.nextLong(last.offset), Map.of());
            }
            target.note("rewound: the group in %s to %s".formatted(input, offsets.get(input)));
        }
    }

    /// A log that has grown again hides a loss from a copier that compares only offsets.
    void grow(TopicPartition name) {
        for (int i = random.nextInt(8); i > 0; i--) {
            if (log(name.topic(), name.partition()) instanceof SourceLog current) {
                write(current);
            }
        }
    }

    void onChanged(String change, SourceLog log) {
        starts.computeIfAbsent(log.name, _ -> new TreeSet<>()).add(log.start);
        target.note(change + ": " + log);
    }

    private SourceLog any(List<SourceLog> logs) {
        return logs.get(random.nextInt(logs.size()));
    }
}
