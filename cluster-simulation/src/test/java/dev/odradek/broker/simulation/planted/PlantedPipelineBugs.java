package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.simulation.invariant.ReplicaContents;
import dev.odradek.broker.simulation.node.PipelineChecks;
import dev.odradek.broker.simulation.node.Timeline;
import dev.odradek.broker.simulation.workload.quota.FetchRateProbe;
import dev.odradek.broker.simulation.workload.quota.ProduceRateProbe;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs in the request pipeline, in quotas, and in responses that leave in parts.
final class PlantedPipelineBugs {
    private static final String PIPELINE = "broker.pipeline.RequestPipeline";
    private static final String OUTSTANDING = "broker.pipeline.OutstandingRequests";
    private static final String HEAP_WAIT = "broker.pipeline.HeapWait";
    private static final String WEIGHT = "broker.dispatch.heap.RequestWeight";
    private static final String PLANTED = "broker.pipeline.PlantedPipeline#";

    static final List<PlantedBug> IN_SHORT_RUNS =
            List.of(
                    bug(119, "RESPONSES_OVERTAKE")
                            .describedAs("A response leaves before those of earlier requests")
                            .plantedBy(
                                    replaceCall(OUTSTANDING, "first", "peek", PLANTED + "peekLast"),
                                    replaceCall(
                                            OUTSTANDING,
                                            "removeFirst",
                                            "remove",
                                            PLANTED + "removeLast"))
                            .foundBy(PipelineChecks.RESPONSES_IN_ORDER, BUILD),
                    bug(119, "REQUEST_OVERTAKES_APPEND")
                            .describedAs("A request starts during the appends of an earlier one")
                            .plantedBy(
                                    replaceCall(
                                            "broker.pipeline.RequestStarter",
                                            "add",
                                            "isIdle",
                                            PLANTED + "alwaysIdle"))
                            .foundBy(PipelineChecks.REQUESTS_START_IN_ORDER, BUILD),
                    bug(151, "REQUESTS_OVERLAP")
                            .describedAs("A request starts while an earlier one is waiting")
                            .plantedBy(
                                    replaceCall(
                                            PIPELINE, "overlap", "of", PLANTED + "alwaysOverlap"))
                            .foundBy(PipelineChecks.REQUESTS_RUN_IN_ORDER, BUILD),
                    bug(152, "DUPLICABLE_WRITES_UNLIMITED")
                            .describedAs("Any number of writes without a producer ID overlap")
                            .plantedBy(
                                    dropCall(
                                            "broker.pipeline.PendingResponse",
                                            "onRequestStart",
                                            "isDuplicable"))
                            .foundBy(PipelineChecks.DUPLICATES_BOUNDED, BUILD),
                    bug(45, "REQUEST_HEADER_MISSING")
                            .describedAs("The dispatcher throws while it reads a request")
                            .plantedBy(
                                    dropCall(
                                            "broker.dispatch.RequestDispatcher",
                                            "dispatch",
                                            "read"))
                            .foundBy(PipelineChecks.NO_BUG, BUILD),
                    bug(45, "OUTSTANDING_REQUESTS_UNLIMITED")
                            .describedAs("A connection is read however many responses are pending")
                            .plantedBy(dropCall(PIPELINE, "onFrame", "pauseIfAtLimit"))
                            .foundBy(PipelineChecks.OUTSTANDING_BOUNDED, LONG),
                    bug(45, "CONNECTION_STAYS_PAUSED")
                            .describedAs(
                                    "A connection that has reached its limit is never read again")
                            .plantedBy(dropCall(OUTSTANDING, "resumeIfBelowLimits", "lift"))
                            .foundBy(Timeline.PROGRESS, LONG),
                    bug(45, "REQUEST_MEMORY_LEAKED")
                            .describedAs("A completed request stays charged")
                            .plantedBy(dropCall(PIPELINE, "onOutcome", "uncharge"))
                            .foundBy(PipelineChecks.MEMORY_RETURNED, LONG),
                    bug(45, "HEAP_SHARE_IGNORED")
                            .describedAs("A request is parsed although its user has no heap left")
                            .plantedBy(
                                    replaceCall(WEIGHT, "growTo", "tryClaim", PLANTED + "hold"),
                                    replaceCall(WEIGHT, "finish", "tryClaim", PLANTED + "hold"))
                            .foundBy(PipelineChecks.HEAP_SHARE_HOLDS, LONG),
                    bug(45, "HEAP_WAIT_NEVER_ENDS")
                            .describedAs(
                                    "A connection that has waited for heap is never read again")
                            .plantedBy(dropCall(HEAP_WAIT, "end", "lift"))
                            .foundBy(Timeline.PROGRESS, LONG),
                    bug(45, "UNSENT_RESPONSES_LEAKED")
                            .describedAs(
                                    "A closed connection keeps the rest of a partly sent response")
                            .plantedBy(
                                    dropCall("broker.pipeline.ResponseWriter", "onClosed", "close"))
                            .foundBy(PipelineChecks.MEMORY_RETURNED, LONG),
                    bug(119, "THROTTLED_CONNECTION_READ")
                            .describedAs(
                                    "KIP-219: a client that ignores its throttle time is served")
                            .plantedBy(dropCall(PIPELINE, "throttle", "hold"))
                            .foundBy(PipelineChecks.THROTTLED_CLIENTS_WAIT, BUILD),
                    bug(119, "EVERY_FETCH_ADMITTED")
                            .describedAs(
                                    "Each new consumer gets a batch although the quota is exhausted")
                            .plantedBy(
                                    dropCall(
                                            "broker.security.quota.ClientQuotas",
                                            "charge",
                                            "beginFetch"))
                            .foundBy(FetchRateProbe.FETCH_QUOTA_HOLDS, LONG),
                    bug(119, "THROTTLED_REQUESTS_DISCARDED")
                            .describedAs(
                                    "The last requests of a throttled client are lost when it disconnects")
                            .plantedBy(
                                    replaceCall(
                                            PIPELINE,
                                            "onClosed",
                                            "lift",
                                            PLANTED + "liftUnlessThrottled"))
                            .foundBy(PipelineChecks.RECEIVED_REQUESTS_READ, LONG));

    static final List<PlantedBug> IN_LONG_RUNS =
            List.of(
                    bug(60, "RESPONSE_REWRITTEN_IN_FLIGHT")
                            .describedAs(
                                    "KAFKA-18723: a follower appends batches that replaced those of a response")
                            .plantedBy(
                                    dropCall("log.LogSlice", "isTruncated", "isTruncatedBelow"),
                                    dropCall("broker.replica.FetchedEpochs", "acceptable", "next"))
                            .foundBy(ReplicaContents.LOGS_MATCH, 50, LONG),
                    bug(119, "REQUESTS_BEHIND_HEAP_WAIT_DISCARDED")
                            .describedAs(
                                    "A client that disconnects during a wait for heap loses its last requests")
                            .plantedBy(dropCall(HEAP_WAIT, "onClosed", "lift"))
                            .foundBy(PipelineChecks.RECEIVED_REQUESTS_READ, 1, LONG),
                    bug(119, "QUOTA_CHANGE_RESETS_USAGE")
                            .describedAs("A changed limit gives its clients a new burst")
                            .plantedBy(
                                    replaceCall(
                                            "broker.security.quota.QuotaUsage",
                                            "changeLimit",
                                            "changeRate",
                                            PLANTED + "resetUsage"))
                            .foundBy(ProduceRateProbe.PRODUCE_QUOTA_HOLDS, 7, LONG));

    static final List<PlantedBug> WITH_DEAD_LETTERS =
            List.of(
                    bug(119, "BROKER_THROTTLED_AS_CLIENT")
                            .describedAs("Dead-letter records count toward a client quota")
                            .plantedBy(
                                    dropCall(
                                            "broker.security.quota.InterNodeTraffic",
                                            "includes",
                                            "claimsToBeBroker"))
                            .foundBy(PipelineChecks.BROKERS_NOT_THROTTLED, LONG));

    private PlantedPipelineBugs() {}
}
