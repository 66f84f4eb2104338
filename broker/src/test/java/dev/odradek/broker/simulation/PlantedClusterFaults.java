package dev.odradek.broker.simulation;

import dev.odradek.sim.CodeEdit;
import dev.odradek.sim.PlantedFault;
import java.util.List;

/// Faults in the classes of whole nodes, each an entry of `sim/faults.md`. The table of what finds
/// them is in `sim/planted-bugs.md`.
final class PlantedClusterFaults {
    static final List<PlantedFault> ALL =
            List.of(
                    PlantedFault.of(
                            1,
                            "TRUNCATED_TO_THE_HIGH_WATERMARK",
                            "KIP-101: a follower truncates to its high watermark when an epoch begins",
                            CodeEdit.replaceCall(
                                    "broker.replica.FollowedPartition",
                                    "<init>",
                                    "topicId",
                                    "broker.replica.PlantedReplica#truncatedToHighWatermark")),
                    PlantedFault.of(
                            2,
                            "FOREIGN_EPOCH_TRUSTED",
                            "KIP-279: a follower keeps its end of an epoch that the leader never had",
                            CodeEdit.replaceCall(
                                    "broker.replica.FollowedPartition",
                                    "truncate",
                                    "commonEnd",
                                    "broker.replica.PlantedReplica#ownEnd")),
                    PlantedFault.of(
                            3,
                            "FOREIGN_TAIL_KEPT",
                            "KAFKA-7164: a follower that missed an epoch does not truncate",
                            new CodeEdit(
                                    CodeEdit.Kind.CALL,
                                    "broker.replica.ReplicaFetchSession",
                                    "topics",
                                    "lastFetchedEpoch",
                                    "dev.odradek.broker.replica.FollowedPartition$Position",
                                    "broker.replica.PlantedReplica#noEpoch")),
                    PlantedFault.of(
                            8,
                            "COMMITTED_WITHOUT_ENOUGH_REPLICAS",
                            "KIP-966: the high watermark goes on with too few replicas in sync",
                            CodeEdit.dropCall(
                                    "broker.partition.PartitionLeader",
                                    "commit",
                                    "isUnderMinInsync")),
                    PlantedFault.of(
                            9,
                            "HIGH_WATERMARK_BEFORE_DIVERGENCE",
                            "KAFKA-14704: a follower takes the leader's high watermark before it has truncated",
                            CodeEdit.replaceCall(
                                    "broker.replica.ReplicaFetcher",
                                    "onAnswer",
                                    "truncate",
                                    "broker.replica.PlantedReplica#commitThenTruncate")),
                    PlantedFault.of(
                            7,
                            "JOINING_REPLICAS_NOT_WAITED_FOR",
                            "KIP-841: a replica that the controller may have taken in is not waited for",
                            CodeEdit.replaceCall(
                                    "broker.partition.Followers",
                                    "commonEnd",
                                    "maximalIsr",
                                    "broker.partition.PlantedPartition#surelyInSync"),
                            CodeEdit.dropCall(
                                    "broker.partition.Followers", "commonEnd", "isAboutToJoin")),
                    PlantedFault.of(
                            17,
                            "UNFLUSHED_RECORDS_FETCHED",
                            "KAFKA-10101: a follower tells of records before they are durable",
                            CodeEdit.replaceCall(
                                    "log.PartitionLog",
                                    "appendAsFollower",
                                    "appended",
                                    "log.PlantedLog#appendedUnflushed")),
                    PlantedFault.of(
                            18,
                            "CRASH_TAKEN_FOR_A_CLEAN_STOP",
                            "KAFKA-10471: the mark of a clean stop outlives the next start",
                            CodeEdit.dropCall(
                                    "log.node.LogDirectory", "deleteCleanMarker", "delete")),
                    PlantedFault.of(
                            25,
                            "END_OF_EPOCH_NOT_KNOWN",
                            "Redpanda #15112: a leader takes the end of its log for that of every epoch",
                            CodeEdit.replaceCall(
                                    "broker.fetch.PartitionReader",
                                    "read",
                                    "endOffsetForEpoch",
                                    "log.PlantedLog#endOfLog")),
                    PlantedFault.of(
                            23,
                            "FETCHER_ENDS_ON_AN_ERROR",
                            "KAFKA-4384: a partition that could not be followed once is followed no more",
                            CodeEdit.dropCall(
                                    "broker.replica.PausedPartitions", "pause", "resume")),
                    PlantedFault.of(
                            36,
                            "PRODUCERS_UNKNOWN_TO_FOLLOWERS",
                            "AutoMQ #437: the state of producers does not move with the leadership",
                            CodeEdit.replaceCall(
                                    "log.LogAppender",
                                    "append",
                                    "hasProducers",
                                    "log.PlantedLog#hasProducersOfLeader")),
                    PlantedFault.of(
                            36,
                            "DUPLICATE_TAKEN_FOR_NEW",
                            "Redpanda #3038: a batch that is sent again is not known",
                            CodeEdit.dropCall(
                                    "log.producer.ProducerStates", "check", "duplicateOf")),
                    PlantedFault.of(
                            36,
                            "DUPLICATE_ANSWERED_WITH_ANOTHER_OFFSET",
                            "Redpanda #3038: a batch that is sent again is answered with the offset behind it",
                            new CodeEdit(
                                    CodeEdit.Kind.CALL,
                                    "log.LogAppender",
                                    "append",
                                    "firstOffset",
                                    "dev.odradek.log.producer.SequenceRange",
                                    "log.PlantedLog#offsetBehind")),
                    PlantedFault.of(
                            30,
                            "PRODUCERS_NOT_TRUNCATED",
                            "KAFKA-7298: a truncation leaves the state of producers where it was",
                            CodeEdit.dropCall("log.LogTrimmer", "truncateTo", "reload")),
                    PlantedFault.of(
                            18,
                            "TRUNCATION_KEEPS_THE_RECOVERY_POINT",
                            "Redpanda #9711: recovery passes over what was truncated and written anew",
                            CodeEdit.dropCall("log.LogTrimmer", "truncateTo", "atMost"),
                            CodeEdit.dropCall("log.node.LogDirectory", "truncated", "lower")));

    private PlantedClusterFaults() {}
}
