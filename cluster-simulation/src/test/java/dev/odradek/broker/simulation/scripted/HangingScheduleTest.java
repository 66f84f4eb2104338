package dev.odradek.broker.simulation.scripted;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.ObservedCoordinators;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.invariant.MissingRecords;
import dev.odradek.broker.simulation.invariant.Transaction;
import dev.odradek.broker.simulation.invariant.TransactionHistory;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.broker.simulation.workload.transaction.TransactionalProducer;
import dev.odradek.broker.simulation.workload.transaction.TransactionalWork;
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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Cuts the power of a single node during transactions. Each log keeps a different part of its
/// records. The producers then continue, restart at once, or never return.
@Tag("extended")
public class HangingScheduleTest {
    public static final NamedInvariant FORGOTTEN_END =
            NamedInvariant.of("ForgottenTransactionsEnd");
    public static final NamedInvariant NO_COMMIT_ABORTED =
            NamedInvariant.of("NoSurvivingCommitAborted");

    public static final NamedInvariant ONLY_REQUESTED_COMMITS =
            NamedInvariant.of("OnlyRequestedCommits");

    private static final ClusterPlan PLAN = new ClusterPlan(1, true, 1, 1, 1, false, 30_000);
    private static final int PRODUCERS = 6;
    private static final int TIMEOUT_MS = 5_000;

    private static final MissingRecords UNFLUSHED =
            new MissingRecords() {
                @Override
                public boolean isLost(TopicPartition partition, long offset, int earlierLosses) {
                    return true;
                }
            };

    /// The state of a transaction in one partition.
    private enum Status {
        OPEN,
        COMMITTED,
        ABORTED,
        ABORTED_AFTER_RESTART
    }

    /// The behavior of the producers after the power cut.
    private enum Sequel {
        VANISH,
        RESTART,
        CONTINUE
    }

    @Test
    void endsEachTransactionAsTheSurvivingLogsShow() {
        var aborted = new AtomicLong();
        Seeds.forEach(10, seed -> aborted.addAndGet(run(seed)));
        assertThat(aborted).hasPositiveValue();
    }

    /// @return the number of transactions that were aborted after the restart
    public static long run(long seed) {
        var random = new SplittableRandom(seed);
        boolean bumpsEpochs = random.nextInt(3) > 0;
        var setup = new ClusterSetup(PLAN).with(Map.of("odradek.flush.window.ms", "0"));
        try (var cluster = SimCluster.started(setup, seed)) {
            ClusterNode node = cluster.node(1);
            var history = new TransactionHistory(new ObservedCoordinators(cluster));
            var partitions = new ArrayList<TopicPartition>();
            cluster.newAdmin(partitions::add).createTopic(Topics.FIRST, 3);
            cluster.timeline.runFor(1_000);
            ClusterClient client = startProducers(cluster, history, partitions, bumpsEpochs, 0);
            cluster.timeline.runFor(3_000);
            node.machine.disk().syncFromOtherProcess();
            cluster.timeline.runFor(random.nextLong(1_000));

            Sequel sequel = Sequel.values()[random.nextInt(Sequel.values().length)];
            if (sequel != Sequel.CONTINUE) {
                client.machine().kill();
            }
            node.partitions().forEach(each -> history.onLoss(each.topicPartition(), 0));
            node.machine.cutPower();
            node.start();
            if (sequel == Sequel.RESTART) {
                client = startProducers(cluster, history, partitions, bumpsEpochs, PRODUCERS);
            }
            if (sequel != Sequel.VANISH) {
                cluster.timeline.await(node::isServing, "the node has restarted");
                cluster.timeline.runFor(4_000);
                client.machine().kill();
            }
            cluster.timeline.runFor(60_000);

            Map<Transaction, Set<Status>> after = read(node, history);
            after.forEach(
                    (transaction, statuses) -> check(transaction, statuses, bumpsEpochs, sequel));
            return after.values().stream()
                    .filter(each -> each.contains(Status.ABORTED_AFTER_RESTART))
                    .count();
        }
    }

    private static void check(
            Transaction transaction, Set<Status> statuses, boolean bumpsEpochs, Sequel sequel) {
        String found =
                "a %s is %s; %s, epoch bumps %s"
                        .formatted(transaction, statuses, sequel, bumpsEpochs);
        if (statuses.contains(Status.COMMITTED)) {
            ViolationException.check(
                    transaction.mayBeCommitted()
                            || Exemption.ABORT_LOST_EVERYWHERE.appliesIf(
                                    !bumpsEpochs
                                            && sequel == Sequel.CONTINUE
                                            && statuses.size() == 1),
                    ONLY_REQUESTED_COMMITS,
                    "%s",
                    found);
            ViolationException.check(
                    !statuses.contains(Status.ABORTED_AFTER_RESTART),
                    NO_COMMIT_ABORTED,
                    "%s",
                    found);
        }
        ViolationException.check(
                !statuses.contains(Status.OPEN)
                        || Exemption.TRANSACTION_OUTCOME_UNKNOWN.appliesIf(!bumpsEpochs),
                FORGOTTEN_END,
                "%s",
                found);
    }

    private static ClusterClient startProducers(
            SimCluster cluster,
            TransactionHistory history,
            List<TopicPartition> partitions,
            boolean bumpsEpochs,
            int firstNumber) {
        ClusterClient client =
                bumpsEpochs
                        ? cluster.newClient()
                        : cluster.newClient(TransactionalWork.OLDER_CLIENT);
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
                            firstNumber + number,
                            identity,
                            client,
                            partitions,
                            new History(UNFLUSHED),
                            history,
                            cluster.newRandom(),
                            _ -> {});
            client.loop().execute(producer::begin);
        }
        return client;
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
            var open = new TreeMap<Long, List<Transaction>>();
            var cursor = new RecordCursor(1024);
            ReplicaFiles.scan(
                    node.machine.disk(),
                    partition.log(),
                    0,
                    Long.MAX_VALUE,
                    batch -> {
                        cursor.open(batch).next();
                        if (!batch.isControl()) {
                            open.computeIfAbsent(batch.producerId(), _ -> new ArrayList<>())
                                    .add(
                                            history.transactionOf(
                                                    cursor.buffer().getLong(cursor.valueAt())));
                        } else if (open.remove(batch.producerId())
                                instanceof List<Transaction> ended) {
                            Status status =
                                    statusOf(
                                            batch,
                                            requireNonNull(ControlRecords.endTxnMarker(cursor)));
                            ended.forEach(each -> note.accept(each, status));
                        }
                    });
            open.values().stream()
                    .flatMap(List::stream)
                    .forEach(each -> note.accept(each, Status.OPEN));
        }
        return statuses;
    }

    /// All leader epochs are 0 until the restart.
    private static Status statusOf(RecordBatchView batch, EndTxnMarker marker) {
        if (marker.committed()) {
            return Status.COMMITTED;
        }
        return batch.partitionLeaderEpoch() > 0 ? Status.ABORTED_AFTER_RESTART : Status.ABORTED;
    }
}
