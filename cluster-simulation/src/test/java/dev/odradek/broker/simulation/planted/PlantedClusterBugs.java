package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.Tier.SEARCH;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.simulation.invariant.History;
import dev.odradek.broker.simulation.invariant.ReplicaTail;
import dev.odradek.broker.simulation.invariant.ReplicationLedger;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.sim.planted.CodeEdit;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs in replication and idempotence, for simulated clusters with plain clients.
final class PlantedClusterBugs {
    static final List<PlantedBug> IN_SHORT_RUNS =
            List.of(
                    bug(1, "TRUNCATED_TO_THE_HIGH_WATERMARK")
                            .describedAs(
                                    "KIP-101: a follower truncates to its high watermark when an epoch begins")
                            .plantedBy(
                                    replaceCall(
                                            "broker.replica.FollowedPartition",
                                            "<init>",
                                            "topicId",
                                            "broker.replica.PlantedReplica#truncatedToHighWatermark"))
                            .foundBy(ReplicaTail.NO_NEEDLESS_TRUNCATION, BUILD),
                    bug(1, "RECOVERED_TO_THE_HIGH_WATERMARK")
                            .describedAs(
                                    "a broker drops the records after its checkpointed high watermark when it starts")
                            .plantedBy(
                                    replaceCall(
                                            "log.node.LogLoading",
                                            "loadOne",
                                            "highWatermark",
                                            "log.PlantedLog#truncateAndCommit"))
                            .foundBy(ReplicaTail.NO_NEEDLESS_TRUNCATION, LONG),
                    bug(2, "FOREIGN_EPOCH_TRUSTED")
                            .describedAs(
                                    "KIP-279: a follower keeps its end of an epoch that the leader never had")
                            .plantedBy(
                                    replaceCall(
                                            "broker.replica.FollowedPartition",
                                            "truncate",
                                            "truncationOffset",
                                            "broker.replica.PlantedReplica#ownEnd"))
                            .foundBy(Timeline.PROGRESS, LONG),
                    bug(36, "DUPLICATE_TAKEN_FOR_NEW")
                            .describedAs(
                                    "Redpanda #3038: a retried batch is not recognized as a duplicate")
                            .plantedBy(
                                    dropCall("log.producer.ProducerStates", "check", "duplicateOf"))
                            .foundBy(History.SEQUENCES_GAPLESS, LONG));

    static final List<PlantedBug> IN_LONG_RUNS =
            List.of(
                    bug(8, "COMMITTED_WITHOUT_ENOUGH_REPLICAS")
                            .describedAs(
                                    "KIP-966: the high watermark advances although the ISR is too small")
                            .plantedBy(
                                    dropCall(
                                            "broker.partition.PartitionLeader",
                                            "commit",
                                            "isUnderMinInsync"))
                            .foundBy(ReplicationLedger.COMMITTED_ON_ALL_IN_SYNC, 18, SEARCH),
                    bug(9, "HIGH_WATERMARK_BEFORE_DIVERGENCE")
                            .describedAs(
                                    "KAFKA-14704: a follower takes the leader's high watermark before it has truncated")
                            .plantedBy(
                                    replaceCall(
                                            "broker.replica.ReplicaFetcher",
                                            "onPartitionResponse",
                                            "truncate",
                                            "broker.replica.PlantedReplica#commitThenTruncate"))
                            .foundBy(ReplicationLedger.COMMITTED_EPOCHS_AGREE, 162, SEARCH),
                    bug(7, "JOINING_REPLICAS_NOT_WAITED_FOR")
                            .describedAs(
                                    "KIP-841: commits ignore a replica that may already be in the ISR")
                            .plantedBy(
                                    replaceCall(
                                            "broker.partition.Followers",
                                            "minEndOffset",
                                            "maximalIsr",
                                            "broker.partition.PlantedPartition#surelyInSync"),
                                    dropCall(
                                            "broker.partition.Followers",
                                            "minEndOffset",
                                            "isAboutToJoin"))
                            .foundBy(ReplicationLedger.COMMITTED_ON_ALL_IN_SYNC, 120, SEARCH),
                    bug(17, "UNFLUSHED_RECORDS_FETCHED")
                            .describedAs(
                                    "KAFKA-10101: a follower reports records before they are durable")
                            .plantedBy(
                                    replaceCall(
                                            "log.PartitionLog",
                                            "appendAsFollower",
                                            "appended",
                                            "log.PlantedLog#appendedUnflushed"))
                            .foundBy(ReplicationLedger.LEADER_COMPLETENESS, 23, SEARCH),
                    bug(23, "FETCHER_ENDS_ON_AN_ERROR")
                            .describedAs(
                                    "KAFKA-4384: a follower never retries a partition after a fetch error")
                            .plantedBy(
                                    dropCall("broker.replica.PausedPartitions", "pause", "resume"))
                            .foundBy(Timeline.PROGRESS, 30, SEARCH),
                    bug(36, "PRODUCERS_UNKNOWN_TO_FOLLOWERS")
                            .describedAs("AutoMQ #437: followers do not track producer state")
                            .plantedBy(
                                    replaceCall(
                                            "log.LogAppender",
                                            "append",
                                            "hasProducers",
                                            "log.PlantedLog#hasProducersOfLeader"))
                            .foundBy(History.WRITTEN_ONCE, 44, LONG),
                    bug(36, "DUPLICATE_ANSWERED_WITH_ANOTHER_OFFSET")
                            .describedAs(
                                    "Redpanda #3038: the response to a retried batch has the wrong offset")
                            .plantedBy(
                                    new CodeEdit(
                                            CodeEdit.Kind.CALL,
                                            "log.LogAppender",
                                            "duplicateOf",
                                            "firstOffset",
                                            "dev.odradek.log.producer.SequenceRange",
                                            "log.PlantedLog#offsetAfterBatch"))
                            .foundBy(History.WRITTEN_ONCE, 13, LONG));

    static final List<PlantedBug> UNDER_FREQUENT_FAULTS =
            List.of(
                    bug(25, "END_OF_EPOCH_NOT_KNOWN")
                            .describedAs(
                                    "Redpanda #15112: a leader returns its log end offset for every epoch")
                            .plantedBy(
                                    replaceCall(
                                            "broker.fetch.PartitionReader",
                                            "read",
                                            "endOffsetForEpoch",
                                            "log.PlantedLog#endOfLog"))
                            .foundBy(ReplicationLedger.COMMITTED_EPOCHS_AGREE, 296, LONG),
                    bug(18, "CRASH_TAKEN_FOR_A_CLEAN_STOP")
                            .describedAs(
                                    "KAFKA-10471: the clean shutdown marker outlives the next start")
                            .plantedBy(
                                    dropCall(
                                            "log.node.LogDirectory", "deleteCleanMarker", "delete"))
                            .foundBy(ReplicationLedger.COMMITTED_EPOCHS_AGREE, 57, LONG),
                    bug(30, "PRODUCERS_NOT_TRUNCATED")
                            .describedAs(
                                    "KAFKA-7298: a truncation does not reload the producer state")
                            .plantedBy(dropCall("log.LogTrimmer", "truncateTo", "reload"))
                            .foundBy(History.SEQUENCES_GAPLESS, 721, SEARCH),
                    bug(18, "TRUNCATION_KEEPS_THE_RECOVERY_POINT")
                            .describedAs(
                                    "Redpanda #9711: a truncation keeps the recovery point and the tail of the last segment")
                            .plantedBy(
                                    dropCall("log.LogTrimmer", "truncateTo", "truncateTo"),
                                    dropCall("log.LogFlush", "checkOrder", "check"),
                                    dropCall("log.node.LogDirectory", "truncated", "lower"))
                            .foundBy(ReplicationLedger.COMMITTED_EPOCHS_AGREE, 173, SEARCH));

    static final List<PlantedBug> AFTER_UNCLEAN_ELECTIONS =
            List.of(
                    bug(3, "FOREIGN_TAIL_KEPT")
                            .describedAs(
                                    "KAFKA-7164: a follower that missed an epoch does not truncate")
                            .plantedBy(
                                    new CodeEdit(
                                            CodeEdit.Kind.CALL,
                                            "broker.replica.ReplicaFetchSession",
                                            "topics",
                                            "lastFetchedEpoch",
                                            "dev.odradek.broker.replica.FollowedPartition$Position",
                                            "broker.replica.PlantedReplica#noEpoch"))
                            .foundBy(ReplicationLedger.COMMITTED_EPOCHS_AGREE, 1077, SEARCH));

    private PlantedClusterBugs() {}
}
