package dev.odradek.raft.simulation;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropLoad;
import static dev.odradek.sim.planted.CodeEdit.dropStore;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.Tier.SEARCH;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.raft.driver.AddressWorld;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs in the metadata quorum, for [QuorumWorld].
final class PlantedQuorumBugs {
    static final List<PlantedBug> ALL =
            List.of(
                    bug(14, "COMMITTED_BEFORE_THE_OWN_EPOCH")
                            .describedAs(
                                    "KAFKA-12619: a leader commits records of earlier epochs before one of its own")
                            .plantedBy(
                                    dropLoad(
                                            "raft.core.LeaderState",
                                            "maybeAdvance",
                                            "epochStartOffset"))
                            .foundBy(QuorumChecks.OWN_EPOCH_COMMITTED, 1, BUILD),
                    bug(16, "VOTE_NOT_DURABLE")
                            .describedAs(
                                    "KAFKA-16541: `quorum-state` is renamed into place before it is flushed")
                            .plantedBy(
                                    replaceCall(
                                            "raft.store.QuorumStateFile",
                                            "write",
                                            "writeAtomically",
                                            "raft.simulation.PlantedQuorumCode#writeWithoutFlush"))
                            .foundBy(Replica.VOTE_DURABLE, 1, BUILD),
                    bug(17, "FETCHED_NOT_DURABLE")
                            .describedAs(
                                    "KAFKA-10101: fetched records count before they are durable")
                            .plantedBy(
                                    replaceCall(
                                            "raft.core.FollowerFetcher",
                                            "onFetchResponse",
                                            "add",
                                            "raft.core.PlantedCore#addAllButFlush"))
                            .foundBy(QuorumChecks.LEADER_COMPLETENESS, 3, LONG),
                    bug(15, "VOTE_FOR_WHO_LACKS_RECORDS")
                            .describedAs(
                                    "KAFKA-14077: a voter without the committed records is elected")
                            .plantedBy(
                                    dropCall("raft.core.Elections", "onVoteRequested", "compareTo"))
                            .foundBy(QuorumChecks.LEADER_COMPLETENESS, 3, LONG),
                    bug(3, "FOREIGN_TAIL_NOT_NOTICED")
                            .describedAs(
                                    "KAFKA-7164: a voter that missed an epoch keeps its diverged records")
                            .plantedBy(
                                    replaceCall(
                                            "raft.core.ValidOffsetAndEpoch",
                                            "of",
                                            "endOfEpoch",
                                            "raft.core.PlantedCore#everythingOfAnyEpoch"))
                            .foundBy(Ledger.COMMITTED_PREFIX, 3, BUILD),
                    bug(2, "LEADERS_EPOCH_NOT_COMPARED")
                            .describedAs(
                                    "KIP-279: a truncation trusts the leader's end offset of an unknown epoch")
                            .plantedBy(
                                    replaceCall(
                                            "raft.core.FollowerFetcher",
                                            "onFetchResponse",
                                            "truncationOffset",
                                            "raft.core.PlantedCore#leadersEnd"))
                            .foundBy(QuorumWorld.PROGRESS, 255, SEARCH),
                    bug(17, "SNAPSHOT_NOT_FLUSHED")
                            .describedAs(
                                    "KAFKA-9892: the log is deleted before its snapshot is durable")
                            .plantedBy(
                                    dropCall("raft.store.SnapshotWriter", "finish", "force"),
                                    dropCall("raft.store.SnapshotDownload", "finish", "force"))
                            .foundBy(QuorumWorld.FILES_INTACT, 10, LONG),
                    bug(17, "METADATA_SEGMENT_NAME_NOT_SYNCED")
                            .describedAs("KAFKA-3968: the name of a new segment is not synced")
                            .plantedBy(dropCall("log.LogFlush", "forceFiles", "syncDirectory"))
                            .foundBy(QuorumChecks.LEADER_COMPLETENESS, 24, LONG),
                    bug(1, "VOTER_TRUNCATES_TO_ITS_HIGH_WATERMARK")
                            .describedAs(
                                    "KIP-101: a diverged voter truncates to its high watermark")
                            .plantedBy(
                                    replaceCall(
                                            "raft.core.FollowerFetcher",
                                            "onFetchResponse",
                                            "truncate",
                                            "raft.core.PlantedCore#truncateToHighWatermark"))
                            .foundBy(QuorumChecks.LEADER_COMPLETENESS, 142, SEARCH),
                    bug(9, "COMMITTED_BEFORE_DIVERGENCE")
                            .describedAs(
                                    "KAFKA-14704: a voter takes the leader's high watermark before it has truncated")
                            .plantedBy(
                                    replaceCall(
                                            "raft.core.FollowerFetcher",
                                            "onFetchResponse",
                                            "diverging",
                                            "raft.core.PlantedCore#divergingWithHighWatermark"),
                                    replaceCall(
                                            "raft.core.FollowerFetcher",
                                            "onFetchResponse",
                                            "truncate",
                                            "raft.core.PlantedCore#commitThenTruncate"))
                            .foundBy(QuorumChecks.NO_TRUNCATION_BELOW_HIGH_WATERMARK, 1, BUILD),
                    bug(14, "EPOCH_START_COUNTS_AS_COMMITTED")
                            .describedAs(
                                    "KAFKA-12619, off by one: a leader commits up to the start of its epoch")
                            .plantedBy(
                                    replaceCall(
                                            "raft.core.QuorumState",
                                            "becomeLeader",
                                            "offset",
                                            "raft.core.PlantedCore#offsetBefore"))
                            .foundBy(QuorumChecks.OWN_EPOCH_COMMITTED, 1, BUILD),
                    bug(16, "VOTE_NAME_NOT_SYNCED")
                            .describedAs("KAFKA-16541: the rename of `quorum-state` is not synced")
                            .plantedBy(
                                    replaceCall(
                                            "raft.store.QuorumStateFile",
                                            "write",
                                            "writeAtomically",
                                            "raft.simulation.PlantedQuorumCode#writeWithoutSync"))
                            .foundBy(Replica.VOTE_DURABLE, 1, BUILD),
                    bug(17, "LEADERS_RECORDS_NOT_DURABLE")
                            .describedAs(
                                    "KAFKA-10101: a leader's records count before they are durable")
                            .plantedBy(
                                    replaceCall(
                                            "raft.driver.QuorumLoop",
                                            "drain",
                                            "flush",
                                            "raft.driver.PlantedDriver#countWithoutFlush"))
                            .foundBy(QuorumChecks.LEADER_COMPLETENESS, 3, LONG),
                    bug(17, "DOWNLOADED_SNAPSHOT_NOT_FLUSHED")
                            .describedAs(
                                    "KAFKA-9892: a fetched snapshot replaces the log before it is durable")
                            .plantedBy(
                                    dropCall("raft.store.SnapshotDownload", "finish", "force"),
                                    dropCall(
                                            "raft.store.SnapshotDownload",
                                            "finish",
                                            "syncDirectory"))
                            .foundBy(QuorumWorld.FILES_INTACT, 2, LONG),
                    bug(25, "LEADER_BEFORE_ALL_IS_APPLIED")
                            .describedAs(
                                    "Redpanda #5090: a leader acts before it has applied what was committed")
                            .plantedBy(
                                    replaceCall(
                                            "raft.driver.ListenerFeeds",
                                            "advance",
                                            "leader",
                                            "raft.driver.PlantedDriver#leaderAtOnce"))
                            .foundBy(Ledger.APPLIED, 1, BUILD),
                    bug(11, "START_NOT_MOVED")
                            .describedAs(
                                    "KAFKA-9491: a full truncation leaves the log's start where it was")
                            .plantedBy(
                                    dropStore("log.LogTrimmer", "begin", "startOffset"),
                                    dropCall(
                                            "log.LogState", "truncating", "dropRemoteUnlessTiered"))
                            .foundBy(QuorumWorld.FILES_INTACT, 6, LONG),
                    bug(23, "FETCHES_END_ON_AN_ERROR")
                            .describedAs("KAFKA-4384: a follower never retries a failed fetch")
                            .plantedBy(
                                    replaceCall(
                                            "raft.core.RaftCore",
                                            "onRequestFailed",
                                            "onResponse",
                                            "raft.core.PlantedCore#neverAskedAgain"))
                            .foundBy(QuorumWorld.PROGRESS, 4, LONG),
                    bug(25, "TRUNCATED_BATCHES_REMEMBERED")
                            .describedAs("Redpanda #29849: cached batches outlive a truncation")
                            .plantedBy(
                                    dropCall(
                                            "raft.driver.QuorumLoop", "changeLeader", "clearCache"))
                            .foundBy(Ledger.COMMITTED_PREFIX, 1, LONG),
                    bug(17, "QUORUM_DIRECTORY_NAME_NOT_SYNCED")
                            .describedAs(
                                    "KAFKA-3968: the name of the quorum's directory is not synced")
                            .plantedBy(
                                    dropCall(
                                            "raft.store.QuorumStateFile", "write", "syncDirectory"))
                            .foundBy(Replica.VOTE_DURABLE, 1, BUILD),
                    bug(16, "FOLLOWED_EPOCH_NOT_KEPT")
                            .describedAs(
                                    "KAFKA-16541: the epoch in which a voter follows is not written")
                            .plantedBy(
                                    dropCall("raft.core.QuorumState", "becomeFollower", "persist"))
                            .foundBy(QuorumChecks.MONOTONE_EPOCH, 2, LONG),
                    bug(11, "LOG_KEPT_BESIDE_A_LATER_SNAPSHOT")
                            .describedAs(
                                    "KAFKA-12153: a log that ends before its snapshot continues at its old end")
                            .plantedBy(
                                    dropCall(
                                            "raft.store.MetadataStore",
                                            "open",
                                            "maybeTruncateToLatestSnapshot"))
                            .foundBy(QuorumChecks.NO_TRUNCATION_BELOW_HIGH_WATERMARK, 113, LONG),
                    bug(11, "DOWNLOADED_SNAPSHOT_TAKEN_FOR_CURRENT")
                            .describedAs(
                                    "a starting broker acts on a snapshot, without the records after it")
                            .plantedBy(
                                    dropStore(
                                            "raft.core.FollowerFetcher",
                                            "onFetchResponse",
                                            "endAfterSnapshot"))
                            .foundBy(CatchUpCheck.CAUGHT_UP_IS_CURRENT, 2, LONG),
                    bug(11, "EPOCHS_OUTLIVE_A_FULL_TRUNCATION")
                            .describedAs(
                                    "KAFKA-12153: a log that restarts after a snapshot keeps its old epochs")
                            .plantedBy(dropStore("log.LogTrimmer", "begin", "epochs"))
                            .foundBy(QuorumWorld.PROGRESS, 3, LONG),
                    bug(18, "METADATA_TRUNCATION_KEEPS_THE_RECOVERY_POINT")
                            .describedAs(
                                    "Redpanda #9711: records written after a truncation count as flushed")
                            .plantedBy(
                                    dropCall(
                                            "log.LogTrimmer",
                                            "truncateTo",
                                            "truncateTo",
                                            "dev.odradek.log.LogFlush"),
                                    dropCall("log.LogFlush", "checkOrder", "check"))
                            .foundBy(QuorumChecks.LEADER_COMPLETENESS, 1197, SEARCH));

    /// For the seeds with [FileDamage].
    static final List<PlantedBug> AFTER_DAMAGE =
            List.of(
                    bug(26, "DAMAGED_VOTER_VOTES")
                            .describedAs(
                                    "a voter truncates its damaged log, and votes as if it had never had more")
                            .plantedBy(
                                    dropCall(
                                            "raft.core.QuorumState",
                                            "isAbstaining",
                                            "isIncomplete"))
                            .foundBy(FileDamage.DAMAGED_VOTERS_ABSTAIN, 62, LONG),
                    bug(26, "DAMAGED_METADATA_KEPT")
                            .describedAs("the scrub writes a snapshot, but keeps the damaged files")
                            .plantedBy(
                                    dropCall(
                                            "raft.driver.MetadataScrub",
                                            "onReplaced",
                                            "deleteAllBefore"))
                            .foundBy(FileDamage.DAMAGE_IS_REPAIRED, 14, LONG),
                    bug(26, "INTACT_SNAPSHOT_SET_ASIDE")
                            .describedAs("startup takes every snapshot for damaged")
                            .plantedBy(dropCall("raft.store.SnapshotRecovery", "begin", "isIntact"))
                            .foundBy(FileDamage.NO_FALSE_DAMAGE, 886, LONG));

    /// For the seeds with [LateReads].
    static final List<PlantedBug> IN_LATE_READS =
            List.of(
                    bug(60, "BATCHES_OF_A_LATER_EPOCH_APPENDED")
                            .describedAs(
                                    "KAFKA-18723: the next leader's batches hide a follower's divergence")
                            .plantedBy(
                                    replaceCall(
                                            "raft.driver.InboundResponses",
                                            "isCorrupt",
                                            "epoch",
                                            "raft.driver.PlantedDriver#anyEpoch"),
                                    replaceCall(
                                            "raft.driver.QuorumLoop",
                                            "perform",
                                            "appendFetched",
                                            "raft.driver.PlantedDriver#appendAnyEpoch"))
                            .foundBy(Ledger.COMMITTED_PREFIX, 637, LONG));

    /// For [AddressWorld].
    static final List<PlantedBug> WITH_WRONG_ADDRESSES =
            List.of(
                    bug(146, "ADDRESS_STORED_UNVERIFIED")
                            .describedAs("KAFKA-20661: the leader stores any address of a voter")
                            .plantedBy(
                                    replaceCall(
                                            "raft.driver.InboundResponses",
                                            "event",
                                            "probeResult",
                                            "raft.driver.PlantedDriver#anyAddress"))
                            .foundBy(AddressWorld.ADDRESSES_VERIFIED, 1, BUILD),
                    bug(146, "OWN_ADDRESS_STORED_UNVERIFIED")
                            .describedAs("a leader stores an address that works only on its host")
                            .plantedBy(
                                    dropCall(
                                            "raft.core.LeaderState",
                                            "onFetchArrived",
                                            "missesAdvertised"))
                            .foundBy(AddressWorld.ADDRESSES_VERIFIED, 1, BUILD),
                    bug(146, "STORED_ADDRESSES_ARE_FINAL")
                            .describedAs("KAFKA-20661: voters try only the stored addresses")
                            .plantedBy(
                                    dropLoad("raft.driver.NodeRoutes", "alternatives", "isFailing"))
                            .foundBy(AddressWorld.REPAIRED_BY_SETTINGS, 33, BUILD),
                    bug(146, "RUNNING_VOTER_REMOVED")
                            .describedAs("the removal of a voter leaves no running majority")
                            .plantedBy(
                                    replaceCall(
                                            "raft.core.VoterChanges",
                                            "majorityObstacle",
                                            "missingForMajority",
                                            "raft.core.PlantedCore#noneMissing"))
                            .foundBy(AddressWorld.MAJORITY_REMAINS, 31, BUILD));

    private PlantedQuorumBugs() {}
}
