package dev.odradek.sim;

import java.util.List;

/// The states in which a simulation does not hold the product to one of its invariants.
///
/// A check names its exemption after its own condition: `holds || Exemption.X.appliesIf(state)`. An
/// exemption excuses the narrowest state that its reason justifies, and the invariant must keep a
/// planted bug or a constructed history that trips it.
public enum Exemption {
    // Logs

    ROLL_NEEDS_SYNC(
            "LoopsNeverWait",
            "A detached append that rolls a compacted log, or any log for the first time, before its first flush, or after a truncation",
            "The new segment must not exist without the previous one, and the loop continues on another thread"),

    APPEND_TIME_FOLLOWS_CLOCK(
            "AppendTimesNeverFall",
            "Two append times that the nodes' clocks have shown in that order, because a clock has jumped",
            "As in Kafka, the time is that of the leader's clock, so that a wrong one does not stick to later records"),

    TRUNCATED_INTO_GAP(
            "RECOVERY_REPEATABLE",
            "A compacted log that was truncated into a gap, until its next append",
            "Only the manifest records that end offset. Without it the log ends after its last batch, as in Kafka"),

    STATE_OF_DELETED_RECORDS(
            "RECOVERY_REPEATABLE, PRODUCERS_MATCH",
            "A producer whose last batch or open transaction is below an earlier log start offset",
            "Its state is deleted with the records, even if a crash brings them back"),

    PRODUCER_CLEANED_AND_TRUNCATED(
            "PRODUCERS_MATCH",
            "A producer whose last batch, or the first of its transaction, was cleaned away before a truncation",
            "No batch is left to rebuild its state from"),

    DAMAGE_LIKE_COMPACTION(
            "DAMAGE_IS_REPAIRED, REPAIR_REVIVES_NO_KEY",
            "In a compacted log, a wrong base offset, or batches that a Kafka replica skips; such damage is not inflicted",
            "The result is a gap, which compaction could have left"),

    DAMAGE_LIKE_TORN_WRITE(
            "REPAIR_LOSES_NOTHING",
            "Damage in a segment that a restart scans, with no checkpointed batch after it; such damage is not inflicted",
            "Recovery ends the log there, and the replica fetches the rest again"),

    // Consumer lag

    RECENTLY_COMPACTED_RECORD(
            "LagIsTrue",
            "The age of a record that compaction removed within two recheck intervals",
            "Timestamps are cached for that long"),

    ABORTED_DURING_LAG_LOOKUP(
            "LagIsTrue",
            "The age of a record whose transaction was aborted during the lookup",
            "A lookup gets the last stable offset only once"),

    // Replication and durability

    COMPACTED_COPY_RESTARTS(
            "HighWatermarkMonotone, NoNeedlessTruncation",
            "a replica of a compacted topic that empties its log outside the ISR and the ELR",
            "An unfinished copy starts over with a new leader, as planned-moves.md states"),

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

    ELECTION_NOT_OBSERVED(
            "LeaderCompleteness, AcknowledgedRecordsKept",
            "a leader epoch that no published image has shown, which counts as a failover, and as unclean if the topic allows that",
            "One image can contain several elections, and a broker applies an image before it publishes it"),
    IMPAIRED_REPLICA(
            "CommittedOnAllInSync, CommittedIsFlushed, NoNeedlessTruncation",
            "the records that a replica has had and lost with a power failure or its files, until it is in sync again",
            "The controller learns of the loss only when the broker registers"),

    OLD_COPY_BEFORE_REGISTRATION(
            "CommittedOnAllInSync, CommittedIsFlushed",
            "a log outside its assigned directory, whose disk has had a fault, on a broker that is still starting",
            "One disk has returned with an old copy, and another has failed with the current one. The broker leaves the ISR and the ELR when it registers"),

    REPLICA_CREATED_AGAIN(
            "NoNeedlessTruncation",
            "a new, empty log on a broker that once lost the assignment, or a log in another directory after a disk fault",
            "It is another copy, and was never cut"),

    DELETION_MISSED(
            "DeletedRecordsStayDeleted",
            "a leader that was outside the ISR during the request, or has lost its checkpoint since",
            "As in Kafka, DeleteRecords waits only for live replicas"),

    COMPACTED_BEFORE_COPY(
            "CommittedEpochsAgree, NoNeedlessTruncation",
            "an older epoch in a gap of a compacted log, at a high watermark or where a leader reports a divergence",
            "A follower learns an epoch from its first batch that the leader still has"),

    EMPTY_LOG_RESTARTS(
            "HighWatermarkMonotone",
            "an empty follower whose high watermark covers no record",
            "If the leader's log starts inside a batch, the follower restarts at that batch's base offset"),

    // Producers and transactions

    SEQUENCE_ERROR_OF_REPLACED_LEADER(
            "SequencesGapless",
            "A sequence error from a leader that does not know of its successor yet",
            "It lacks the successor's batches"),

    LAST_BATCH_MISSING(
            "SequencesGapless",
            "A sequence error after a transactional producer's last record in the partition was deleted or lost",
            "The leader forgets the sequence with the record, as Kafka does"),

    LAST_BATCH_DAMAGED(
            "SequencesGapless, WrittenOnce, OrderKept",
            "A sequence error or a gap in the log after a producer's batch that was damaged on the leader that responded, or the retry of that batch",
            "A leader whose recovery has skipped that batch lacks its sequence until the repair, as damage.md states"),

    WRONG_BASE_OFFSET_SERVED(
            "NoOffsetSkipped",
            "A batch whose base offset was damaged on a leader; the consumer fetches it again",
            "As in Kafka, a broker sends records without reading them, as damage.md states"),

    PRODUCER_AGES_LOST(
            "RecentRetryDetected",
            "a retry after many newer producers, if a replica has just restarted with a full producer budget",
            "It no longer knows which entries are idle, keeps the newest of each partition, and reports that duplicates are possible"),
    RETRIED_BATCH_OUTRUN(
            "SequencesGapless",
            "A sequence error for a retried batch after the producer has sent ten later ones",
            "Each failed attempt lets up to four more batches pass, so no number of remembered batches suffices. Kafka remembers five"),

    RETRIED_BATCH_CLEANED(
            "SequencesGapless",
            "A sequence error for a retried batch of a compacted log that later batches have followed",
            "As in Kafka, the cleaner keeps only a producer's last batch, so a replica that replays the log cannot recognize the retry"),

    ISR_CHANGE_LEARNED_LATE(
            "CompactionKeepsLatestValues, CompactionIsInvisible",
            "A replica that left the ISR, if an in-sync replica kept committing for delete.retention.ms without that metadata",
            "A follower learns the ISR only from the metadata log, as planned-moves.md states. Kafka never waits for a replica"),

    COMPACTED_RECORDS_LOST(
            "CompactionKeepsLatestValues, AbortedRecordsUnread",
            "the keys of lost records in a compacted partition, and of transactions whose marker was lost",
            "The cleaner may have removed older values in favor of the lost ones, or obeyed the marker"),

    CLEANED_BEFORE_INSPECTION(
            "CompactionKeepsLatestValues, CompactionIsInvisible",
            "a superseded record of a follower that the check never saw on the leader",
            "Records can be committed and cleaned within one step, if tasks have waited for a lock"),

    // Transactions

    REQUEST_SPANS_LOSS(
            "FencedProducersWriteNothing, ProducerEpochsMonotone",
            "A request of a transactional producer that was in flight during a permitted loss",
            "Epochs go back with the logs that hold them"),

    EPOCH_ASSIGNED_AGAIN(
            "NoNeedlessAbort, SequencesGapless",
            "A producer in an epoch that was in use before a permitted loss in its coordinator's log",
            "Partitions remember that epoch, so they reject the producer or have it fenced"),

    TRANSACTION_OUTCOME_LOST(
            "TransactionsWhole, CommittedRecordsRead, NoNeedlessAbort",
            "A transaction whose coordinator has lost records, if it was incomplete then or has also lost a marker",
            "Its commit may be lost in all logs after a consumer has read a part of it"),

    TRANSACTIONS_SHARE_AN_EPOCH(
            "TransactionsWhole, AbortedRecordsUnread, CommittedRecordsRead, NoNeedlessAbort",
            "A transaction without epoch bumps that has lost a marker or its coordinator's state, or whose epoch was assigned again; with epoch bumps, two incomplete ones with one epoch",
            "Without a common clock, nothing tells the transactions of one epoch apart"),

    HANGING_TRANSACTION_GIVEN_UP(
            "TransactionsWhole, CommittedRecordsRead, NoNeedlessAbort",
            "A transaction that the operator has aborted, or that is aborted 30 seconds or more after it lost a marker",
            "As durability.md states, neither the operator nor a leader waits for its outcome forever"),

    TIMEOUT_BY_WALL_CLOCK(
            "NoNeedlessAbort",
            "A transaction whose coordinator has changed, after a clock has jumped",
            "The new coordinator has only the wall clock to tell the transaction's age"),

    REQUEST_ARRIVES_LATE(
            "NoNeedlessAbort",
            "One producer epoch for each InitProducerId request without a response, or other such request of a producer without epoch bumps",
            "The coordinator cannot tell that its client has stopped waiting"),

    COMMITTED_OFFSETS_LOST(
            "OffsetsMatchOutput, CommittedOffsetsKept",
            "A group that returns to an earlier committed offset after a permitted loss",
            "The offset goes back with the log that holds it. Later commits must be kept"),

    ABORT_LOST_EVERYWHERE(
            "OnlyRequestedCommits",
            "A producer without epoch bumps that keeps running, if no partition has its abort marker",
            "Its next transaction looks like the rest of the aborted one"),

    TRANSACTION_OUTCOME_UNKNOWN(
            "ForgottenTransactionsEnd",
            "A transaction without epoch bumps",
            "A marker elsewhere may be its commit, so the broker alerts instead of aborting it"),

    // Groups and share groups

    GROUP_STATE_LOST(
            "GroupsSettle, SettledRecordsStay, NoRecordSkipped, AcknowledgedShareStateKept, DeadLetterAtLeastOnce, RecreatedGroupsServed",
            "the share groups that existed at a permitted loss in their coordinator's log",
            "The coordinator has forgotten what it acknowledged"),

    SHARE_OFFSETS_REUSED(
            "SettledRecordsStay, DeliveryLimitKept, OneHolderPerRecord, DeadLetterAtLeastOnce, AcceptedNeverDeadLettered",
            "a share-partition after a permitted loss of its records or dead letters",
            "An offset no longer identifies one record. No record may be skipped all the same"),

    LOST_RECORD_RETURNED(
            "NoRecordSkipped",
            "A record that one unclean election has lost and another has brought back",
            "Its loss was permitted, and the group may have settled it, or the record that had its offset meanwhile"),
    DEAD_LETTERS_WERE_DISABLED(
            "DeadLetterAtLeastOnce",
            "A record that was never ARCHIVING, in a run that has disabled dead-letter topics",
            "It may have been archived while they were disabled"),

    DELETED_BEFORE_DEAD_LETTER(
            "DeadLetterAtLeastOnce",
            "A record that may have been deleted from its log",
            "The start offset of the group follows that of the log"),

    DELIVERIES_IN_LOST_RESPONSES(
            "NoRecordSkipped",
            "A record that reaches its delivery limit if each lost fetch response contained it",
            "A delivery counts even if the member never receives it"),

    SHARE_SESSION_ENDED(
            "OneHolderPerRecord",
            "Two holders, of which one may have lost its share session",
            "Closing a session releases its records"),

    MEMBER_MAY_HAVE_EXPIRED(
            "ONE_OWNER, ONE_WORKER, ONCE_IN_A_PROCESS, OneOwnerPerPartition, OneRolePerProcess",
            "A member whose session or rebalance timeout may have passed",
            "The coordinator may have removed it, and it learns that only from its next heartbeat"),

    TASK_STARTED_AFTER_REPORT(
            "ONE_WORKER, ONCE_IN_A_PROCESS",
            "An assigned task that a member reported as not owned, and then started before it got a response",
            "As in Kafka, such a task moves without a revocation. Commits for it in the old member epoch are rejected"),

    OFFSETS_FROM_REPLACED_COORDINATOR(
            "OffsetsMatchOutput",
            "A consumer without membership fetches offsets from a coordinator that does not know of its successor yet; it fetches them again",
            "As in Kafka, a read writes nothing, so it may miss the successor's commits, as durability.md states"),

    HEARTBEAT_TO_REPLACED_COORDINATOR(
            "OneOwnerPerPartition, OneRolePerProcess, NoNeedlessRemoval",
            "A member whose latest heartbeats went to a coordinator that does not know of its successor yet",
            "As in Kafka, a heartbeat writes nothing, so it does not extend the session at the successor"),

    // Tiered storage

    REMOTE_EPOCHS_AMBIGUOUS(
            "CommittedRecordsReadable",
            "lost checkpoints after a permitted loss or after disabling tiering; such runs keep their checkpoints",
            "The remaining segments may not determine the epochs, and the replica returns an error instead of guessing"),

    LOG_START_KNOWN_ONLY_LOCALLY(
            "CommittedRecordsReadable",
            "lost checkpoints of a follower that has expired records which its leader keeps, or of an only replica that has expired records and has no copies; such runs keep their checkpoints",
            "Nothing else records the expiry, so the replica reports a gap instead of assuming a deletion"),
    CLOCK_SET_BACK(
            "TieringCatchesUp",
            "Local retention of a replica whose oldest segment was written later than its broker's clock now shows",
            "Neither the timestamps nor the file tell the segment's age"),

    DOWNLOAD_HANGS_AT_SHUTDOWN(
            "ReadBuffersReleased",
            "A broker closes while the store hangs",
            "It does not wait for the downloads that hold the buffers"),

    CUT_BEFORE_DAMAGE(
            "HighWatermarkMonotone",
            "A replica outside the ISR whose high watermark falls to the start of its damage",
            "The damage hides where its log diverges, so it fetches those records again"),
    VERIFICATION_ENDED_BY_ABORT(
            "NoNeedlessAbort",
            "One INVALID_TXN_STATE from each partition, for a producer ID whose coordinator has lost records",
            "As in Kafka, the abort of its hanging transaction ends the verification of the next one"),
    MINIMUM_ISR_BEFORE_IMAGE(
            "CommittedOnAllInSync",
            "The ELR, while the leader has a lower minimum ISR than any published image",
            "The same change clears the ELR, and the check is repeated once an image shows it"),
    DELETED_RECORD_WITHOUT_EPOCH(
            "CommittedEpochsAgree",
            "A deleted record without a leader epoch, in a replica that has lost or never stored its log start offset",
            "As in Kafka, a lost checkpoint lowers the log start offset, but does not restore the epochs"),
    EPOCH_FILE_DELETED(
            "CommittedEpochsAgree",
            "The epochs of remote records, on a broker whose epoch files were deleted",
            "Only local batches can restore them at startup"),
    LEADER_HAS_WRONG_EPOCH(
            "NoTruncationSeen, HighWatermarkMonotone, NoNeedlessTruncation",
            "A damaged leader-epoch-checkpoint gives a later epoch to a record of a consumer, or of a replica outside the ISR that has seen an unclean election or cuts no undeleted record below its high watermark",
            "No checksum covers that file. Only followers compare batches with the leader, only committed ones, and not after an unclean election"),

    SCRUB_FINDS_WRONG_EPOCH(
            "ProgressWhenHealed, LogsMatch",
            "One replica does not serve the records to which its damaged leader-epoch-checkpoint gives a later epoch",
            "Its batches may be the wrong ones, so it gives up its leadership and asks to be replaced, as runbook-disks.md says"),

    INTERRUPTED_REMOTE_START(
            "CommittedEpochsAgree",
            "A replica outside the ISR and ELR has no epoch for its remote records, and no local record",
            "It crashed while it started from remote storage, and will start again"),

    FILE_CUT_AFTER_SEND(
            "CommittedRecordsReadable",
            "A batch with a wrong CRC from a broker whose process has ended since the read began; the consumer fetches it again",
            "The kernel still sends the pages of a killed process, and cutting their file zeroes them. A client detects that"),

    MARKER_TRUNCATED_DURING_READ(
            "AbortedRecordsUnread",
            "Records of an open transaction, from a replica that has restarted or truncated since",
            "It may have had the marker when it responded"),

    READ_FROM_LOST_COPY(
            "CommittedRecordsReadable",
            "OFFSET_OUT_OF_RANGE from a broker whose replica was replaced or cut during the read",
            "The offset is beyond that replica's log until it has caught up"),

    FORKED_TIERED_LOG(
            "CommittedRecordsReadable, TimeSearchesCorrect, RebuiltEpochsMatch, RebuiltProducersMatch",
            "A tiered partition after a permitted loss, until the cluster has healed",
            "Its replicas may be on different branches. The last branch and the deleted objects are checked afterward"),

    CATALOG_LOST(
            "CommittedRecordsReadable, NoOrphanedObjects",
            "Segments that __remote_log_metadata does not list after a permitted loss",
            "Their objects must stay in the bucket, and readers wait until the operator gives the records up"),

    LOG_START_OUTLIVES_SEGMENT(
            "NoOrphanedObjects",
            "An object with a log start offset that arrived after its segment's manifest was deleted",
            "Its writer removes it unless a request fails or the process exits. It has 12 bytes, and is never read"),

    TOPIC_DELETION_IN_SNAPSHOT(
            "NoOrphanedObjects",
            "The segments of a deleted topic, in a run with metadata snapshots",
            "A snapshot does not record the deletion, so brokers keep them as orphans, as tiered-storage.md states"),
    COPY_STARTED_DURING_GROWTH(
            "NoOrphanedObjects",
            "The first record of a copy without objects, after __remote_log_metadata was given more partitions",
            "It may have been committed only after the leader had searched the old partition, and nothing was uploaded"),
    LARGEST_TIMESTAMP_OUTSIDE_LOG(
            "TimeSearchesCorrect",
            "A search for the largest timestamp that returns no offset of the log",
            "As in Kafka, the record may be a deleted one in a local segment, or be uncommitted"),

    TRANSACTION_START_EXPIRED(
            "RebuiltProducersMatch",
            "The first offset of an open transaction whose first record is deleted",
            "A replica that started later never saw that record"),

    FUTURE_TIMESTAMP_UNLISTED(
            "LogStartJustified",
            "retention.ms passes a timestamp in the future after a permitted loss in __remote_log_metadata",
            "A gap expires with the copy that follows it"),

    // The balancer

    ELECTION_COMPLETES_MOVE(
            "MovesKeepCopies",
            "a move that completes when its only target is elected",
            "The operator or the topic's settings have chosen the unclean election"),

    FETCH_ABOVE_HIGH_WATERMARK(
            "MovesArePaced",
            "The receiver's limit, for a replica that has reached its leader's high watermark",
            "A Kafka leader would add it to the ISR. The sender's limit still applies"),

    WHOLE_RACK_VACATED(
            "MovesKeepRacks",
            "A replica leaves a rack whose brokers are all drained or dead",
            "The rack has no broker that could take it"),

    MOVE_MAY_BE_STUCK(
            "OperatorWins, MovesArePaced",
            "A rebuild changes or ignores a reassignment that has run for 35 seconds",
            "The checks do not know which sizes have reached the controller"),

    MOVES_OF_FENCED_BROKER(
            "MovesArePaced",
            "The moves of a fenced broker, and for a rebuild those that only wait for one",
            "They copy nothing"),

    SIZES_NOT_REPORTED(
            "MovesFitDisks, OperatorWins",
            "Neither the load reports nor the metadata reveal the true sizes on a target",
            "The planner can act only on its input"),
    DISK_FILLED_IN_TRUNCATION(
            "ProgressWhenHealed",
            "The operator restarts a broker whose disk filled up partway through a truncation",
            "Only recovery can complete it, as runbook-disks.md says"),
    RECENT_FIGURES(
            "MovesFitDisks",
            "A move that fitted at some time in the last 15 seconds",
            "Brokers measure every 5 seconds, and report in their heartbeats"),
    LEADER_MEASURED_WHILE_COPYING(
            "MovesFitDisks",
            "The size of a partition whose leader has joined the ISR in the last 15 seconds",
            "The only figure may be that of its unfinished copy. The balancer corrects the move with the next report"),
    FIGURES_OF_STALLED_DISK(
            "MovesFitDisks, OffMeansOff, OperatorWins",
            "A move that suits the figures or settings from before a recent stall of a log directory",
            "A stalled directory keeps its last figures, and delays a move that has begun"),
    MOVE_ABANDONED(
            "MovesKeepRacks",
            "A reassignment returns to its original replicas",
            "The partition never had the racks of its target"),
    MOVE_WAS_CANCELED(
            "HealedOrExplained",
            "An explained breach in a partition whose reassignment the operator has canceled",
            "The balancer leaves it alone for 10 minutes"),
    TARGET_NOT_READY(
            "HealedOrExplained",
            "An explained breach whose only targets count as slow, or have four moves that wait for fenced brokers",
            "Such brokers receive no replicas"),
    SLOW_LEADER_OF_NEW_PARTITION(
            "SlowBrokerLeadsNothing",
            "A partition of the last 12 seconds for which too few other brokers were usable",
            "The slow broker may lead it until the next scan"),
    UNFENCED_WHILE_DISABLED(
            "OneEarlyFence",
            "A false alarm that ended while early fences were disabled",
            "The controller keeps no history then"),
    FENCES_SEEM_OLD(
            "OneEarlyFence",
            "The fences of earlier controllers, if the voters' clocks have differed by an hour",
            "A standby controller ignores records whose timestamps are that old"),
    FALSE_ALARMS_IN_SNAPSHOT(
            "OneEarlyFence",
            "The false alarms of earlier controllers, in a run with metadata snapshots",
            "A snapshot has no history"),

    // Mirrors
    MIRROR_LOST_RECORDS(
            "MirrorMatchesSource, NoSilentGap, OneWriter, ProducerIdsApart, OffsetsBehindData, PlannedStopLosesNothing, StopNamesEveryDifference, StopEndsTransactions, MirrorBecomesStable, MirrorHaltsOnlyWithCause",
            "a mirror or its group offsets, once the target has lost committed records as permitted",
            "The source may no longer have them, and nothing is copied after the stop"),
    SOURCE_LOST_RECORDS(
            "OffsetsBehindData, PlannedStopLosesNothing, StopNamesEveryDifference",
            "group offsets that depend on a topic whose source has lost records",
            "They may be ahead of the data in the source too"),
    MIRROR_STOPPED_NOW(
            "OffsetsBehindData",
            "the output in a mirror that the operator has stopped with --now, while others are still copied",
            "That gives up its missing records, as mirroring.md states"),
    COMPARED_BATCH_GONE(
            "NoSilentGap",
            "a source that has no batch where the last copied one was, after an unclean election, or after it was recreated without a topic ID and has reached its earlier leader epochs; such a topic also if nothing is copied yet",
            "A copier that has missed the change has nothing to compare, which the manual states"),
    MIRRORED_MARKER_DAMAGED(
            "MirrorBecomesStable",
            "a leader that has a damaged transaction marker after its last stable offset",
            "A recovery that skips the marker cannot know the outcome, so consumers wait for the repair, as damage.md states"),

    // The schema registry
    SCHEMAS_LOST(
            "OneSchemaPerId, SerialHistory, ReadYourWrites, CompactionIsInvisible, ReferencesResolve",
            "the registry, once its topic has lost committed records as permitted",
            "No broker can know the schemas and IDs that were lost"),
    SCHEMA_LEADER_DEPOSED(
            "ReadYourWrites",
            "the responses of a broker whose metadata lacks the leader that has committed the latest batch",
            "Like a consumer, it reads from the old leader until the new metadata arrives or it misses its controller"),

    // Progress and latency

    VOTER_LOST_BEFORE_UPGRADE(
            "ProgressWhenHealed",
            "the feature levels, if a voter was lost before it registered with the new release",
            "Every voter must support a level before it is finalized"),
    AWAITS_VERIFICATION(
            "RequestMemoryReleased",
            "a transactional produce request while a replica of __transaction_state is slow",
            "Its append waits for a coordinator. The frame must be released after recovery"),
    COLD_REPLICA_FETCH(
            "HealthyRequestsServed, HealthyReplicasStay",
            "records that leave the page cache of a slow directory before a follower has fetched them",
            "A follower's partitions share one response, and once it is partly sent it must wait for all its records"),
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

    /// Returns its argument. The call marks the condition as this exemption, which a [SeedSweep]
    /// counts.
    public boolean appliesIf(boolean isInExcusedState) {
        if (isInExcusedState) {
            ExemptionCounts.onApplied(this);
        }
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
