package dev.odradek.log.node;

import static dev.odradek.log.node.LogInvariant.EPOCHS_MATCH;
import static dev.odradek.log.node.LogInvariant.FLUSHED_RECORDS_KEPT;
import static dev.odradek.log.node.LogInvariant.LOG_START_KEPT;
import static dev.odradek.log.node.LogInvariant.PRODUCERS_MATCH;
import static dev.odradek.log.node.LogInvariant.REMOTE_RECORDS_EXIST;
import static dev.odradek.log.node.LogInvariant.REMOTE_RECORDS_KEPT;
import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs in the durability of tiered logs, for [TieredLogSchedule].
final class PlantedTieredLogBugs {
    static final List<PlantedBug> ALL =
            List.of(
                    bug(17, "FIRST_SEGMENT_NAME_NOT_SYNCED")
                            .describedAs(
                                    "like KAFKA-3968: a power loss keeps a log's second segment without its first")
                            .plantedBy(
                                    dropCall("log.LogFlush", "beforeRoll", "secureFirstSegment"),
                                    dropCall("log.RollMarker", "beforeRoll", "allowingForce"))
                            .foundBy(REMOTE_RECORDS_EXIST, 154, BUILD),
                    bug(16, "TIERED_LOG_LOADED_AS_LOCAL")
                            .describedAs(
                                    "like KAFKA-15351: a restart moves the log start to the first local segment")
                            .plantedBy(
                                    dropCall(
                                            "log.node.LogLoading",
                                            "request",
                                            "enabled",
                                            "dev.odradek.log.TieringConfig"))
                            .foundBy(REMOTE_RECORDS_KEPT, 1, BUILD),
                    bug(16, "RAISED_START_NOT_CHECKPOINTED")
                            .describedAs(
                                    "like Redpanda #27952: a crash undoes the expiry of remote records")
                            .plantedBy(dropCall("log.LogStartCheckpoint", "write", "writeLogStart"))
                            .foundBy(LOG_START_KEPT, 2, BUILD),
                    bug(16, "SEGMENTS_DELETED_BEFORE_THE_CHECKPOINT")
                            .describedAs(
                                    "after a crash, deleted records that were never copied count as remote")
                            .plantedBy(
                                    dropCall(
                                            "log.TieredRetention",
                                            "deleteBeforeStart",
                                            "writeIfPossible"))
                            .foundBy(REMOTE_RECORDS_EXIST, 289, BUILD),
                    bug(16, "EPOCHS_OF_REMOTE_RECORDS_NOT_FLUSHED")
                            .describedAs(
                                    "like KAFKA-16541: local retention deletes the only durable trace of an epoch")
                            .plantedBy(
                                    dropCall(
                                            "log.TieredRetention",
                                            "deleteCopied",
                                            "writeIfPossible"),
                                    dropCall("log.TieredRetention", "deleteFirst", "flushUpTo"))
                            .foundBy(EPOCHS_MATCH, 59, BUILD),
                    bug(17, "SNAPSHOT_AT_THE_LOCAL_START_NOT_FLUSHED")
                            .describedAs(
                                    "like KAFKA-9892: a power cut loses the producers of remote records")
                            .plantedBy(dropCall("log.BoundarySnapshots", "force", "force"))
                            .foundBy(PRODUCERS_MATCH, 41, BUILD),
                    bug(17, "LOCAL_DELETION_NOT_SYNCED")
                            .describedAs(
                                    "like KAFKA-3968: a segment reappears without its producer snapshot")
                            .plantedBy(
                                    dropCall(
                                            "log.RemovedSegments",
                                            "removeAfterRecords",
                                            "syncDirectory"))
                            .foundBy(PRODUCERS_MATCH, 792, LONG),
                    bug(17, "UNFLUSHED_SEGMENT_COPIED")
                            .describedAs(
                                    "a power cut removes records from the log that are in remote storage")
                            .plantedBy(dropCall("log.CopyCandidates", "next", "flushUpTo"))
                            .foundBy(FLUSHED_RECORDS_KEPT, 221, LONG),
                    bug(16, "EPOCHS_NOT_FLUSHED")
                            .describedAs(
                                    "KAFKA-16541: leader-epoch-checkpoint is renamed into place before it is flushed")
                            .plantedBy(
                                    replaceCall(
                                            "log.checkpoint.EpochCheckpoint",
                                            "write",
                                            "write",
                                            "log.node.PlantedCode#writeWithoutFlush"))
                            .foundBy(EPOCHS_MATCH, 1, BUILD),
                    bug(16, "RESTART_WITHOUT_DURABLE_EPOCHS")
                            .describedAs(
                                    "like KAFKA-16541: a follower loses the epochs that it took from remote storage")
                            .plantedBy(dropCall("log.LogTrimmer", "restartFrom", "write"))
                            .foundBy(EPOCHS_MATCH, 103, BUILD),
                    bug(17, "RESTART_WITHOUT_DURABLE_PRODUCERS")
                            .describedAs(
                                    "like KAFKA-9892: a follower loses the producers that it took from remote storage")
                            .plantedBy(dropCall("log.LogTrimmer", "restartFrom", "add"))
                            .foundBy(PRODUCERS_MATCH, 1, BUILD),
                    bug(30, "SNAPSHOT_REBUILT_FROM_LOCAL_RECORDS_ONLY")
                            .describedAs(
                                    "like Aiven issue 649: a rebuilt snapshot lacks the producers of remote records")
                            .plantedBy(dropCall("log.BoundarySnapshots", "stateAt", "resume"))
                            .foundBy(PRODUCERS_MATCH, 2232, LONG));

    private PlantedTieredLogBugs() {}
}
