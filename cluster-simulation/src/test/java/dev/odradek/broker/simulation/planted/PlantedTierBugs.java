package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.Tier.SEARCH;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.partition.RemoteReader;
import dev.odradek.broker.simulation.invariant.DeletedPrefix;
import dev.odradek.broker.simulation.invariant.ReplicationLedger;
import dev.odradek.broker.simulation.invariant.TransactionHistory;
import dev.odradek.broker.simulation.workload.slow.LatencyProbe;
import dev.odradek.broker.simulation.workload.tier.CatchUpRead;
import dev.odradek.broker.simulation.workload.tier.HealedTier;
import dev.odradek.broker.simulation.workload.tier.ObservedPartition;
import dev.odradek.broker.simulation.workload.tier.ReplicaStateCheck;
import dev.odradek.broker.simulation.workload.tier.TierWorkload;
import dev.odradek.broker.simulation.workload.tier.TimeSearch;
import dev.odradek.sim.planted.CodeEdit;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs in tiered storage, for [TierWorkload].
final class PlantedTierBugs {
    // The rows of sim/faults.md.
    private static final int LOSS = 50;
    private static final int STATE = 51;
    private static final int READS = 52;
    private static final int STALLS = 53;
    private static final int ORPHANS = 54;

    private static final String REPLACEMENTS = "broker.simulation.planted.PlantedTier#";

    static final List<PlantedBug> IN_SHORT_RUNS =
            List.of(
                    bug(LOSS, "FOLLOWER_DELETES_UNCOPIED_RECORDS")
                            .describedAs(
                                    "a follower applies local retention to records that the leader has not copied")
                            .plantedBy(
                                    replaceCall(
                                            "broker.tier.copy.Follower",
                                            "update",
                                            "tieredUpTo",
                                            REPLACEMENTS + "allTiered"))
                            .foundBy(ObservedPartition.COMMITTED_READABLE, LONG),
                    bug(LOSS, "BYTES_IN_BOTH_TIERS_COUNTED_TWICE")
                            .describedAs(
                                    "KAFKA-20732: retention.bytes counts records that are both local and remote twice")
                            .plantedBy(
                                    replaceCall(
                                            "broker.tier.copy.Expirer",
                                            "retainedFrom",
                                            "bytesAfter",
                                            REPLACEMENTS + "allLocalBytes"))
                            .foundBy(DeletedPrefix.LOG_START_JUSTIFIED, LONG),
                    bug(LOSS, "LOCAL_RETENTION_MOVES_THE_LOG_START")
                            .describedAs(
                                    "the deletion of a local segment advances the log start offset")
                            .plantedBy(
                                    dropCall("log.LogState", "dropRemoteUnlessTiered", "isTiered"))
                            .foundBy(DeletedPrefix.LOG_START_JUSTIFIED, BUILD),
                    bug(STATE, "REBUILT_WITHOUT_PRODUCERS")
                            .describedAs(
                                    "a follower that starts from the remote tier ignores the producer snapshot")
                            .plantedBy(dropCall("log.LogTrimmer", "restartFrom", "resume"))
                            .foundBy(ReplicaStateCheck.PRODUCERS_MATCH, LONG),
                    bug(STALLS, "FOLLOWERS_KEEP_COPIED_RECORDS")
                            .describedAs(
                                    "followers never learn that they may delete local segments")
                            .plantedBy(
                                    dropCall("broker.tier.copy.Follower", "update", "tieredUpTo"))
                            .foundBy(HealedTier.CATCHES_UP, LONG));

    static final List<PlantedBug> IN_LONG_RUNS =
            List.of(
                    bug(LOSS, "FAILED_UPLOAD_FINISHED")
                            .describedAs(
                                    "a copy is recorded as finished although its upload failed")
                            .plantedBy(
                                    replaceCall(
                                            "broker.tier.copy.SegmentCopy",
                                            "upload",
                                            "copy",
                                            REPLACEMENTS + "copyIgnoringFailure"))
                            .foundBy(ObservedPartition.COMMITTED_READABLE, 1, BUILD),
                    bug(LOSS, "UPLOAD_NOT_READ_BACK")
                            .describedAs("a copy counts although the store has kept other bytes")
                            .plantedBy(
                                    dropCall("broker.tier.bucket.VerifiedUploads", "put", "verify"))
                            .foundBy(ObservedPartition.COMMITTED_READABLE, 5, LONG),
                    bug(LOSS, "DAMAGED_SEGMENT_UPLOADED")
                            .describedAs("a leader uploads a segment with a flipped bit")
                            .plantedBy(dropCall("broker.tier.copy.SegmentCopy", "upload", "verify"))
                            .foundBy(ObservedPartition.COMMITTED_READABLE, 36, LONG),
                    bug(LOSS, "FORGOTTEN_TOPIC_DELETED")
                            .describedAs(
                                    "a topic that the metadata lacks is taken for a deleted one")
                            .plantedBy(
                                    replaceCall(
                                            "broker.tier.copy.Sweep",
                                            "isDeleted",
                                            "contains",
                                            REPLACEMENTS + "containsAnything"))
                            .foundBy(HealedTier.DELETIONS_DECIDED, 5, LONG),
                    bug(LOSS, "FORGOTTEN_TIERING_DISABLED")
                            .describedAs(
                                    "a config from before tiering was enabled gives up the remote records")
                            .plantedBy(
                                    dropCall(
                                            "broker.replica.local.ReplicaApplier",
                                            "keepTieredIfOutdated",
                                            "hasForgottenTiering"))
                            .foundBy(DeletedPrefix.LOG_START_JUSTIFIED, 7, LONG),
                    bug(LOSS, "LOST_CHECKPOINTS_MOVE_THE_LOG_START")
                            .describedAs(
                                    "a log without checkpoints starts at its first local segment")
                            .plantedBy(
                                    replaceCall(
                                            "log.recover.RecoveredEpochs",
                                            "readCheckpoint",
                                            "readIfPresent",
                                            "log.checkpoint.EpochCheckpoint#read"))
                            .foundBy(DeletedPrefix.LOG_START_JUSTIFIED, 36, LONG),
                    bug(LOSS, "UNLISTED_RECORDS_TAKEN_FOR_EXPIRED")
                            .describedAs(
                                    "a leader raises the log start offset to the first listed segment")
                            .plantedBy(
                                    replaceCall(
                                            "log.remote.TierCoverage",
                                            "recordedStartOffset",
                                            "deletedUntil",
                                            REPLACEMENTS + "allDeleted"))
                            .foundBy(DeletedPrefix.LOG_START_JUSTIFIED, 82, SEARCH),
                    bug(LOSS, "CATALOG_EXPIRES")
                            .describedAs("retention applies to the remote log metadata")
                            .plantedBy(
                                    dropCall("broker.metadata.LiveConfig", "overrides", "putAll"))
                            .foundBy(DeletedPrefix.LOG_START_JUSTIFIED, 2, LONG),
                    bug(LOSS, "CATALOG_RECORDS_DELETED")
                            .describedAs("DeleteRecords applies to the remote log metadata")
                            .plantedBy(
                                    dropCall(
                                            "broker.request.log.DeleteRecordsHandler",
                                            "prepare",
                                            "equals"))
                            .foundBy(DeletedPrefix.LOG_START_JUSTIFIED, 12, LONG),
                    bug(LOSS, "CATALOG_TOPIC_DELETED")
                            .describedAs(
                                    "the remote log metadata can be deleted while topics are tiered")
                            .plantedBy(
                                    dropCall(
                                            "controller.topic.InternalTopicChecks",
                                            "unlessTiering",
                                            "parseBoolean"))
                            .foundBy(HealedTier.NO_ORPHANS, 9, LONG),
                    bug(LOSS, "CATALOG_PARTITIONS_ADDED")
                            .describedAs(
                                    "brokers miss the records of a catalog that was given more partitions")
                            .plantedBy(
                                    replaceCall(
                                            "controller.topic.InternalTopicChecks",
                                            "addPartitions",
                                            "unlessTiering",
                                            REPLACEMENTS + "permit"),
                                    dropCall(
                                            "broker.tier.topic.ShardRouter", "onProgress", "merge"))
                            .foundBy(HealedTier.NO_ORPHANS, 2, LONG),
                    bug(STATE, "REBUILT_WITH_ONE_EPOCH")
                            .describedAs(
                                    "a follower that starts from the remote tier keeps only the latest leader epoch")
                            .plantedBy(
                                    replaceCall(
                                            "log.LogTiering",
                                            "restartFrom",
                                            "truncateFromStart",
                                            REPLACEMENTS + "latestEpochOnly"))
                            .foundBy(ReplicaStateCheck.EPOCHS_MATCH, 8, LONG),
                    bug(STATE, "LOST_EPOCHS_NOT_RECOVERED")
                            .describedAs(
                                    "a replica without its epoch checkpoint hides its remote records")
                            .plantedBy(
                                    dropCall(
                                            "broker.tier.copy.EpochRecovery",
                                            "recover",
                                            "extendEpochs"))
                            .foundBy(ObservedPartition.COMMITTED_READABLE, 14, LONG),
                    bug(READS, "LOCAL_ABORT_MARKERS_IGNORED")
                            .describedAs(
                                    "Redpanda #7819: remote records are exposed if the marker that aborts them is local")
                            .plantedBy(
                                    dropCall("broker.tier.read.StreamingReader", "aborted", "add"))
                            .foundBy(TransactionHistory.ABORTED_UNREAD, 40, LONG),
                    bug(READS, "SEARCH_SKIPS_THE_REMOTE_TIER")
                            .describedAs(
                                    "KAFKA-17552: a search by timestamp considers only local records")
                            .plantedBy(
                                    dropCall(
                                            "broker.tier.lookup.TimestampSearch",
                                            "firstCandidate",
                                            "candidateFrom"))
                            .foundBy(TimeSearch.SEARCHES_CORRECT, 8, LONG),
                    bug(READS, "REMOTE_READS_IGNORE_THE_FETCH_LIMIT")
                            .describedAs(
                                    "KAFKA-19462: remote records do not count toward fetch.max.bytes")
                            .plantedBy(
                                    new CodeEdit(
                                            CodeEdit.Kind.CALL,
                                            "broker.fetch.PartitionReader",
                                            "readAt",
                                            "read",
                                            RemoteReader.class.getName(),
                                            REPLACEMENTS + "readWithoutLimit"))
                            .foundBy(CatchUpRead.FETCH_LIMIT_KEPT, 3, LONG),
                    bug(READS, "FAILED_DOWNLOAD_LEAKS")
                            .describedAs("a download that fails keeps its buffers")
                            .plantedBy(
                                    dropCall(
                                            "broker.tier.read.StreamTasks",
                                            "runDownload",
                                            "release"))
                            .foundBy(TierWorkload.BUFFERS_RELEASED, 17, LONG),
                    bug(READS, "CONSUMER_SKIPS_A_GAP")
                            .describedAs(
                                    "a fetch continues after records that the catalog does not list")
                            .plantedBy(
                                    dropCall("broker.tier.read.RemoteLog", "find", "startOffset"))
                            .foundBy(ObservedPartition.COMMITTED_READABLE, 82, SEARCH),
                    bug(READS, "SEARCH_SKIPS_A_GAP")
                            .describedAs(
                                    "a search by time passes records that the catalog does not list")
                            .plantedBy(
                                    dropCall(
                                            "broker.tier.lookup.TimestampSearch",
                                            "hasGapBefore",
                                            "firstGap"))
                            .foundBy(TimeSearch.SEARCHES_CORRECT, 223, SEARCH),
                    bug(STALLS, "STOP_WAITS_FOR_THE_STORE")
                            .describedAs(
                                    "Redpanda #8331: a broker does not stop while a remote read hangs")
                            .plantedBy(
                                    replaceCall(
                                            "broker.tier.read.ReaderPool",
                                            "close",
                                            "close",
                                            REPLACEMENTS + "closeWithoutLimit"))
                            .foundBy(TierWorkload.STOPS_PROMPTLY, 27, LONG),
                    bug(STALLS, "FAILED_COPY_ENDS_TIERING")
                            .describedAs("a leader stops copying after its first failed upload")
                            .plantedBy(dropCall("broker.tier.copy.Copier", "onEnd", "schedule"))
                            .foundBy(HealedTier.CATCHES_UP, 12, LONG),
                    bug(STALLS, "FUTURE_TIMESTAMP_FILLS_THE_DISK")
                            .describedAs(
                                    "KAFKA-20609: a timestamp in the future keeps all later segments on disk")
                            .plantedBy(dropCall("log.TieredRetention", "localCandidates", "set"))
                            .foundBy(HealedTier.CATCHES_UP, 44, LONG),
                    bug(ORPHANS, "FAILED_DELETION_NOT_RETRIED")
                            .describedAs(
                                    "KAFKA-17428: a segment stays in the store after its deletion has failed once")
                            .plantedBy(dropCall("broker.tier.copy.Deletions", "retry", "add"))
                            .foundBy(HealedTier.NO_ORPHANS, 1, LONG),
                    bug(ORPHANS, "LATE_UPLOAD_OUTLIVES_ITS_DELETION")
                            .describedAs(
                                    "a failed copy is forgotten before its last request has taken effect")
                            .plantedBy(dropCall("broker.tier.copy.Deletions", "finish", "settleMs"))
                            .foundBy(HealedTier.NO_ORPHANS, 33, LONG),
                    bug(ORPHANS, "DELETED_TOPICS_NOT_SWEPT")
                            .describedAs(
                                    "segments remain if their topic is deleted while its replicas are down")
                            .plantedBy(
                                    dropCall("broker.tier.copy.Sweep", "examine", "afterCatchUp"))
                            .foundBy(HealedTier.NO_ORPHANS, 46, LONG));

    static final List<PlantedBug> AFTER_UNCLEAN_ELECTIONS =
            List.of(
                    bug(LOSS, "ORPHANS_DELETED_AT_ONCE")
                            .describedAs(
                                    "a leader deletes the remote segments whose records its log has lost")
                            .plantedBy(
                                    dropCall(
                                            "broker.tier.copy.Expirer",
                                            "expiredOrphans",
                                            "expiryMs"))
                            .foundBy(HealedTier.DELETIONS_DECIDED, 3113, LONG));

    static final List<PlantedBug> AFTER_POWER_CUTS =
            List.of(
                    bug(LOSS, "REMOTE_METADATA_NOT_FLUSHED")
                            .describedAs(
                                    "a power failure loses records of the catalog that brokers have acted on")
                            .plantedBy(
                                    replaceCall(
                                            "broker.metadata.LiveConfig",
                                            "overrides",
                                            "put",
                                            REPLACEMENTS + "putExceptFlush"))
                            .foundBy(ReplicationLedger.LEADER_COMPLETENESS, 882, SEARCH));

    static final List<PlantedBug> IN_CALM_CLUSTERS =
            List.of(
                    bug(STALLS, "LOCAL_RECORDS_WAIT_FOR_REMOTE_ONES")
                            .describedAs(
                                    "a fetch with local records waits for the download of another partition")
                            .plantedBy(
                                    dropCall(
                                            "broker.fetch.FetchInProgress",
                                            "canCompleteRemote",
                                            "canComplete"))
                            .foundBy(LatencyProbe.HEALTHY_REQUESTS_SERVED, 152, LONG));

    private PlantedTierBugs() {}
}
