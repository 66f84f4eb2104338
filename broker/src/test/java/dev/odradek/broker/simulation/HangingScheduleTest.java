package dev.odradek.broker.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.TransactionHistory.Transaction;
import dev.odradek.log.ActiveProducer;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.Seeds;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Cuts the power of a single node during transactions. Each log keeps a different part of its
/// records, and the producers never return.
@Tag("extended")
class HangingScheduleTest {
    static final NamedInvariant FORGOTTEN_END = NamedInvariant.of("ForgottenTransactionsEnd");
    static final NamedInvariant NO_COMMIT_ABORTED = NamedInvariant.of("NoSurvivingCommitAborted");

    private static final ClusterPlan PLAN = new ClusterPlan(1, true, 1, 1, 1, false, 30_000);
    private static final int PRODUCERS = 6;
    private static final int TIMEOUT_MS = 5_000;

    /// The state of a transaction in one partition.
    private enum Status {
        OPEN,
        COMMITTED,
        ABORTED,
        /// The partition's leader has aborted it after the restart.
        ABORTED_AS_HANGING,
        /// The restarted coordinator has ended it, as Kafka's does, whatever the other logs show.
        ENDED_BY_SUCCESSOR
    }

    @Test
    void abortsOnlyTransactionsThatHaveEndedNowhere() {
        var aborted = new AtomicLong();
        Seeds.forEach(10, seed -> aborted.addAndGet(run(seed)));
        assertThat(aborted).hasPositiveValue();
    }

    /// @return the number of transactions that were aborted as hanging
    static long run(long seed) {
        var random = new SplittableRandom(seed);
        boolean bumpsEpochs = random.nextInt(3) > 0;
        var setup = new ClusterSetup(PLAN).with(Map.of("odradek.flush.window.ms", "0"));
        try (var cluster = SimCluster.started(setup, seed)) {
            ClusterNode node = cluster.node(1);
            ClusterClient client =
                    bumpsEpochs
                            ? cluster.newClient()
                            : cluster.newClient(TransactionalWork.OLDER_CLIENT);
            TransactionHistory history = startProducers(cluster, client, bumpsEpochs);
            cluster.timeline.runFor(3_000);
            node.machine.disk().syncFromOtherProcess();
            cluster.timeline.runFor(random.nextLong(1_000));
            Map<Transaction, Set<Status>> before = read(node, history);

            client.machine().kill();
            node.machine.cutPower();
            node.start();
            cluster.timeline.runFor(60_000);

            Map<Transaction, Set<Status>> after = read(node, history);
            after.forEach((transaction, statuses) -> {
                ViolationException.check(
                        !statuses.containsAll(Set.of(Status.COMMITTED, Status.ABORTED_AS_HANGING)),
                        NO_COMMIT_ABORTED,
                        "a %s is %s",
                        transaction,
                        statuses);
                boolean mustEnd = Set.of(Status.OPEN).equals(before.get(transaction));
                ViolationException.check(
                        !mustEnd
                                || !statuses.contains(Status.OPEN)
                                || Exemption.TRANSACTION_OUTCOME_UNKNOWN.appliesIf(
                                        !bumpsEpochs
                                                || statuses.contains(Status.ENDED_BY_SUCCESSOR)),
                        FORGOTTEN_END,
                        "a %s is %s",
                        transaction,
                        statuses);
            });
            return after.values().stream()
                    .filter(each -> each.contains(Status.ABORTED_AS_HANGING))
                    .count();
        }
    }

    private static TransactionHistory startProducers(
            SimCluster cluster, ClusterClient client, boolean bumpsEpochs) {
        var history = new TransactionHistory();
        var partitions = new ArrayList<TopicPartition>();
        cluster.newAdmin(partitions::add).createTopic(Topics.FIRST, 3);
        cluster.timeline.runFor(1_000);
        client.loop().execute(client::refresh);
        for (int number = 0; number < PRODUCERS; number++) {
            var identity =
                    new TransactionalProducer.Identity(
                            "application" + number,
                            bumpsEpochs,
                            true,
                            TIMEOUT_MS,
                            partitions.getFirst());
            var producer =
                    new TransactionalProducer(
                            number,
                            identity,
                            client,
                            partitions,
                            new History(),
                            history,
                            cluster.newRandom(),
                            _ -> {});
            client.loop().execute(producer::begin);
        }
        return history;
    }

    private static Map<Transaction, Set<Status>> read(
            ClusterNode node, TransactionHistory history) {
        var statuses = new LinkedHashMap<Transaction, Set<Status>>();
        BiConsumer<Transaction, Status> note =
                (transaction, status) ->
                        statuses.computeIfAbsent(transaction, _ -> EnumSet.noneOf(Status.class))
                                .add(status);
        for (Partition partition : node.partitions()) {
            if (!partition.topicPartition().topic().equals(Topics.FIRST)) {
                continue;
            }
            var open = new TreeMap<Long, Transaction>();
            var cursor = new RecordCursor(1024);
            ReplicaFiles.scan(
                    node.machine.disk(),
                    partition.log(),
                    0,
                    Long.MAX_VALUE,
                    batch -> {
                        cursor.open(batch).next();
                        if (!batch.isControl()) {
                            open.put(
                                    batch.producerId(),
                                    history.transactionOf(
                                            cursor.buffer().getLong(cursor.valueAt())));
                        } else if (open.remove(batch.producerId()) instanceof Transaction ended) {
                            note.accept(
                                    ended,
                                    statusOf(
                                            batch,
                                            requireNonNull(ControlRecords.endTxnMarker(cursor))));
                        }
                    });
            open.values().forEach(each -> note.accept(each, Status.OPEN));
            for (ActiveProducer producer : partition.log().activeProducers()) {
                if (open.get(producer.producerId()) instanceof Transaction transaction
                        && hasLaterEpoch(node, producer)) {
                    note.accept(transaction, Status.ENDED_BY_SUCCESSOR);
                }
            }
        }
        return statuses;
    }

    /// The coordinator's marker may be in a partition that has lost the transaction's records.
    private static boolean hasLaterEpoch(ClusterNode node, ActiveProducer producer) {
        return node.partitions().stream()
                .anyMatch(each ->
                        each.log().activeProducer(producer.producerId())
                                        instanceof ActiveProducer other
                                && other.epoch() > producer.epoch()
                                && other.coordinatorEpoch() > 0);
    }

    /// All leader and coordinator epochs are 0 until the restart.
    private static Status statusOf(RecordBatchView batch, EndTxnMarker marker) {
        if (marker.coordinatorEpoch() > 0) {
            return Status.ENDED_BY_SUCCESSOR;
        }
        if (marker.committed()) {
            return Status.COMMITTED;
        }
        return batch.partitionLeaderEpoch() > 0 ? Status.ABORTED_AS_HANGING : Status.ABORTED;
    }
}
