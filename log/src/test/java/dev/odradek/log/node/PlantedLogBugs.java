package dev.odradek.log.node;

import static dev.odradek.log.node.LogInvariant.ABORTED_TRANSACTIONS_MATCH;
import static dev.odradek.log.node.LogInvariant.COMPACTION_CORRECT;
import static dev.odradek.log.node.LogInvariant.CONTENT_MATCHES;
import static dev.odradek.log.node.LogInvariant.EPOCHS_MATCH;
import static dev.odradek.log.node.LogInvariant.FLUSHED_LOG_KEPT;
import static dev.odradek.log.node.LogInvariant.FLUSHED_RECORDS_KEPT;
import static dev.odradek.log.node.LogInvariant.HIGH_WATERMARK_KEPT;
import static dev.odradek.log.node.LogInvariant.LOOKUPS_MATCH;
import static dev.odradek.log.node.LogInvariant.PRODUCERS_MATCH;
import static dev.odradek.log.node.LogInvariant.RECOVERED_RECORDS_MATCH;
import static dev.odradek.log.node.LogInvariant.RECOVERY_REPEATABLE;
import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropStore;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs in the durability and recovery of logs.
final class PlantedLogBugs {
    /// For [LogSchedule].
    static final List<PlantedBug> IN_CRASHES =
            List.of(
                    bug(17, "SEGMENT_NAME_NOT_SYNCED")
                            .describedAs(
                                    "KAFKA-3968: a flush does not sync the name of a new segment")
                            .plantedBy(dropCall("log.LogFlush", "forceFiles", "syncDirectory"))
                            .foundBy(FLUSHED_RECORDS_KEPT, 117, LONG),
                    bug(17, "COMPACTED_SEGMENT_NOT_SYNCED")
                            .describedAs(
                                    "like KAFKA-3968: a power loss leaves a gap that passes for compaction")
                            .plantedBy(
                                    dropCall(
                                            "log.LogFlush", "beforeRoll", "secureCompactedSegment"))
                            .foundBy(RECOVERED_RECORDS_MATCH, 6, BUILD),
                    bug(17, "COMPACTED_SEGMENT_NAME_NOT_SYNCED")
                            .describedAs(
                                    "like KAFKA-3968: a power loss drops a segment, which passes for compaction")
                            .plantedBy(
                                    dropCall(
                                            "log.LogFlush",
                                            "secureCompactedSegment",
                                            "secureActiveName"))
                            .foundBy(RECOVERED_RECORDS_MATCH, 613, BUILD),
                    bug(17, "ROLL_NOT_MARKED")
                            .describedAs(
                                    "like KAFKA-3968: a power loss leaves a gap in a log that is not compacted")
                            .plantedBy(dropCall("log.RollMarker", "beforeRoll", "replace"))
                            .foundBy(RECOVERED_RECORDS_MATCH, 23, BUILD),
                    bug(17, "PARTITION_NAME_NOT_SYNCED")
                            .describedAs(
                                    "KAFKA-3968: a flush does not sync the name of a new log's directory")
                            .plantedBy(
                                    dropCall("log.LogFlush", "forceFiles", "syncParentDirectory"))
                            .foundBy(FLUSHED_LOG_KEPT, 91, LONG),
                    bug(17, "TOPIC_ID_NOT_FLUSHED")
                            .describedAs(
                                    "like KAFKA-3968: records are durable before their topic ID")
                            .plantedBy(
                                    dropCall(
                                            "log.LogFlush",
                                            "forceFiles",
                                            "force",
                                            "dev.odradek.log.checkpoint.PartitionMetadata"))
                            .foundBy(FLUSHED_LOG_KEPT, 10, BUILD),
                    bug(17, "RECOVERED_RECORDS_NOT_FLUSHED")
                            .describedAs(
                                    "KAFKA-10101: recovered records are served before they are durable")
                            .plantedBy(
                                    dropCall("log.recover.LogRecovery", "makeDurable", "forceFrom"))
                            .foundBy(FLUSHED_RECORDS_KEPT, 352, LONG),
                    bug(35, "OBSOLETE_RECORDS_KEPT")
                            .describedAs(
                                    "the cleaner advances its checkpoint but keeps superseded records")
                            .plantedBy(dropCall("log.compact.BatchFilter", "isRetained", "get"))
                            .foundBy(COMPACTION_CORRECT, 97, BUILD),
                    bug(11, "START_NOT_MOVED")
                            .describedAs(
                                    "KAFKA-9491: a full truncation leaves the log's start where it was")
                            .plantedBy(
                                    dropStore("log.LogTrimmer", "begin", "startOffset"),
                                    dropCall(
                                            "log.LogState", "truncating", "dropRemoteUnlessTiered"))
                            .foundBy(CONTENT_MATCHES, 3, BUILD),
                    bug(17, "INDEX_NOT_FLUSHED")
                            .describedAs("KAFKA-20979: indexes are not flushed with their segment")
                            .plantedBy(
                                    dropCall("log.segment.SegmentIndexes", "force", "force"),
                                    dropCall(
                                            "log.segment.SegmentIndexes",
                                            "forceWritten",
                                            "forceWritten"))
                            .foundBy(LOOKUPS_MATCH, 14, BUILD),
                    bug(17, "CHECKPOINT_AHEAD_OF_THE_INDEXES")
                            .describedAs(
                                    "KAFKA-20979 at a roll: the recovery point passes indexes that are not flushed yet")
                            .plantedBy(
                                    replaceCall(
                                            "log.LogFlush",
                                            "complete",
                                            "heldBack",
                                            "log.node.PlantedCode#notHeldBack"))
                            .foundBy(LOOKUPS_MATCH, 918, LONG),
                    bug(16, "EPOCHS_OF_ROLLED_SEGMENTS_LOST")
                            .describedAs(
                                    "like KAFKA-16541: a process crash loses the unflushed epochs of rolled segments")
                            .plantedBy(
                                    dropCall(
                                            "log.recover.RecoveredEpochs",
                                            "finish",
                                            "correctIfOutdated"),
                                    dropCall(
                                            "log.recover.LogRecovery",
                                            "openTrusted",
                                            "readUnflushed"))
                            .foundBy(EPOCHS_MATCH, 41, BUILD),
                    bug(13, "HIGH_WATERMARK_NOT_FLUSHED")
                            .describedAs(
                                    "KAFKA-1647: the checkpointed high watermark does not survive a hard stop")
                            .plantedBy(
                                    replaceCall(
                                            "log.checkpoint.OffsetCheckpoint",
                                            "write",
                                            "write",
                                            "log.node.PlantedCode#writeHighWatermarksWithoutFlush"))
                            .foundBy(HIGH_WATERMARK_KEPT, 3, BUILD),
                    bug(18, "CLEAN_MARK_COMES_BACK")
                            .describedAs(
                                    "KAFKA-10471: the clean shutdown marker reappears after a crash")
                            .plantedBy(
                                    dropCall(
                                            "log.checkpoint.CleanShutdownMarker",
                                            "delete",
                                            "syncDirectory"))
                            .foundBy(LOOKUPS_MATCH, 3308, BUILD),
                    bug(18, "TRUNCATION_KEEPS_THE_RECOVERY_POINT")
                            .describedAs(
                                    "Redpanda #9711: recovery skips a segment that was truncated and rewritten")
                            .plantedBy(
                                    dropCall(
                                            "log.LogTrimmer",
                                            "truncateTo",
                                            "truncateTo",
                                            "dev.odradek.log.LogFlush"),
                                    dropCall("log.LogFlush", "checkOrder", "check"),
                                    dropCall("log.node.LogDirectory", "truncated", "lower"))
                            .foundBy(FLUSHED_RECORDS_KEPT, 46, BUILD),
                    bug(19, "FLUSH_FAILURE_FORGOTTEN")
                            .describedAs(
                                    "KAFKA-10778: the log accepts appends after a failed flush")
                            .plantedBy(
                                    dropCall("log.LogFlush", "force", "onSyncError"),
                                    dropCall("log.LogFlush", "flushRolledSoon", "failed"))
                            .foundBy(LOOKUPS_MATCH, 9729, LONG),
                    bug(25, "EPOCHS_OF_LOST_RECORDS")
                            .describedAs(
                                    "Redpanda #15112: recovery keeps the epochs of lost records")
                            .plantedBy(
                                    replaceCall(
                                            "log.recover.ScannedEpochs",
                                            "onBatch",
                                            "confirm",
                                            "log.node.PlantedCode#onlyLaterEpochs"))
                            .foundBy(EPOCHS_MATCH, 374, BUILD),
                    bug(17, "PRODUCERS_ONLY_FROM_THE_MANIFEST")
                            .describedAs(
                                    "like KAFKA-9892: a clean startup without a manifest forgets the producers")
                            .plantedBy(
                                    dropCall(
                                            "log.recover.LogRecovery",
                                            "finishProducers",
                                            "rebuildProducersTo"))
                            .foundBy(RECOVERY_REPEATABLE, 3, BUILD),
                    bug(30, "PRODUCERS_NOT_REPLAYED")
                            .describedAs(
                                    "like KAFKA-7298: recovery forgets the producers of the batches after its snapshot")
                            .plantedBy(
                                    dropCall(
                                            "log.recover.LogRecovery",
                                            "rebuildProducersTo",
                                            "replayTo"))
                            .foundBy(PRODUCERS_MATCH, 49, BUILD),
                    bug(30, "RECOVERY_DELETES_ALL_SNAPSHOTS")
                            .describedAs(
                                    "like KAFKA-7190: a second recovery forgets the producers whose records were deleted")
                            .plantedBy(
                                    replaceCall(
                                            "log.recover.LogRecovery",
                                            "finishProducers",
                                            "deleteSnapshotsAfter",
                                            "log.node.PlantedCode#deleteAllSnapshots"))
                            .foundBy(RECOVERY_REPEATABLE, 513, BUILD),
                    bug(3, "TRUNCATION_NOT_FLUSHED")
                            .describedAs("KAFKA-7164: truncated records reappear after newer ones")
                            .plantedBy(dropCall("log.LogTrimmer", "truncateTo", "forceTruncation"))
                            .foundBy(RECOVERED_RECORDS_MATCH, 2, BUILD),
                    bug(25, "TRANSACTION_INDEX_NOT_TRUNCATED")
                            .describedAs(
                                    "Redpanda #29849: an index keeps what was truncated from the log")
                            .plantedBy(
                                    dropCall(
                                            "log.segment.SegmentIndexes",
                                            "truncateTo",
                                            "truncateTo",
                                            "dev.odradek.log.index.TransactionIndex"))
                            .foundBy(ABORTED_TRANSACTIONS_MATCH, 131, LONG),
                    bug(30, "SNAPSHOT_OF_LOST_RECORDS")
                            .describedAs(
                                    "KAFKA-7298: producers are restored from a snapshot of lost records")
                            .plantedBy(
                                    dropCall(
                                            "log.producer.ProducerStates",
                                            "restartAt",
                                            "deleteUpTo"))
                            .foundBy(PRODUCERS_MATCH, 1366, LONG),
                    bug(17, "SNAPSHOT_NOT_FLUSHED")
                            .describedAs(
                                    "KAFKA-9892: a power cut loses the producer snapshot of a clean shutdown")
                            .plantedBy(
                                    dropCall("log.LogMaintenance", "close", "syncDirectory"),
                                    dropCall(
                                            "log.recover.LogRecovery",
                                            "finishProducers",
                                            "hadSnapshots"))
                            .foundBy(PRODUCERS_MATCH, 62, LONG),
                    bug(16, "CHECKPOINTS_OF_A_DROPPED_LOG")
                            .describedAs(
                                    "KAFKA-16424: a new log inherits the checkpoints of a deleted one")
                            .plantedBy(
                                    dropCall(
                                            "log.node.LogCheckpoints",
                                            "removeStaleEntries",
                                            "writeRecoveryPoints"),
                                    dropCall(
                                            "log.node.LogCheckpoints",
                                            "removeStaleEntries",
                                            "writeHighWatermarks"))
                            .foundBy(HIGH_WATERMARK_KEPT, 27, BUILD));

    /// For [LogSchedule#crashingInCleaner].
    static final List<PlantedBug> IN_CLEANER =
            List.of(
                    bug(35, "CLEANED_FOR_WHAT_IS_NOT_DURABLE")
                            .describedAs(
                                    "KAFKA-5490: the cleaner drops a batch before its successor is durable")
                            .plantedBy(dropCall("log.compact.Cleaning", "endScan", "makeDurable"))
                            .foundBy(PRODUCERS_MATCH, 1862, LONG),
                    bug(17, "SWAP_NOT_SYNCED")
                            .describedAs(
                                    "KAFKA-3968 in the cleaner: the renames of a swap are not synced")
                            .plantedBy(dropCall("log.SegmentSwap", "swap", "syncDirectory"))
                            .foundBy(RECOVERED_RECORDS_MATCH, 1196, LONG),
                    bug(17, "CLEANED_SEGMENT_NOT_FLUSHED")
                            .describedAs(
                                    "KAFKA-10101 in the cleaner: a segment is swapped in before it is durable")
                            .plantedBy(dropCall("log.compact.GroupRewrite", "finish", "force"))
                            .foundBy(LOOKUPS_MATCH, 118, LONG));

    /// For [CheckpointSchedule].
    static final List<PlantedBug> IN_CHECKPOINTS =
            List.of(
                    bug(16, "JOURNAL_NOT_FLUSHED")
                            .describedAs("a power cut undoes an acknowledged DeleteRecords")
                            .plantedBy(
                                    dropCall("log.checkpoint.CheckpointJournal", "append", "force"))
                            .foundBy(LogInvariant.LOG_START_KEPT, 1, BUILD),
                    bug(16, "JOURNAL_OUTLIVES_ITS_CHECKPOINT")
                            .describedAs(
                                    "an old start offset deletes the records that Kafka has written since")
                            .plantedBy(dropCall("log.checkpoint.LogStartCopy", "crc", "update"))
                            .foundBy(FLUSHED_RECORDS_KEPT, 4, BUILD));

    /// For [WriteBackSchedule].
    static final List<PlantedBug> IN_WRITE_BACK =
            List.of(
                    bug(19, "FILE_SYSTEM_TAKEN_AT_ITS_WORD")
                            .describedAs(
                                    "PostgreSQL's fsync of 2018: an error that another process consumed is missed")
                            .plantedBy(
                                    replaceCall(
                                            "log.node.GroupFlush",
                                            "flush",
                                            "flush",
                                            "log.node.PlantedCode#flushAndBelieve"))
                            .foundBy(FLUSHED_RECORDS_KEPT, 10, BUILD),
                    bug(19, "FAILURE_BEFORE_THE_START_MISSED")
                            .describedAs(
                                    "PostgreSQL's fsync of 2018: an error from before the start is missed")
                            .plantedBy(
                                    dropCall(
                                            "log.LogMaintenance",
                                            "hasUnflushedFromEarlierProcess",
                                            "hasUnflushedFromEarlierProcess"))
                            .foundBy(FLUSHED_RECORDS_KEPT, 62, BUILD),
                    bug(19, "REFUSED_WRITES_NOT_REPEATED")
                            .describedAs(
                                    "PostgreSQL's fsync of 2018: a restart trusts a second flush of failed writes")
                            .plantedBy(
                                    dropCall(
                                            "log.recover.LogRecovery",
                                            "force",
                                            "mayHideFailedWrites"),
                                    dropCall("log.recover.LogRecovery", "force", "forceAgain"))
                            .foundBy(FLUSHED_RECORDS_KEPT, 1, BUILD),
                    bug(19, "WRITES_OF_THE_DEAD_NOT_REPEATED")
                            .describedAs(
                                    "PostgreSQL's fsync of 2018: an error is lost with the process that saw it")
                            .plantedBy(dropCall("log.LogFlush", "forceFiles", "repeatWrites"))
                            .foundBy(FLUSHED_RECORDS_KEPT, 7, BUILD));

    /// For [MoveSchedule].
    static final List<PlantedBug> IN_MOVES =
            List.of(
                    bug(60, "MOVE_MISSES_A_TRUNCATION")
                            .describedAs(
                                    "KAFKA-18723: a future log appends the records that replaced those it was reading")
                            .plantedBy(
                                    dropCall("log.node.LogMove", "copyFrom", "isSourceTruncated"),
                                    dropCall("log.LogSlice", "readInto", "isTruncated"))
                            .foundBy(LogInvariant.CONTENT_MATCHES, 9, BUILD));

    private PlantedLogBugs() {}
}
