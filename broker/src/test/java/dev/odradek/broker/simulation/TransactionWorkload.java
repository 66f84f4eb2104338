package dev.odradek.broker.simulation;

import dev.odradek.metadata.Feature;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import java.util.List;
import java.util.SplittableRandom;

/// Runs transactions on the shared topics, and reads them with `read_committed`.
final class TransactionWorkload implements Workload {
    static final NamedInvariant TRANSACTIONS_END = NamedInvariant.of("TransactionsEnd");

    private final SimCluster cluster;
    private final TransactionalWork work;
    private final HangingTransactions hanging;
    private final int applicationsMax;

    static Factory plan(Scenario scenario, ClusterSetup setup, SplittableRandom random) {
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
        hanging.abortAll();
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

    @Override
    public void check() {
        work.check();
        cluster.events.count(ClientEvent.TRANSACTION_COMMITTED, work.committed());
    }
}
