package dev.odradek.controller.decision;

import dev.odradek.base.check.Moment;

/// The moments at which the active controller changes, or makes a decision about a broker or a
/// partition. The records of the decision are not yet committed, so a failover may discard them.
public enum ControllerMoment implements Moment {
    /// A controller is becoming active, without the sessions and reports that its predecessor had.
    CONTROLLER_ACTIVATING,
    /// The active controller has become a standby, and has discarded its uncommitted changes.
    CONTROLLER_DEACTIVATED,
    /// A broker is being registered without proof of a clean shutdown, so it may have lost records.
    UNCLEAN_RESTART_REGISTERED,
    /// A broker is being fenced and removed from its ISRs.
    BROKER_FENCED,
    /// A broker is being unfenced, and may be elected for partitions without a leader.
    BROKER_UNFENCED,
    /// A broker is entering controlled shutdown, and its leaderships are being moved.
    CONTROLLED_SHUTDOWN_BEGUN,
    /// A broker is about to get permission to shut down.
    SHUTDOWN_GRANTED,
    /// A failed log directory is being removed from the registration of its broker.
    DIRECTORY_LOSS_RECORDED,
    /// A follower is being added to an ISR, and its leader has no response yet.
    ISR_EXPANSION_ACCEPTED,
    /// A proposed ISR is being rejected, because a member is no longer active or has restarted.
    INELIGIBLE_REPLICA_REJECTED,
    /// The ISR proposal of a leader has moved its leadership, as at the end of a handover.
    LEADER_REPLACED_ON_PROPOSAL,
    /// The eligible leader replicas of a partition are changing.
    ELR_CHANGED,
    /// An eligible leader replica is being elected, and becomes the only member of the ISR.
    ELR_MEMBER_ELECTED,
    /// A replica that may lack committed records is being elected.
    UNCLEAN_LEADER_ELECTED,
    /// A leader is being elected after a comparison of logs that end differently.
    LONGEST_LOG_ELECTED,
    /// A partition is being given new target replicas.
    REASSIGNMENT_BEGUN,
    /// A reassignment is being canceled, so the replicas that it has added will be removed.
    REASSIGNMENT_CANCELED,
    /// A reassignment is being completed, so the replicas that it removes will be deleted.
    REASSIGNMENT_COMPLETED
}
