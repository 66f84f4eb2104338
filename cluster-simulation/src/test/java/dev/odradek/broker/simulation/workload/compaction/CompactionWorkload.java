package dev.odradek.broker.simulation.workload.compaction;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.CompactedTopic;
import dev.odradek.broker.simulation.client.IdempotentProducer;
import dev.odradek.broker.simulation.client.PartitionReader;
import dev.odradek.broker.simulation.cluster.ClientEvent;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.invariant.LogBranches;
import dev.odradek.broker.simulation.invariant.PartitionDurability;
import dev.odradek.broker.simulation.invariant.RecordSink;
import dev.odradek.broker.simulation.invariant.ReplicaContents;
import dev.odradek.broker.simulation.invariant.UnnoticedLag;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.MatchingReplicas;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.broker.simulation.workload.transaction.TransactionalWork;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.ReadBound;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordCursor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Overwrites and deletes the keys of a compacted topic, also in transactions, while the cleaner
/// runs several times per second. Afterwards every replica must have the latest value of every key.
public final class CompactionWorkload implements Workload, RecordSink {
    private static final TopicPartition PARTITION = CompactedTopic.PARTITION;

    private static final int RECORDS_MAX = 6;
    private static final long CHECK_MS = 250;
    private static final long COORDINATORS_START_MS = 3_000;
    private static final long WRITE_GAP_MS_MAX = 300;

    private final SimCluster cluster;
    private final MatchingReplicas hosted = MatchingReplicas.of(PARTITION);
    private final ClusterAdmin admin;
    private final SplittableRandom random;
    private final ClusterClient client;
    private final IdempotentProducer producer;
    private final TransactionalWork transactions;
    private final boolean hasTransactions;
    // Every batch that was ever committed.
    private final LogBranches batches = new LogBranches();
    // By broker ID: the offset before which its batches are among those.
    private final Map<Integer, Long> recordedUntil = new HashMap<>();
    // By offset: the keys that the consumer has received.
    private final Map<Long, Long> keysRead = new TreeMap<>();
    private final UnnoticedLag lag = new UnnoticedLag(PARTITION);
    private long readTo;
    private boolean isStopped;

    public static Factory plan(Scenario scenario, ClusterSetup setup) {
        cleanOften(setup);
        return (cluster, topics) ->
                new CompactionWorkload(cluster, topics.admin, scenario.has(Trait.TRANSACTIONS));
    }

    public static void cleanOften(ClusterSetup setup) {
        setup.settings.put("log.cleaner.backoff.ms", "300");
        setup.settings.put("log.initial.task.delay.ms", "500");
        setup.settings.put("log.segment.delete.delay.ms", "1000");
    }

    private CompactionWorkload(SimCluster cluster, ClusterAdmin admin, boolean hasTransactions) {
        this.cluster = cluster;
        this.admin = admin;
        this.hasTransactions = hasTransactions;
        this.random = cluster.newRandom();
        this.client = cluster.newClient();
        var history = new History(cluster.durability);
        this.producer = new IdempotentProducer(0, client, history, cluster.state::isNewestLeader);
        this.transactions = new TransactionalWork("compacting", cluster, history);
        transactions.onPartition(PARTITION);
        cluster.timeline.afterEachStep(this::recordCommits);
    }

    private void recordCommits() {
        for (ClusterNode node : cluster.state.nodes()) {
            for (Partition each : hosted.on(node)) {
                lag.inspect(
                        node,
                        each.log().highWatermark(),
                        cluster.state.nodes(),
                        cluster.clock.monotonicMs());
                recordCommits(node, each.log());
            }
        }
    }

    private void recordCommits(ClusterNode node, PartitionLog log) {
        long from = recordedUntil.getOrDefault(node.id, 0L);
        long until = log.highWatermark();
        if (until > from && !batches.includes(log, until)) {
            ReplicaFiles.scan(node.machine.disk(), log, from, until, batches::add);
        }
        if (until < from || (until > from && batches.includes(log, until))) {
            recordedUntil.put(node.id, until);
        }
    }

    private PartitionDurability durability() {
        return cluster.durability.of(PARTITION).orElseThrow();
    }

    @Override
    public void prepare() {
        admin.createTopic(
                PARTITION.topic(),
                1,
                Map.ofEntries(
                        Map.entry("cleanup.policy", "compact"),
                        Map.entry(
                                "min.cleanable.dirty.ratio", random.nextBoolean() ? "0.5" : "0.01"),
                        Map.entry("delete.retention.ms", Integer.toString(random.nextInt(2_000))),
                        Map.entry(
                                "internal.segment.bytes",
                                Integer.toString(random.nextInt(400, 1_500)))));
        producer.begin();
        producer.write(PARTITION, 1);
        cluster.timeline.await(producer::isDone, "the compacted topic has a record");
    }

    @Override
    public void begin() {
        client.loop().schedule(COORDINATORS_START_MS, this::compactCoordinatorLogs);
        write();
        if (hasTransactions) {
            transactions.begin(1);
        }
    }

    /// Gives the coordinators' topics small segments, so that they are loaded while the cleaner
    /// works on them.
    private void compactCoordinatorLogs() {
        for (String topic :
                List.of(InternalTopics.GROUP_OFFSETS, InternalTopics.TRANSACTION_STATE)) {
            admin.alter(topic, Map.of("segment.ms", "500", "min.cleanable.dirty.ratio", "0.1"));
        }
    }

    private void write() {
        if (!isStopped) {
            if (producer.hasRoom(PARTITION)) {
                producer.write(PARTITION, 1 + random.nextInt(RECORDS_MAX));
            }
            client.loop().schedule(random.nextLong(WRITE_GAP_MS_MAX), this::write);
        }
    }

    @Override
    public void end() {
        isStopped = true;
        transactions.end();
    }

    @Override
    public void finish() {
        producer.write(PARTITION, 1);
        new PartitionReader(PARTITION, cluster.newClient(), this, true, cluster.durability).read();
    }

    @Override
    public void read(TopicPartition partition, RecordCursor record) {
        keysRead.put(record.offset(), requireNonNull(record.key()).readLong());
    }

    @Override
    public void readTo(TopicPartition partition, long offset) {
        readTo = offset;
    }

    @Override
    public void checkRecovered() {
        long end = durability().lineage.committed();
        // A transaction whose marker was lost may wait for the operator.
        long stableEnd =
                cluster.durability.hasLost(PARTITION)
                        ? Math.min(end, KeyValueLog.of(batches, durability()).firstOpenOffset())
                        : end;
        boolean isRead =
                readTo >= stableEnd
                        && replicas().values().stream().allMatch(log -> log.highWatermark() == end);
        ViolationException.check(
                producer.isDone() && transactions.areApplicationsDone() && isRead,
                Timeline.PROGRESS,
                "%s is read up to offset %d of %d in %s: %s, transactions %s",
                PARTITION,
                readTo,
                end,
                replicas(),
                producer,
                transactions);
    }

    @Override
    public void check() {
        transactions.checkErrors();
        // The balancer may have added a replica since the recovery.
        cluster.timeline.awaitPassing(CHECK_MS, this::checkRecovered);
        var committed = KeyValueLog.of(batches, durability());
        keysRead.forEach(
                (offset, key) -> committed.checkVisible(offset, key, PARTITION.toString()));
        replicas()
                .forEach((id, log) -> {
                    if (Exemption.ISR_CHANGE_LEARNED_LATE.appliesIf(
                            lag.longestMs(id) > log.config().compaction().deleteRetentionMs())) {
                        return;
                    }
                    var copy = new KeyValueLog();
                    var scanner =
                            new BatchScanner()
                                    .over(
                                            ReplicaContents.read(
                                                    log,
                                                    ReadBound.HIGH_WATERMARK,
                                                    log.highWatermark()));
                    while (scanner.next()) {
                        copy.append(scanner.batch());
                    }
                    committed.checkCopy(copy, PARTITION + " on broker " + id);
                    cluster.events.count(
                            ClientEvent.TOMBSTONE_REMOVED,
                            committed.tombstones() - copy.tombstones());
                });
    }

    private Map<Integer, PartitionLog> replicas() {
        return replicas(cluster, PARTITION);
    }

    /// Returns the logs of a partition by broker ID.
    public static Map<Integer, PartitionLog> replicas(
            SimCluster cluster, TopicPartition partition) {
        Map<Integer, PartitionLog> logs = new TreeMap<>();
        for (ClusterNode node : cluster.state.nodes()) {
            node.partitions().stream()
                    .filter(each -> each.topicPartition().equals(partition))
                    .forEach(each -> logs.put(node.id, each.log()));
        }
        return logs;
    }
}
