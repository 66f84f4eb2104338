package dev.odradek.raft.driver;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import dev.odradek.raft.core.Effect;
import dev.odradek.raft.core.RaftCore;
import dev.odradek.raft.core.RaftEvent;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AddRaftVoterRequest;
import dev.odradek.wire.message.AddRaftVoterResponse;
import dev.odradek.wire.message.BeginQuorumEpochRequest;
import dev.odradek.wire.message.BeginQuorumEpochResponse;
import dev.odradek.wire.message.DescribeQuorumRequest;
import dev.odradek.wire.message.DescribeQuorumResponse;
import dev.odradek.wire.message.EndQuorumEpochRequest;
import dev.odradek.wire.message.EndQuorumEpochResponse;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchSnapshotRequest;
import dev.odradek.wire.message.FetchSnapshotResponse;
import dev.odradek.wire.message.RemoveRaftVoterRequest;
import dev.odradek.wire.message.RemoveRaftVoterResponse;
import dev.odradek.wire.message.UpdateRaftVoterRequest;
import dev.odradek.wire.message.UpdateRaftVoterResponse;
import dev.odradek.wire.message.VoteRequest;
import dev.odradek.wire.message.VoteResponse;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Handles requests from other nodes to the metadata quorum. The methods may be called from any
/// thread. The response callback runs on the quorum's task queue, or on the calling thread if that
/// queue is full or closed.
public final class QuorumRequests {
    private static final RateLimitedLog rejections =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(QuorumRequests.class));

    private final String clusterId;
    private final Clock clock;
    private final QuorumLoop loop;
    private final RaftCore core;
    private final MetadataStore store;
    private final OutboundResponses responses;

    QuorumRequests(
            String clusterId, Clock clock, QuorumLoop loop, RaftCore core, MetadataStore store) {
        this.clusterId = clusterId;
        this.clock = clock;
        this.loop = loop;
        this.core = core;
        this.store = store;
        this.responses = new OutboundResponses(core, store);
    }

    public void vote(VoteRequest request, RequestOrigin origin, Consumer<VoteResponse> onDone) {
        handle(
                request.clusterId(),
                number -> InboundRequests.vote(number, request),
                result -> responses.vote(result, origin),
                error -> new VoteResponse().errorCode(error.code()),
                onDone);
    }

    public void beginQuorumEpoch(
            BeginQuorumEpochRequest request,
            RequestOrigin origin,
            Consumer<BeginQuorumEpochResponse> onDone) {
        handle(
                request.clusterId(),
                number -> InboundRequests.beginEpoch(number, request),
                result -> responses.beginEpoch(result, origin),
                error -> new BeginQuorumEpochResponse().errorCode(error.code()),
                onDone);
    }

    public void endQuorumEpoch(
            EndQuorumEpochRequest request,
            RequestOrigin origin,
            Consumer<EndQuorumEpochResponse> onDone) {
        handle(
                request.clusterId(),
                number -> InboundRequests.endEpoch(number, request),
                result -> responses.endEpoch(result, origin),
                error -> new EndQuorumEpochResponse().errorCode(error.code()),
                onDone);
    }

    /// Handles a fetch of the metadata log. The returned records are in a heap buffer that needs no
    /// release.
    public void fetch(FetchRequest request, RequestOrigin origin, Consumer<FetchResponse> onDone) {
        handle(
                request.clusterId(),
                number -> InboundRequests.fetch(number, request),
                result -> responses.fetch(result, origin),
                error -> new FetchResponse().errorCode(error.code()),
                loop.contacts()
                        .onFetch(InboundRequests.replicaId(request), request.maxWaitMs(), onDone));
    }

    /// Handles a snapshot fetch. The returned bytes are in a heap buffer that needs no release.
    public void fetchSnapshot(
            FetchSnapshotRequest request,
            RequestOrigin origin,
            Consumer<FetchSnapshotResponse> onDone) {
        FetchSnapshotRequest.PartitionSnapshot unknown = InboundRequests.unknownPartition(request);
        if (unknown != null) {
            String topic = request.topics().getFirst().name();
            loop.offer(
                    () -> onDone.accept(responses.unknownSnapshot(topic, unknown, origin)),
                    () -> onDone.accept(snapshotError(ErrorCode.BROKER_NOT_AVAILABLE)));
            return;
        }
        handle(
                request.clusterId(),
                number -> InboundRequests.snapshot(number, request, store),
                result -> responses.fetchSnapshot(result, origin),
                QuorumRequests::snapshotError,
                loop.contacts().onFetch(request.replicaId(), 0, onDone));
    }

    private static FetchSnapshotResponse snapshotError(ErrorCode error) {
        return new FetchSnapshotResponse().errorCode(error.code());
    }

    public void describeQuorum(
            DescribeQuorumRequest request,
            RequestOrigin origin,
            Consumer<DescribeQuorumResponse> onDone) {
        loop.offer(
                () ->
                        onDone.accept(
                                QuorumDescription.of(
                                        core,
                                        request,
                                        origin.apiVersion(),
                                        loop.nowMs(),
                                        clock.wallMs())),
                () ->
                        onDone.accept(
                                new DescribeQuorumResponse()
                                        .errorCode(ErrorCode.BROKER_NOT_AVAILABLE.code())));
    }

    /// Adds a voter. Responds when the new voter set is committed, or, if the request's
    /// `ackWhenCommitted` is false, as soon as the leader has accepted the change.
    public void addRaftVoter(
            AddRaftVoterRequest request,
            RequestOrigin origin,
            Consumer<AddRaftVoterResponse> onDone) {
        handle(
                request.clusterId(),
                number -> InboundRequests.addVoter(number, request),
                VoterResponses::added,
                VoterResponses::addError,
                onDone);
    }

    /// Removes a voter. Responds when the new voter set is committed. A leader that removes itself
    /// resigns at that point.
    public void removeRaftVoter(
            RemoveRaftVoterRequest request,
            RequestOrigin origin,
            Consumer<RemoveRaftVoterResponse> onDone) {
        handle(
                request.clusterId(),
                number -> InboundRequests.removeVoter(number, request),
                VoterResponses::removed,
                VoterResponses::removeError,
                onDone);
    }

    /// Updates a voter's endpoints and supported versions. Responds before the change is committed.
    public void updateRaftVoter(
            UpdateRaftVoterRequest request,
            RequestOrigin origin,
            Consumer<UpdateRaftVoterResponse> onDone) {
        handle(
                request.clusterId(),
                number -> InboundRequests.updateVoter(number, request),
                result -> VoterResponses.updated(core, result, origin),
                error -> new UpdateRaftVoterResponse().errorCode(error.code()),
                onDone);
    }

    /// Upgrades `kraft.version`. The upgrade writes the voter set to the log, so that voters can be
    /// added and removed afterwards. May be called from any thread.
    ///
    /// @param epoch the epoch in which the caller was notified that it leads
    /// @param validateOnly whether to only validate the upgrade
    /// @param onDone called with NONE once the upgrade is committed, or immediately if there is
    ///   nothing to do
    public void upgradeKraftVersion(
            int epoch, short version, boolean validateOnly, Consumer<KraftUpgradeResult> onDone) {
        handle(
                null,
                number -> new RaftEvent.KraftUpgradeRequested(number, epoch, version, validateOnly),
                KraftUpgradeResult::of,
                KraftUpgradeResult::failed,
                onDone);
    }

    private interface ToResponse<R> {
        R of(Effect.Response result) throws IOException;
    }

    private <R> void handle(
            @Nullable String requestClusterId,
            PendingResponses.ToEvent toEvent,
            ToResponse<R> toResponse,
            Function<ErrorCode, R> toError,
            Consumer<R> onDone) {
        loop.offer(
                () -> {
                    if (requestClusterId != null && !requestClusterId.equals(clusterId)) {
                        logOtherCluster(requestClusterId);
                        onDone.accept(toError.apply(ErrorCode.INCONSISTENT_CLUSTER_ID));
                    } else if (!loop.handleRequest(
                            toEvent, result -> onDone.accept(toResponse.of(result)))) {
                        onDone.accept(toError.apply(ErrorCode.INVALID_REQUEST));
                    }
                },
                () -> onDone.accept(toError.apply(ErrorCode.BROKER_NOT_AVAILABLE)));
    }

    private void logOtherCluster(String requestClusterId) {
        rejections.warn(() ->
                "Rejected a quorum request for cluster ID %s, because this node belongs to cluster %s. The sender has another cluster's directory or controller addresses"
                        .formatted(LogText.quoted(requestClusterId), clusterId));
    }
}
