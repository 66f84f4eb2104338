package dev.odradek.broker.partition;

import dev.odradek.base.check.Moment;

/// The moments at which a replica changes its role, its ISR or records that it already has.
public enum ReplicaMoment implements Moment {
    /// A replica is becoming the leader, with a high watermark that may be out of date.
    LEADERSHIP_TAKEN,
    /// A leader is stepping down, and may have records that no other replica has.
    LEADERSHIP_LOST,
    /// A leader is about to propose a larger ISR, and already waits for the new member.
    ISR_EXPANSION_PROPOSED,
    /// A leader is about to propose a smaller ISR, and still waits for the lagging member.
    ISR_SHRINK_PROPOSED,
    /// The controller has confirmed an ISR to its leader, whose metadata does not show it yet.
    ISR_PROPOSAL_CONFIRMED,
    /// The controller has rejected a proposed ISR, and the leader returns to the previous one.
    ISR_PROPOSAL_REJECTED,
    /// A leader has received an error that leaves open whether its proposed ISR was committed.
    ISR_PROPOSAL_IN_DOUBT,
    /// A leader has begun to hold back new records, so that its successors can catch up.
    HANDOVER_HOLDING,
    /// The successors of a leader have caught up, and it is about to offer its leadership.
    HANDOVER_READY,
    /// A leader has given up a handover, and releases any records that it has held back.
    HANDOVER_CANCELED,
    /// A follower is about to truncate the records in which it diverges from its leader.
    DIVERGENCE_FOUND,
    /// A follower is ignoring a reported divergence, because the leader has the same batch.
    DIVERGENCE_REFUTED,
    /// A follower is about to set aside committed records that its leader lacks.
    COMMITTED_RECORDS_DISPUTED,
    /// A follower is about to empty its log, which ends below the log start offset of its leader.
    FOLLOWER_BEHIND_LOG_START,
    /// A follower is about to discard its unfinished copy of a compacted log.
    COMPACTED_COPY_RESTARTING,
    /// A replica that a reassignment adds has flushed its copy, and may soon replace another one.
    REASSIGNED_COPY_FLUSHED,
    /// A follower is dropping the records of a response that was meant for an earlier offset.
    STALE_FETCH_RESPONSE_DROPPED,
    /// A follower is about to download the state with which it restarts after the remote records.
    REMOTE_STATE_DOWNLOADING,
    /// A broker with a stalled disk has asked to be fenced, and is about to disconnect its clients.
    BROKER_FENCING_ITSELF,
    /// A replica is about to download a damaged range of a segment from the other replicas.
    REPAIR_DOWNLOADING,
    /// A replica has all patches for a damaged segment, and is about to rewrite it.
    REPAIR_INSTALLING,
    /// A replica has copied a segment of a damaged compacted log, and has not installed the copy.
    REPAIR_COPIED_SEGMENT
}
