package dev.odradek.broker.replica;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropLoad;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.sim.planted.CodeEdit;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Tests that the random schedules of replication find the planted bugs.
class PlantedReplicaBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 1_000;
    private static final String FETCHER = "broker.replica.ReplicaFetcher";
    private static final String WINDOW = "broker.replica.FetchWindow";
    private static final String PLANTED = "broker.replica.PlantedReplica#";
    private static final CodeEdit IGNORES_RANGE =
            dropCall("broker.replica.FollowedPartition", "appendAndAdvance", "isOutOfSequence");

    /// A follower also fetches a batch again if it follows a gap, which would hide
    /// [#IGNORES_RANGE].
    private static final CodeEdit ACCEPTS_GAPS =
            replaceCall("broker.replica.FetchedEpochs", "acceptable", "max", PLANTED + "anyOffset");

    private static final List<PlantedBug> IN_ISR =
            List.of(
                    bug(7, "ISR_JOINED_ON_FETCH_OF_PREVIOUS_PROCESS")
                            .describedAs(
                                    "KIP-903: a fetch without a broker epoch still counts after a restart")
                            .plantedBy(
                                    dropLoad(
                                            "broker.partition.FollowerProgress",
                                            "isEligible",
                                            "processEpoch"),
                                    dropCall(
                                            "broker.partition.FollowerProgress",
                                            "isEligible",
                                            "epoch"))
                            .foundBy(IsrSchedule.ISR_CANDIDATE_COMPLETE, 1, BUILD),
                    bug(135, "LATE_PROPOSAL_REPLACES_NEWER_ONE")
                            .describedAs("the leader waits for a result that never arrives")
                            .plantedBy(
                                    dropCall(
                                            "broker.replica.AlterPartitionSender",
                                            "propose",
                                            "isSuperseded"))
                            .foundBy(IsrSchedule.ISR_RECOVERS, 9, BUILD));

    private static final List<PlantedBug> IN_COPIES =
            List.of(
                    bug(35, "COMPACTED_LOG_COPIED_FROM_TWO_LEADERS")
                            .describedAs(
                                    "one leader sends a value whose tombstone the next has removed")
                            .plantedBy(
                                    dropCall(
                                            "broker.replica.ReplicaFetcher",
                                            "onPartitionResponse",
                                            "mustRestartCopy"))
                            .foundBy(CompactedCopySchedule.ISR_HAS_LATEST_VALUES, 143, LONG));

    private static final List<PlantedBug> IN_PIPELINES =
            List.of(
                    bug(136, "RESPONSE_OF_EARLIER_STREAM_APPLIED")
                            .describedAs(
                                    "a response that left before the partition rejoined counts for its new position")
                            .plantedBy(
                                    dropCall(FETCHER, "onPipelinedResponse", "isObsolete"),
                                    IGNORES_RANGE,
                                    ACCEPTS_GAPS)
                            .foundBy(PipelineSchedule.COMMITTED_BATCHES_AGREE, 2, LONG),
                    bug(136, "RECORDS_APPENDED_AFTER_A_GAP")
                            .describedAs(
                                    "a response is appended although the one before it was appended only in part")
                            .plantedBy(IGNORES_RANGE, ACCEPTS_GAPS)
                            .foundBy(PipelineSchedule.COMMITTED_BATCHES_AGREE, 42, LONG),
                    bug(137, "SENT_RECORDS_COMMITTED")
                            .describedAs("the high watermark follows the send offset")
                            .plantedBy(
                                    replaceCall(
                                            "broker.fetch.PartitionReader",
                                            "followerFetch",
                                            "fetchOffset",
                                            PLANTED + "sendOffset"))
                            .foundBy(PipelineSchedule.COMMITTED_IS_ACKNOWLEDGED, 2, BUILD),
                    bug(137, "DROPPED_RECORDS_NEVER_SENT_AGAIN")
                            .describedAs(
                                    "a follower stays in a stream that does not continue its log")
                            .plantedBy(dropCall(FETCHER, "rejoin", "exclude"))
                            .foundBy(PipelineSchedule.STREAMS_RESUME, 4, LONG),
                    bug(137, "ACKNOWLEDGEMENT_REWINDS_THE_LEADER")
                            .describedAs("the records in flight are sent again")
                            .plantedBy(
                                    replaceCall(
                                            "broker.fetch.SessionPartition",
                                            "position",
                                            "updatedBy",
                                            PLANTED + "requestedAlone"))
                            .foundBy(FetchTraffic.RECORDS_SENT_ONCE, 2, BUILD),
                    bug(137, "PIPELINE_BUDGET_IGNORED")
                            .describedAs("each fetcher grants as many bytes as it can use")
                            .plantedBy(
                                    replaceCall(
                                            WINDOW,
                                            "reserve",
                                            "resize",
                                            PLANTED + "unlimitedShare"))
                            .foundBy(FetchTraffic.BYTES_IN_FLIGHT_BOUNDED, 5, LONG),
                    bug(137, "PIPELINE_DEPTH_UNLIMITED")
                            .describedAs("each response with records adds a request")
                            .plantedBy(
                                    replaceCall(
                                            WINDOW,
                                            "onReceipt",
                                            "depthMax",
                                            PLANTED + "unlimitedDepth"))
                            .foundBy(FetchTraffic.FETCHES_IN_FLIGHT_BOUNDED, 2, LONG),
                    bug(137, "PIPELINED_FOLLOWER_NEVER_CAUGHT_UP")
                            .describedAs(
                                    "a follower must reach the log end of its previous fetch, as in Kafka")
                            .plantedBy(
                                    dropCall(
                                            "broker.partition.FollowerProgress",
                                            "onFetch",
                                            "isEarlierEndInFlight"))
                            .foundBy(PipelineSchedule.STEADY_FOLLOWER_IN_SYNC, 2, LONG),
                    bug(137, "RESPONSES_NOT_SPACED")
                            .describedAs("the first records of a round trip use up the requests")
                            .plantedBy(
                                    dropCall(
                                            "broker.fetch.FetchPipeline$QueuedRequest",
                                            "holdMs",
                                            "spacingMicros"))
                            .foundBy(PipelineSchedule.COMMITS_IN_ONE_ROUND_TRIP, 11, LONG));

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(seed -> new IsrSchedule(seed).run(), SEEDS_MAX, IN_ISR),
                new Simulation(seed -> new CompactedCopySchedule(seed).run(), SEEDS_MAX, IN_COPIES),
                new Simulation(
                        seed -> new RewriteSchedule(seed).run(),
                        SEEDS_MAX,
                        PlantedDivergenceBugs.IN_REWRITES),
                new Simulation(
                        seed -> new WrongLeaderSchedule(seed).run(),
                        SEEDS_MAX,
                        PlantedDivergenceBugs.IN_TRUNCATIONS),
                new Simulation(seed -> new PipelineSchedule(seed).run(), SEEDS_MAX, IN_PIPELINES));
    }
}
