package dev.odradek.controller.balance;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskExecutor;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.controller.Balancer;
import dev.odradek.controller.balance.fence.EarlyFenceControl;
import dev.odradek.controller.balance.slow.SlowBrokers;
import dev.odradek.controller.broker.BrokerSessions;
import dev.odradek.controller.broker.HeartbeatHandler;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.decision.LeaderFitness;
import dev.odradek.controller.spi.ControllerSettings;
import dev.odradek.controller.spi.Quorum;
import dev.odradek.controller.topic.Avoidance;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PrivateTag;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Assembles the parts of the balancer, and connects them to one controller.
@OwnedBy("the controller's queue")
public final class ClusterBalancer implements Balancer {
    private final Writer metadata = new Writer();
    private final SlowBrokers slowBrokers = new SlowBrokers();
    private final BalanceControl moves;
    private final EarlyFenceControl earlyFences;

    /// @param planner runs the planner, which may compute for seconds
    public ClusterBalancer(
            TaskQueue queue,
            TaskExecutor planner,
            Clock clock,
            Quorum quorum,
            ControllerSettings settings) {
        moves =
                new BalanceControl(
                        queue, planner, clock, metadata, slowBrokers, settings.sessionTimeoutMs());
        earlyFences =
                new EarlyFenceControl(
                        settings.nodeId(),
                        queue,
                        clock,
                        quorum.contacts(),
                        metadata::view,
                        metadata::write);
    }

    /// Returns the latest status. May be called from any thread.
    public BalancerStatus status() {
        return moves.status().with(earlyFences.counts());
    }

    @Override
    public void attach(Supplier<ClusterView> newest, Consumer<Decision<?>> append) {
        metadata.newest = newest;
        metadata.log = append;
    }

    @Override
    public Map<PrivateTag, HeartbeatHandler> heartbeatHandlers() {
        return Map.of(
                PrivateTag.LOAD,
                moves.loads(),
                PrivateTag.SLOWNESS,
                slowBrokers,
                PrivateTag.SILENT_PARTNERS,
                earlyFences,
                PrivateTag.DIRECTORY_MOVES,
                moves.directoryMoves());
    }

    @Override
    public LeaderFitness.Ratings ratings() {
        return slowBrokers;
    }

    @Override
    public Map<Integer, Avoidance> avoidedBrokers(ClusterView view) {
        return moves.avoidedBrokers(view);
    }

    @Override
    public void onOperatorElections(List<VersionedRecord> records) {
        slowBrokers.onOperatorElections(records);
    }

    @Override
    public void onCommitted(CommittedBatch batch, ClusterImage committed) {
        earlyFences.onCommitted(batch);
        moves.onCommitted(committed);
    }

    @Override
    public void onSnapshot(ClusterImage committed) {
        earlyFences.onSnapshot(committed);
        moves.onSnapshot(committed);
    }

    @Override
    public void onAppended(ClusterImage before, List<VersionedRecord> records) {
        moves.onAppended(before, records);
    }

    @Override
    public void onLeaderChange(LeaderAndEpoch leader) {
        earlyFences.onLeaderChange(leader);
    }

    @Override
    public void beforeActivation(BrokerSessions sessions) {
        earlyFences.activate(sessions);
    }

    @Override
    public void onActivated() {
        moves.onActive(true);
    }

    @Override
    public void onDeactivated() {
        earlyFences.deactivate();
        moves.onActive(false);
    }

    private static final class Writer implements MetadataWriter {
        private @Nullable Supplier<ClusterView> newest;
        private @Nullable Consumer<Decision<?>> log;

        @Override
        public ClusterView view() {
            return requireNonNull(newest).get();
        }

        @Override
        public boolean append(List<VersionedRecord> records) {
            long end = view().image().provenance().offset();
            write(Decision.atomic(records, true));
            return view().image().provenance().offset() > end;
        }

        void write(Decision<?> decision) {
            requireNonNull(log).accept(decision);
        }
    }
}
