package dev.odradek.raft.driver;

import dev.odradek.raft.core.Effect;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.RaftEvent;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.message.AddRaftVoterResponse;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.BeginQuorumEpochResponse;
import dev.odradek.wire.message.EndQuorumEpochResponse;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchSnapshotResponse;
import dev.odradek.wire.message.RemoveRaftVoterResponse;
import dev.odradek.wire.message.UpdateRaftVoterResponse;
import dev.odradek.wire.message.VoteResponse;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts the outcomes of requests to other replicas into core events. A response without the
/// requested partition counts as a failed request.
final class InboundResponses {
    private static final String KRAFT_VERSION = "kraft.version";

    private InboundResponses() {}

    /// Returns the event for the outcome of a request.
    static RaftEvent event(Effect.Send send, QuorumPeers.Outcome outcome) {
        if (send.request() instanceof Effect.Request.Probe) {
            return new RaftEvent.ProbeResponded(send.to(), send.number(), probeResult(outcome));
        }
        return switch (outcome) {
            case QuorumPeers.Outcome.Failed f ->
                    new RaftEvent.RequestFailed(send.to(), send.number(), f.connectionRefused());
            case QuorumPeers.Outcome.Unsupported _ -> unsupported(send);
            case QuorumPeers.Outcome.Responded a ->
                    switch (a.response()) {
                        case VoteResponse r -> fromVoteResponse(send, r);
                        case BeginQuorumEpochResponse r -> fromBeginEpochResponse(send, r);
                        case EndQuorumEpochResponse r -> fromEndEpochResponse(send, r);
                        case FetchResponse r -> fromFetchResponse(send, r);
                        case FetchSnapshotResponse r -> fromSnapshotResponse(send, r);
                        case ApiVersionsResponse r -> fromVersionsResponse(send, r);
                        case UpdateRaftVoterResponse r -> fromUpdateVoterResponse(send, r);
                        case AddRaftVoterResponse r -> fromMembershipResponse(send, r.errorCode());
                        case RemoveRaftVoterResponse r ->
                                fromMembershipResponse(send, r.errorCode());
                        default -> failed(send);
                    };
        };
    }

    private static ErrorCode probeResult(QuorumPeers.Outcome outcome) {
        if (!(outcome instanceof QuorumPeers.Outcome.Responded(VoteResponse r))) {
            return ErrorCode.NETWORK_EXCEPTION;
        }
        if (r.errorCode() != 0) {
            return ErrorCode.of(r.errorCode());
        }
        return r.topics().isEmpty() || r.topics().getFirst().partitions().isEmpty()
                ? ErrorCode.NETWORK_EXCEPTION
                : ErrorCode.of(r.topics().getFirst().partitions().getFirst().errorCode());
    }

    private static RaftEvent failed(Effect.Send send) {
        return new RaftEvent.RequestFailed(send.to(), send.number(), false);
    }

    private static RaftEvent unsupported(Effect.Send send) {
        return switch (send.request()) {
            case Effect.Request.Vote vote ->
                    new RaftEvent.VoteResponded(
                            send.to(),
                            send.number(),
                            ErrorCode.UNSUPPORTED_VERSION,
                            new RaftEvent.LeaderHint(-1, vote.epoch(), List.of()),
                            false);
            case Effect.Request.UpdateVoter _,
                    Effect.Request.AddVoter _,
                    Effect.Request.RemoveVoter _ ->
                    fromMembershipResponse(send, ErrorCode.UNSUPPORTED_VERSION.code());
            case Effect.Request.BeginEpoch _,
                    Effect.Request.EndEpoch _,
                    Effect.Request.Fetch _,
                    Effect.Request.FetchSnapshot _,
                    Effect.Request.Versions _,
                    Effect.Request.Probe _ ->
                    failed(send);
        };
    }

    private static RaftEvent fromVoteResponse(Effect.Send send, VoteResponse r) {
        if (r.errorCode() != 0
                || r.topics().isEmpty()
                || r.topics().getFirst().partitions().isEmpty()) {
            return failed(send);
        }
        VoteResponse.PartitionData p = r.topics().getFirst().partitions().getFirst();
        var endpoints = new ArrayList<QuorumEndpoint>();
        for (VoteResponse.NodeEndpoint e : r.nodeEndpoints()) {
            add(endpoints, send, e.nodeId(), p.leaderId(), e.host(), e.port());
        }
        return new RaftEvent.VoteResponded(
                send.to(),
                send.number(),
                ErrorCode.of(p.errorCode()),
                new RaftEvent.LeaderHint(p.leaderId(), p.leaderEpoch(), endpoints),
                p.voteGranted());
    }

    private static RaftEvent fromBeginEpochResponse(Effect.Send send, BeginQuorumEpochResponse r) {
        if (r.errorCode() != 0
                || r.topics().isEmpty()
                || r.topics().getFirst().partitions().isEmpty()) {
            return failed(send);
        }
        BeginQuorumEpochResponse.PartitionData p = r.topics().getFirst().partitions().getFirst();
        var endpoints = new ArrayList<QuorumEndpoint>();
        for (BeginQuorumEpochResponse.NodeEndpoint e : r.nodeEndpoints()) {
            add(endpoints, send, e.nodeId(), p.leaderId(), e.host(), e.port());
        }
        return new RaftEvent.BeginEpochResponded(
                send.to(),
                send.number(),
                ErrorCode.of(p.errorCode()),
                new RaftEvent.LeaderHint(p.leaderId(), p.leaderEpoch(), endpoints));
    }

    private static RaftEvent fromEndEpochResponse(Effect.Send send, EndQuorumEpochResponse r) {
        if (r.errorCode() != 0
                || r.topics().isEmpty()
                || r.topics().getFirst().partitions().isEmpty()) {
            return failed(send);
        }
        EndQuorumEpochResponse.PartitionData p = r.topics().getFirst().partitions().getFirst();
        var endpoints = new ArrayList<QuorumEndpoint>();
        for (EndQuorumEpochResponse.NodeEndpoint e : r.nodeEndpoints()) {
            add(endpoints, send, e.nodeId(), p.leaderId(), e.host(), e.port());
        }
        return new RaftEvent.EndEpochResponded(
                send.to(),
                send.number(),
                ErrorCode.of(p.errorCode()),
                new RaftEvent.LeaderHint(p.leaderId(), p.leaderEpoch(), endpoints));
    }

    private static RaftEvent fromFetchResponse(Effect.Send send, FetchResponse r) {
        if (r.errorCode() != 0
                || r.responses().isEmpty()
                || r.responses().getFirst().partitions().isEmpty()
                || isCorrupt(send, r.responses().getFirst().partitions().getFirst().records())) {
            return failed(send);
        }
        FetchResponse.PartitionData p = r.responses().getFirst().partitions().getFirst();
        int leaderId = p.currentLeader().leaderId();
        var endpoints = new ArrayList<QuorumEndpoint>();
        for (FetchResponse.NodeEndpoint e : r.nodeEndpoints()) {
            add(endpoints, send, e.nodeId(), leaderId, e.host(), e.port());
        }
        boolean diverges = p.divergingEpoch().epoch() >= 0 && p.divergingEpoch().endOffset() >= 0;
        boolean needsSnapshot = p.snapshotId().epoch() >= 0 && p.snapshotId().endOffset() >= 0;
        RecordBytes records = p.records();
        return new RaftEvent.FetchResponded(
                send.to(),
                send.number(),
                ErrorCode.of(p.errorCode()),
                new RaftEvent.LeaderHint(leaderId, p.currentLeader().leaderEpoch(), endpoints),
                p.highWatermark(),
                diverges
                        ? new OffsetAndEpoch(
                                p.divergingEpoch().endOffset(), p.divergingEpoch().epoch())
                        : null,
                needsSnapshot
                        ? new OffsetAndEpoch(p.snapshotId().endOffset(), p.snapshotId().epoch())
                        : null,
                records == null ? new BufferedRecords(Unpooled.EMPTY_BUFFER) : records);
    }

    /// Whether the first batch of the fetched records is truncated, corrupt or of an impossible
    /// epoch, so that nothing can be appended. The sender is then treated as unresponsive: the
    /// fetch is retried after a backoff, and if the sender is the leader, an election may start.
    private static boolean isCorrupt(Effect.Send send, @Nullable RecordBytes records) {
        if (!(records instanceof BufferedRecords(var buffer)) || !buffer.isReadable()) {
            return false;
        }
        var scanner = new BatchScanner().over(buffer);
        if (!scanner.next() || !scanner.batch().isCrcValid()) {
            return true;
        }
        int epoch = scanner.batch().partitionLeaderEpoch();
        return send.request() instanceof Effect.Request.Fetch fetch
                && (epoch > fetch.epoch() || epoch < fetch.lastEpoch());
    }

    private static RaftEvent fromSnapshotResponse(Effect.Send send, FetchSnapshotResponse r) {
        if (r.errorCode() == ErrorCode.UNKNOWN_SERVER_ERROR.code()) {
            return snapshotNotFound(send);
        }
        if (r.errorCode() != 0
                || r.topics().isEmpty()
                || r.topics().getFirst().partitions().isEmpty()) {
            return failed(send);
        }
        FetchSnapshotResponse.PartitionSnapshot p = r.topics().getFirst().partitions().getFirst();
        int leaderId = p.currentLeader().leaderId();
        var endpoints = new ArrayList<QuorumEndpoint>();
        for (FetchSnapshotResponse.NodeEndpoint e : r.nodeEndpoints()) {
            add(endpoints, send, e.nodeId(), leaderId, e.host(), e.port());
        }
        return new RaftEvent.SnapshotResponded(
                send.to(),
                send.number(),
                ErrorCode.of(p.errorCode()),
                new RaftEvent.LeaderHint(leaderId, p.currentLeader().leaderEpoch(), endpoints),
                new OffsetAndEpoch(p.snapshotId().endOffset(), p.snapshotId().epoch()),
                p.position(),
                p.size(),
                p.unalignedRecords());
    }

    /// Kafka 4.4 fails to serialize any partition error of FetchSnapshot, and sends a top-level
    /// UNKNOWN_SERVER_ERROR instead (KAFKA-21908). Repeating the request would never end if the
    /// snapshot was deleted, whereas the Fetch that follows this event reveals any cause.
    private static RaftEvent snapshotNotFound(Effect.Send send) {
        return new RaftEvent.SnapshotResponded(
                send.to(),
                send.number(),
                ErrorCode.SNAPSHOT_NOT_FOUND,
                new RaftEvent.LeaderHint(-1, -1, List.of()),
                new OffsetAndEpoch(0, 0),
                0,
                0,
                BufferedRecords.EMPTY);
    }

    private static RaftEvent fromVersionsResponse(Effect.Send send, ApiVersionsResponse r) {
        short min = 0;
        short max = 0;
        for (ApiVersionsResponse.SupportedFeatureKey feature : r.supportedFeatures()) {
            if (feature.name().equals(KRAFT_VERSION)) {
                min = feature.minVersion();
                max = feature.maxVersion();
            }
        }
        return new RaftEvent.VersionsResponded(
                send.to(), send.number(), ErrorCode.of(r.errorCode()), min, max);
    }

    private static RaftEvent fromUpdateVoterResponse(Effect.Send send, UpdateRaftVoterResponse r) {
        var leader = r.currentLeader();
        List<QuorumEndpoint> endpoints =
                leader.host().isEmpty()
                        ? List.of()
                        : List.of(
                                new QuorumEndpoint(
                                        send.endpoints().getFirst().listener(),
                                        leader.host(),
                                        leader.port()));
        return new RaftEvent.MembershipResponded(
                send.to(),
                send.number(),
                ErrorCode.of(r.errorCode()),
                new RaftEvent.LeaderHint(leader.leaderId(), leader.leaderEpoch(), endpoints));
    }

    private static RaftEvent fromMembershipResponse(Effect.Send send, short errorCode) {
        return new RaftEvent.MembershipResponded(
                send.to(), send.number(), ErrorCode.of(errorCode), null);
    }

    /// Adds a leader endpoint. Responses omit the listener name, so the request's listener is used.
    private static void add(
            List<QuorumEndpoint> endpoints,
            Effect.Send send,
            int nodeId,
            int leaderId,
            String host,
            int port) {
        if (nodeId == leaderId && nodeId >= 0) {
            endpoints.add(new QuorumEndpoint(send.endpoints().getFirst().listener(), host, port));
        }
    }
}
