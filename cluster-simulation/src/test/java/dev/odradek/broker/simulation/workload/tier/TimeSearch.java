package dev.odradek.broker.simulation.workload.tier;

import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.workload.tier.TierLedger.Replica;
import dev.odradek.log.OffsetForTime;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import java.util.List;

/// One ListOffsets request by time, whose response is compared with the committed log.
public final class TimeSearch {
    public static final NamedInvariant SEARCHES_CORRECT = NamedInvariant.of("TimeSearchesCorrect");

    private static final int TIMEOUT_MS = 1_000;

    private final Replica leader;
    private final long timestampMs;
    private final EventCounts events;
    // The leader's offsets when the request was sent.
    private final long logStart;
    private final long localStart;
    private final long highWatermark;

    /// @param timestampMs epoch ms, or [OffsetForTime#MAX_TIMESTAMP]
    TimeSearch(Replica leader, long timestampMs, EventCounts events) {
        this.leader = leader;
        this.timestampMs = timestampMs;
        this.events = events;
        this.logStart = leader.log().logStartOffset();
        this.localStart = leader.log().localStartOffset();
        this.highWatermark = leader.log().highWatermark();
    }

    void run(ClusterClient client, Runnable onEnd) {
        RemotePartitionId id = leader.partition().id;
        var partition =
                new ListOffsetsRequest.ListOffsetsPartition()
                        .partitionIndex(id.partition())
                        .currentLeaderEpoch(leader.local().leadership().epoch())
                        .timestamp(timestampMs);
        var topic =
                new ListOffsetsRequest.ListOffsetsTopic()
                        .name(id.topic())
                        .partitions(List.of(partition));
        client.send(
                ClusterPlan.brokerAddress(leader.node().id),
                Apis.LIST_OFFSETS,
                _ ->
                        new ListOffsetsRequest()
                                .replicaId(-1)
                                .timeoutMs(TIMEOUT_MS)
                                .topics(List.of(topic)),
                outcome -> {
                    // The request names the topic, so another incarnation might have responded.
                    if (outcome instanceof PeerOutcome.Responded<ListOffsetsResponse> responded
                            && leader.isCurrent()
                            && leader.partition().isPredictable()) {
                        onResponse(
                                responded.response().topics().getFirst().partitions().getFirst());
                    }
                    onEnd.run();
                });
    }

    private void onResponse(ListOffsetsPartitionResponse found) {
        ErrorCode error = ErrorCode.of(found.errorCode());
        if (error != ErrorCode.NONE) {
            // As in Kafka, a missing or damaged object is an unknown error.
            check(
                    error.retriable() || error == ErrorCode.UNKNOWN_SERVER_ERROR,
                    found,
                    "the error is unexpected");
            return;
        }
        if (Exemption.LARGEST_TIMESTAMP_OUTSIDE_LOG.appliesIf(
                timestampMs == OffsetForTime.MAX_TIMESTAMP && found.offset() < logStart)) {
            return;
        }
        CommittedLog committed = leader.partition().committed;
        long retainedFrom = leader.partition().retainedFrom();
        if (found.offset() >= 0) {
            check(found.offset() >= logStart, found, "the offset lies before the log start");
            check(
                    committed.at(found.offset()).timestampMs == found.timestamp()
                            && found.timestamp() >= timestampMs,
                    found,
                    "the timestamp differs");
            events.count(TierEvent.REMOTE_SEARCH_BY_TIME, found.offset() < localStart ? 1 : 0);
        }
        if (timestampMs != OffsetForTime.MAX_TIMESTAMP) {
            long until = found.offset() < 0 ? highWatermark : found.offset();
            for (CommittedLog.Batch batch : committed.between(retainedFrom, until)) {
                check(batch.timestampMs < timestampMs, found, batch);
            }
        } else {
            for (CommittedLog.Batch batch : committed.between(retainedFrom, highWatermark)) {
                check(batch.timestampMs <= found.timestamp(), found, batch);
            }
        }
    }

    /// @param objection a reason, or the batch that is a better result
    private void check(boolean holds, ListOffsetsPartitionResponse found, Object objection) {
        ViolationException.check(
                holds,
                SEARCHES_CORRECT,
                "the search for timestamp %d in %s returned %s, which is wrong: %s",
                timestampMs,
                leader,
                found,
                objection);
    }
}
