package dev.odradek.broker.replica;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.net.Peers;
import dev.odradek.base.time.PauseDetector;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.liveness.LeaderDoubt;
import dev.odradek.broker.liveness.VoterProbes;
import dev.odradek.broker.node.ControllerContact;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.raft.driver.MetadataQuorum;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies [LeaderDoubt] to the partitions that this broker leads, and reports the result. Its
/// checks run on the lifecycle queue, and only while the node lacks a controller.
public final class IsolationPart implements NodePart {
    private static final Logger log = LoggerFactory.getLogger(IsolationPart.class);

    /// The time without a quorum leader after which the voters are probed. The results are then
    /// known when [ControllerContact#isLost] becomes true.
    private static final long PROBE_AFTER_MS = 2_000;

    private final NodeContext node;
    private final MetadataQuorum quorum;
    private final Partitions partitions;
    private final LeaderDoubt rule;
    private final VoterProbes voters;
    private final Runnable onDoubt;
    private final AtomicBoolean isChecking = new AtomicBoolean();

    /// Null while no partition is in doubt.
    private volatile @Nullable Episode episode;

    /// @param inDoubt the number of partitions in doubt
    /// @param replicated the number of partitions that this broker leads with other ISR members
    private record Episode(long sinceMs, int inDoubt, int replicated) {}

    /// @param peers opens connections without TLS
    /// @param onDoubt runs after each check that finds a partition in doubt
    public IsolationPart(
            NodeContext node, ReplicationPart replication, Peers peers, Runnable onDoubt) {
        this.node = node;
        this.quorum = node.metadata().quorum();
        this.partitions = replication.partitions();
        this.rule =
                new LeaderDoubt(
                        node.nodeId(),
                        replication.followerFetches(),
                        () -> ControllerContact.isLost(node));
        this.voters =
                new VoterProbes(
                        node.nodeId(),
                        peers,
                        node.clock(),
                        node.config().listeners().controllerNames().getFirst());
        this.onDoubt = onDoubt;
    }

    /// See [LeaderDoubt#withholdsMetadata]. May be called on any thread.
    public boolean withholdsMetadata() {
        return episode instanceof Episode now
                && LeaderDoubt.withholdsMetadata(node.clock().monotonicMs() - now.sinceMs());
    }

    /// Whether this broker leads partitions with other ISR members, and all are in doubt. May be
    /// called on any thread.
    public boolean isIsolated() {
        return episode instanceof Episode now && now.inDoubt() == now.replicated();
    }

    @Override
    public void onStarted() {
        quorum.onLeaderLost(this::startChecks);
        node.stalls().subscribe(_ -> startChecks());
        startChecks();
    }

    private boolean needsChecks() {
        return (!quorum.hasLiveLeader() || ControllerContact.isLost(node))
                && node.live().current().get(OwnSettings.ISOLATED_LEADER_DISCONNECTS);
    }

    private void startChecks() {
        if (needsChecks() && isChecking.compareAndSet(false, true)) {
            rule.onCheck(node.clock().monotonicMs(), false);
            scheduleCheck();
        }
    }

    private void scheduleCheck() {
        node.lifecycleQueue().schedule(PauseDetector.INTERVAL_MS, this::check);
    }

    private void check() {
        if (needsChecks()) {
            // First, so that a failed check cannot leave the doubt in place.
            scheduleCheck();
            if (quorum.leaderlessMs() >= PROBE_AFTER_MS) {
                voters.probe(quorum.voters());
            }
            update(ControllerContact.isLost(node) && !voters.isQuorumDown(quorum.voters()));
        } else {
            update(false);
            isChecking.set(false);
            // The leader may have been lost again in the meantime.
            startChecks();
        }
    }

    private void update(boolean mayBeReplaced) {
        long nowMs = node.clock().monotonicMs();
        rule.onCheck(nowMs, mayBeReplaced);
        Episode before = episode;
        Episode now = mayBeReplaced ? scan(before == null ? nowMs : before.sinceMs()) : null;
        episode = now;
        partitions.setAnyInDoubt(now != null);
        if (now != null) {
            onDoubt.run();
        }
        if (before == null && now != null) {
            log.warn(
                    "Broker {} reaches no controller, and no in-sync follower is fetching {} of the"
                            + " {} replicated partitions that it leads. It may have been replaced, and"
                            + " closes the connections of their clients until a controller or a"
                            + " follower is back. Check its network",
                    node.nodeId(),
                    now.inDoubt(),
                    now.replicated());
        } else if (before != null && now == null) {
            log.info(
                    "Broker {} has stopped closing client connections after {} ms, because {}",
                    node.nodeId(),
                    nowMs - before.sinceMs(),
                    endOfDoubt(mayBeReplaced));
        }
    }

    /// Marks the partitions that are in doubt, and returns null if there are none. It repeats that
    /// in each check, because a request may have begun to wait just after the previous one.
    private @Nullable Episode scan(long sinceMs) {
        int replicated = 0;
        int inDoubt = 0;
        for (Partition partition : partitions.all()) {
            if (partition.leadership() instanceof Leadership.Leading leading
                    && leading.isr().size() > 1) {
                replicated++;
                if (rule.appliesTo(leading.isr())) {
                    inDoubt++;
                    partition.markInDoubt(rule);
                }
            }
        }
        return inDoubt == 0 ? null : new Episode(sinceMs, inDoubt, replicated);
    }

    private String endOfDoubt(boolean mayBeReplaced) {
        if (mayBeReplaced) {
            return "its followers are fetching again";
        }
        return ControllerContact.isLost(node)
                ? "too few controllers are running to replace it"
                : "it reaches a controller again";
    }

    @Override
    public void addMetrics(Metrics metrics) {
        metrics.gauge(
                "odradek.server:type=Replication,name=PartitionsInDoubt",
                () -> episode instanceof Episode now ? now.inDoubt() : 0);
    }

    @Override
    public void addTo(NodeReport.Builder report) {
        if (episode instanceof Episode now) {
            report.add(
                    NodeProblem.of(
                            NodeProblem.Kind.LEADER_ISOLATED,
                            now.inDoubt() + " of " + now.replicated() + " replicated partitions"));
        }
    }
}
