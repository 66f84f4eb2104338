package dev.odradek.broker.simulation.workload.transaction;

import dev.odradek.broker.simulation.cluster.ClientEvent;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.metadata.Feature;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import java.util.List;
import java.util.SplittableRandom;

/// Runs transactions on the shared topics, and reads them with `read_committed`.
public final class TransactionWorkload implements Workload {
    public static final NamedInvariant TRANSACTIONS_END = NamedInvariant.of("TransactionsEnd");

    private final SimCluster cluster;
    private final TransactionalWork work;
    private final HangingTransactions hanging;
    private final int applicationsMax;

    public static Factory plan(Scenario scenario, ClusterSetup setup, SplittableRandom random) {
        if (!scenario.has(Trait.UPGRADE)) {
            String feature = Feature.TRANSACTION_VERSION.featureName();
            switch (random.nextInt(6)) {
                case 0 -> setup.levels.remove(feature);
                case 1 -> setup.levels.put(feature, (short) 1);
                default -> {}
            }
        }
        if (random.nextInt(3) == 0) {
            // A dense index ends the search for aborted transactions close to the end of a read.
            setup.topicConfigs.put("index.interval.bytes", "1");
        }
        int applicationsMax =
                scenario.hasAny(Trait.TIERING, Trait.BALANCER, Trait.COMPACTION) ? 1 : 4;
        return (cluster, topics) -> new TransactionWorkload(cluster, topics, applicationsMax);
    }

    private TransactionWorkload(SimCluster cluster, Topics topics, int applicationsMax) {
        this.cluster = cluster;
        this.applicationsMax = applicationsMax;
        this.hanging = new HangingTransactions(cluster);
        this.work = new TransactionalWork("application", cluster, topics.history);
        topics.onPartition(work::onPartition);
        topics.readCommitted(work.history());
    }

    @Override
    public void begin() {
        work.begin(applicationsMax);
    }

    @Override
    public void end() {
        work.end();
    }

    @Override
    public void checkRecovered() {
        hanging.abortAll(work.history());
        List<String> open = cluster.state.openTransactions();
        ViolationException.check(
                open.isEmpty(),
                TRANSACTIONS_END,
                "a transaction is still open: %s; %s",
                open,
                work);
        ViolationException.check(
                work.isDone(),
                Timeline.PROGRESS,
                "the transactional applications have not finished: %s",
                work);
    }

    /// After a hanging transaction, a consumer may need a fetch for each of many small segments.
    @Override
    public long progressMs() {
        return work.areApplicationsDone() ? work.history().advancedMs() : 0;
    }

    @Override
    public void check() {
        work.check();
        cluster.events.count(ClientEvent.TRANSACTION_COMMITTED, work.committed());
    }
}
