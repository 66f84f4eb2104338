package dev.odradek.sim;

import java.util.List;

/// The states in which a simulation does not hold the product to one of its invariants.
///
/// A check names its exemption after its own condition: `holds || Exemption.X.appliesIf(state)`. An
/// exemption excuses the narrowest state that its reason justifies, and the invariant must keep a
/// planted bug or a constructed history that trips it.
public enum Exemption {
    // Logs

    // The metadata quorum

    // Replication and durability

    PERMITTED_LOSS(
            "LeaderCompleteness, HighWatermarkMonotone, CommittedEpochsAgree, DeletedRecordsStayDeleted, AcknowledgedRecordsKept, OffsetsAgree, WrittenOnce, OrderKept, SequencesGapless, NoTruncationSeen",
            "the offsets that an unclean election has dropped, or that min.insync.replicas replicas have lost",
            "durability.md permits this loss, and later records reuse the offsets"),

    DELETED_RECORDS(
            "AcknowledgedRecordsKept, WrittenOnce, OrderKept, SequencesGapless, NoTruncationSeen",
            "records that retention or a request has deleted",
            "A reader may come too late, and as in Kafka, a replica that never saw a batch cannot recognize its retry"),

    ACKS_ONE_FAILOVER(
            "AcknowledgedRecordsKept",
            "a record with acks=1 that the successor lacked in a leader change without a handover",
            "durability.md and planned-moves.md permit this loss"),

    IMPAIRED_REPLICA(
            "CommittedOnAllInSync, CommittedIsFlushed",
            "a replica that has lost unflushed records or files, until it is in sync again",
            "The controller learns of the loss only when the broker registers"),

    DELETION_MISSED(
            "DeletedRecordsStayDeleted",
            "a leader that was outside the ISR during the request, or has lost its checkpoint since",
            "As in Kafka, DeleteRecords waits only for live replicas"),

    EMPTY_LOG_RESTARTS(
            "HighWatermarkMonotone",
            "an empty follower whose high watermark covers no record",
            "If the leader's log starts inside a batch, the follower restarts at that batch's base offset"),

    // Producers and transactions

    // Groups and share groups

    // Tiered storage

    READ_FROM_LOST_COPY(
            "CommittedRecordsReadable",
            "OFFSET_OUT_OF_RANGE from a broker whose replica was replaced or cut during the read",
            "The offset is beyond that replica's log until it has caught up"),

    // The balancer

    // Progress and latency
    ;

    private final String invariants;
    private final String state;
    private final String reason;

    /// @param invariants the names of the relaxed invariants, separated by a comma and a space
    /// @param state the excused state
    /// @param reason why the product is correct in that state, or why the check cannot judge it
    Exemption(String invariants, String state, String reason) {
        this.invariants = invariants;
        this.state = state;
        this.reason = reason;
    }

    /// Returns its argument. The call marks the condition as this exemption.
    public boolean appliesIf(boolean isInExcusedState) {
        return isInExcusedState;
    }

    List<String> invariants() {
        return List.of(invariants.split(", "));
    }

    @Override
    public String toString() {
        return "%s relaxes %s: %s. %s.".formatted(name(), invariants, state, reason);
    }
}
