package dev.odradek.raft.driver;

import dev.odradek.raft.core.Effect;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AddRaftVoterRequest;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.BeginQuorumEpochRequest;
import dev.odradek.wire.message.EndQuorumEpochRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchSnapshotRequest;
import dev.odradek.wire.message.RemoveRaftVoterRequest;
import dev.odradek.wire.message.UpdateRaftVoterRequest;
import dev.odradek.wire.message.VoteRequest;
import java.util.ArrayList;
import java.util.List;

/// Converts the core's requests to other replicas into protocol messages. Source: Kafka class
/// RaftUtil.
final class OutboundRequests {
    private static final int FETCH_WAIT_MS_MAX = 500;
    private static final int ADD_TIMEOUT_MS = 2_000;
    private static final String SOFTWARE = "odradek";

    private final String clusterId;
    private final VoterNode local;

    OutboundRequests(String clusterId, VoterNode local) {
        this.clusterId = clusterId;
        this.local = local;
    }

    /// @param missesAdvertised see [NodeRoutes#missesAdvertised]
    Message message(Effect.Request request, boolean missesAdvertised) {
        return switch (request) {
            case Effect.Request.Vote r -> vote(r);
            case Effect.Request.BeginEpoch r -> beginEpoch(r);
            case Effect.Request.EndEpoch r -> endEpoch(r);
            case Effect.Request.Fetch r -> fetch(r, missesAdvertised);
            case Effect.Request.FetchSnapshot r -> fetchSnapshot(r);
            case Effect.Request.Versions _ -> versions();
            case Effect.Request.Probe r -> probe(r);
            case Effect.Request.UpdateVoter r -> updateVoter(r);
            case Effect.Request.AddVoter _ -> addVoter();
            case Effect.Request.RemoveVoter r -> removeVoter(r);
        };
    }

    static ApiVersionsRequest versions() {
        return new ApiVersionsRequest().clientSoftwareName(SOFTWARE).clientSoftwareVersion("1");
    }

    /// Builds a vote request for the epoch that this node already leads, so the result does not
    /// matter. Kafka checks the cluster ID, the node ID and the directory ID in it since 3.9, which
    /// has no pre-vote.
    private VoteRequest probe(Effect.Request.Probe r) {
        return vote(new Effect.Request.Vote(r.recipient(), r.epoch(), OffsetAndEpoch.ZERO, false));
    }

    private VoteRequest vote(Effect.Request.Vote r) {
        var partition =
                new VoteRequest.PartitionData()
                        .replicaEpoch(r.epoch())
                        .replicaId(local.key().id())
                        .replicaDirectoryId(local.key().directoryId())
                        .voterDirectoryId(r.recipient().directoryId())
                        .lastOffsetEpoch(r.lastOffset().epoch())
                        .lastOffset(r.lastOffset().offset())
                        .preVote(r.preVote());
        return new VoteRequest()
                .clusterId(clusterId)
                .voterId(r.recipient().id())
                .topics(
                        List.of(
                                new VoteRequest.TopicData()
                                        .topicName(InternalTopics.CLUSTER_METADATA)
                                        .partitions(List.of(partition))));
    }

    private BeginQuorumEpochRequest beginEpoch(Effect.Request.BeginEpoch r) {
        var partition =
                new BeginQuorumEpochRequest.PartitionData()
                        .leaderId(local.key().id())
                        .leaderEpoch(r.epoch())
                        .voterDirectoryId(r.recipient().directoryId());
        var endpoints = new ArrayList<BeginQuorumEpochRequest.LeaderEndpoint>();
        for (QuorumEndpoint e : local.endpoints()) {
            endpoints.add(
                    new BeginQuorumEpochRequest.LeaderEndpoint()
                            .name(e.listener())
                            .host(e.host())
                            .port(e.port()));
        }
        return new BeginQuorumEpochRequest()
                .clusterId(clusterId)
                .voterId(r.recipient().id())
                .leaderEndpoints(endpoints)
                .topics(
                        List.of(
                                new BeginQuorumEpochRequest.TopicData()
                                        .topicName(InternalTopics.CLUSTER_METADATA)
                                        .partitions(List.of(partition))));
    }

    private EndQuorumEpochRequest endEpoch(Effect.Request.EndEpoch r) {
        var ids = new ArrayList<Integer>();
        var candidates = new ArrayList<EndQuorumEpochRequest.ReplicaInfo>();
        for (ReplicaKey key : r.preferred()) {
            ids.add(key.id());
            candidates.add(
                    new EndQuorumEpochRequest.ReplicaInfo()
                            .candidateId(key.id())
                            .candidateDirectoryId(key.directoryId()));
        }
        var endpoints = new ArrayList<EndQuorumEpochRequest.LeaderEndpoint>();
        for (QuorumEndpoint e : local.endpoints()) {
            endpoints.add(
                    new EndQuorumEpochRequest.LeaderEndpoint()
                            .name(e.listener())
                            .host(e.host())
                            .port(e.port()));
        }
        var partition =
                new EndQuorumEpochRequest.PartitionData()
                        .leaderId(local.key().id())
                        .leaderEpoch(r.epoch())
                        .preferredSuccessors(ids)
                        .preferredCandidates(candidates);
        return new EndQuorumEpochRequest()
                .clusterId(clusterId)
                .leaderEndpoints(endpoints)
                .topics(
                        List.of(
                                new EndQuorumEpochRequest.TopicData()
                                        .topicName(InternalTopics.CLUSTER_METADATA)
                                        .partitions(List.of(partition))));
    }

    private FetchRequest fetch(Effect.Request.Fetch r, boolean missesAdvertised) {
        var partition =
                new FetchRequest.FetchPartition()
                        .currentLeaderEpoch(r.epoch())
                        .fetchOffset(r.offset())
                        .lastFetchedEpoch(r.lastEpoch())
                        .replicaDirectoryId(local.key().directoryId())
                        .highWatermark(r.highWatermark());
        return new FetchRequest()
                .unknownTaggedFields(
                        missesAdvertised
                                ? List.of(PrivateTag.MISSES_ADVERTISED.field(new byte[0]))
                                : List.of())
                .clusterId(clusterId)
                .replicaState(new FetchRequest.ReplicaState().replicaId(local.key().id()))
                .maxWaitMs(FETCH_WAIT_MS_MAX)
                .maxBytes(r.bytesMax())
                .topics(
                        List.of(
                                new FetchRequest.FetchTopic()
                                        .topic(InternalTopics.CLUSTER_METADATA)
                                        .topicId(Uuid.METADATA_TOPIC)
                                        .partitions(List.of(partition))));
    }

    private FetchSnapshotRequest fetchSnapshot(Effect.Request.FetchSnapshot r) {
        var partition =
                new FetchSnapshotRequest.PartitionSnapshot()
                        .currentLeaderEpoch(r.epoch())
                        .snapshotId(
                                new FetchSnapshotRequest.SnapshotId()
                                        .endOffset(r.id().offset())
                                        .epoch(r.id().epoch()))
                        .position(r.position())
                        .replicaDirectoryId(local.key().directoryId());
        return new FetchSnapshotRequest()
                .clusterId(clusterId)
                .replicaId(local.key().id())
                .maxBytes(r.bytesMax())
                .topics(
                        List.of(
                                new FetchSnapshotRequest.TopicSnapshot()
                                        .name(InternalTopics.CLUSTER_METADATA)
                                        .partitions(List.of(partition))));
    }

    private UpdateRaftVoterRequest updateVoter(Effect.Request.UpdateVoter r) {
        var listeners = new ArrayList<UpdateRaftVoterRequest.Listener>();
        for (QuorumEndpoint e : local.endpoints()) {
            listeners.add(
                    new UpdateRaftVoterRequest.Listener()
                            .name(e.listener())
                            .host(e.host())
                            .port(e.port()));
        }
        return new UpdateRaftVoterRequest()
                .clusterId(clusterId)
                .currentLeaderEpoch(r.epoch())
                .voterId(local.key().id())
                .voterDirectoryId(local.key().directoryId())
                .listeners(listeners)
                .kRaftVersionFeature(
                        new UpdateRaftVoterRequest.KRaftVersionFeature()
                                .minSupportedVersion(local.kraftVersionMin())
                                .maxSupportedVersion(local.kraftVersionMax()));
    }

    /// Builds an AddRaftVoter request that the leader acknowledges before the change is committed.
    /// Waiting could stall, because the commit may depend on this replica's own fetches.
    private AddRaftVoterRequest addVoter() {
        var listeners = new ArrayList<AddRaftVoterRequest.Listener>();
        for (QuorumEndpoint e : local.endpoints()) {
            listeners.add(
                    new AddRaftVoterRequest.Listener()
                            .name(e.listener())
                            .host(e.host())
                            .port(e.port()));
        }
        return new AddRaftVoterRequest()
                .clusterId(clusterId)
                .timeoutMs(ADD_TIMEOUT_MS)
                .voterId(local.key().id())
                .voterDirectoryId(local.key().directoryId())
                .listeners(listeners)
                .ackWhenCommitted(false);
    }

    private RemoveRaftVoterRequest removeVoter(Effect.Request.RemoveVoter r) {
        return new RemoveRaftVoterRequest()
                .clusterId(clusterId)
                .voterId(r.voter().id())
                .voterDirectoryId(r.voter().directoryId());
    }
}
