package dev.odradek.broker.simulation.fault;

import dev.odradek.base.check.Moment;
import dev.odradek.broker.partition.ReplicaMoment;
import dev.odradek.broker.tier.copy.TierMoment;
import dev.odradek.controller.decision.ControllerMoment;
import dev.odradek.groups.shard.CoordinatorMoment;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.raft.core.QuorumMoment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/// The moments of all parts of the product.
public final class Moments {
    /// Every moment, in a fixed order.
    public static final List<Moment> ALL = all();

    // Those that occur in most seeds of their feature, even without a fault or after any restart.
    private static final Set<Moment> COMMON =
            Set.of(
                    LogMoment.SEGMENT_ROLLED,
                    LogMoment.ROLLED_SEGMENT_FLUSHING,
                    LogMoment.INHERITED_WRITES_REPEATING,
                    LogMoment.RECOVERY_FLUSHING,
                    LogMoment.RECOVERY_REBUILT_INDEXES,
                    LogMoment.CLEAN_SHUTDOWN_MARKER_DELETED,
                    QuorumMoment.CANDIDACY_BEGUN,
                    QuorumMoment.QUORUM_ELECTION_WON,
                    QuorumMoment.EPOCH_START_APPENDED,
                    QuorumMoment.EPOCH_START_COMMITTED,
                    QuorumMoment.SNAPSHOT_FINISHING,
                    QuorumMoment.SNAPSHOT_WRITTEN,
                    ControllerMoment.CONTROLLER_ACTIVATING,
                    ControllerMoment.UNCLEAN_RESTART_REGISTERED,
                    ControllerMoment.BROKER_FENCED,
                    ControllerMoment.BROKER_UNFENCED,
                    ControllerMoment.ISR_EXPANSION_ACCEPTED,
                    ControllerMoment.ELR_CHANGED,
                    ControllerMoment.REASSIGNMENT_BEGUN,
                    ReplicaMoment.LEADERSHIP_TAKEN,
                    ReplicaMoment.LEADERSHIP_LOST,
                    ReplicaMoment.ISR_EXPANSION_PROPOSED,
                    ReplicaMoment.ISR_PROPOSAL_CONFIRMED,
                    ReplicaMoment.HANDOVER_HOLDING,
                    CoordinatorMoment.SHARD_LOADED,
                    CoordinatorMoment.SHARD_WRITE_REVERTED,
                    CoordinatorMoment.TRANSACTION_FENCED,
                    CoordinatorMoment.PRODUCER_EPOCH_BUMPED,
                    CoordinatorMoment.TRANSACTIONAL_OFFSETS_PENDING);

    // Those that only a few seeds in a hundred reach, or that mostly follow the end of the faults.
    private static final Set<Moment> RARE =
            Set.of(
                    LogMoment.LOG_START_RAISED,
                    LogMoment.RECOVERY_FOUND_GAP,
                    LogMoment.RECOVERY_RESTARTING_LOG,
                    LogMoment.EPOCH_FILE_REFUTED,
                    LogMoment.REMOTE_STATE_WRITTEN,
                    LogMoment.JOURNAL_APPENDING,
                    LogMoment.JOURNAL_SUPERSEDED,
                    ControllerMoment.REASSIGNMENT_CANCELED,
                    ControllerMoment.DIRECTORY_LOSS_RECORDED,
                    ReplicaMoment.REMOTE_STATE_DOWNLOADING,
                    ReplicaMoment.REPAIR_COPIED_SEGMENT,
                    ReplicaMoment.BROKER_FENCING_ITSELF,
                    ReplicaMoment.COMPACTED_COPY_RESTARTING,
                    ReplicaMoment.DIVERGENCE_REFUTED,
                    ReplicaMoment.COMMITTED_RECORDS_DISPUTED,
                    CoordinatorMoment.HANGING_PRODUCER_FENCING,
                    CoordinatorMoment.HANGING_TRANSACTION_ENDING,
                    TierMoment.COPY_FINISH_IN_DOUBT);

    private Moments() {}

    /// Whether strikes at this moment would crowd out the others, if it were picked as often.
    static boolean isCommon(Moment moment) {
        return COMMON.contains(moment);
    }

    /// Whether a sweep would hardly ever strike at this moment, if only some seeds picked it.
    static boolean isRare(Moment moment) {
        return RARE.contains(moment);
    }

    private static List<Moment> all() {
        var all = new ArrayList<Moment>();
        Collections.addAll(all, LogMoment.values());
        Collections.addAll(all, QuorumMoment.values());
        Collections.addAll(all, ControllerMoment.values());
        Collections.addAll(all, ReplicaMoment.values());
        Collections.addAll(all, CoordinatorMoment.values());
        Collections.addAll(all, TierMoment.values());
        return List.copyOf(all);
    }
}
