package dev.odradek.controller;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskExecutor;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.controller.balance.BalanceControl;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.controller.balance.MetadataWriter;
import dev.odradek.controller.balance.fence.EarlyFenceControl;
import dev.odradek.controller.balance.slow.SlowBrokers;
import dev.odradek.controller.broker.BrokerControl;
import dev.odradek.controller.broker.BrokerSessions;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.spi.ControllerSettings;
import dev.odradek.controller.spi.Quorum;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PrivateTag;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Assembles the parts of the balancer, and connects them to one controller.
@OwnedBy("the controller's queue")
final class Balancer {
    final SlowBrokers slowBrokers = new SlowBrokers();
    final BalanceControl moves;
    private final EarlyFenceControl earlyFences;

    /// @param newest supplies the state that includes all appended records
    /// @param append appends the records of a decision, unless leadership is lost
    Balancer(
            TaskQueue queue,
            TaskExecutor planner,
            Clock clock,
            Quorum quorum,
            ControllerSettings settings,
            Supplier<ClusterView> newest,
            Consumer<Decision<?>> append) {
        moves =
                new BalanceControl(
                        queue,
                        planner,
                        clock,
                        new Writer(newest, append),
                        slowBrokers,
                        settings.sessionTimeoutMs());
        earlyFences =
                new EarlyFenceControl(
                        settings.nodeId(), queue, clock, quorum.contacts(), newest, append);
    }

    void extendHeartbeats(BrokerControl brokers) {
        brokers.extendHeartbeats(PrivateTag.LOAD, moves.loads());
        brokers.extendHeartbeats(PrivateTag.SLOWNESS, slowBrokers);
        brokers.extendHeartbeats(PrivateTag.SILENT_PARTNERS, earlyFences);
        brokers.extendHeartbeats(PrivateTag.DIRECTORY_MOVES, moves.directoryMoves());
    }

    /// May be called from any thread.
    BalancerStatus status() {
        return moves.status().with(earlyFences.counts());
    }

    void onCommitted(CommittedBatch batch, ClusterImage committed) {
        earlyFences.onCommitted(batch);
        moves.onCommitted(committed);
    }

    void onSnapshot(ClusterImage committed) {
        earlyFences.onSnapshot(committed);
        moves.onSnapshot(committed);
    }

    void onAppended(ClusterImage before, List<VersionedRecord> records) {
        moves.onAppended(before, records);
    }

    void onLeaderChange(LeaderAndEpoch leader) {
        earlyFences.onLeaderChange(leader);
    }

    /// Called before the controller appends its first records.
    void beforeActivation(BrokerSessions sessions) {
        earlyFences.activate(sessions);
    }

    void onActivated() {
        moves.onActive(true);
    }

    void deactivate() {
        earlyFences.deactivate();
        moves.onActive(false);
    }

    private record Writer(Supplier<ClusterView> newest, Consumer<Decision<?>> log)
            implements MetadataWriter {
        @Override
        public ClusterView view() {
            return newest.get();
        }

        @Override
        public boolean append(List<VersionedRecord> records) {
            long end = view().image().provenance().offset();
            log.accept(Decision.atomic(records, true));
            return view().image().provenance().offset() > end;
        }
    }
}
