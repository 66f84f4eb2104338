package dev.odradek.raft.driver;

import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.RaftEvent;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AddRaftVoterRequest;
import dev.odradek.wire.message.BeginQuorumEpochRequest;
import dev.odradek.wire.message.EndQuorumEpochRequest;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchSnapshotRequest;
import dev.odradek.wire.message.RemoveRaftVoterRequest;
import dev.odradek.wire.message.UpdateRaftVoterRequest;
import dev.odradek.wire.message.VoteRequest;
import java.io.IOException;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Converts requests from other replicas into core events. The methods for requests that name
/// partitions return null unless the request is for exactly one partition: partition 0 of the
/// metadata topic.
final class InboundRequests {
    private static final int PARTITION = 0;

    private InboundRequests() {}

    static RaftEvent.@Nullable VoteRequested vote(long replyTo, VoteRequest request) {
        if (request.topics().size() != 1
                || !isMetadata(request.topics().getFirst().topicName())
                || request.topics().getFirst().partitions().size() != 1) {
            return null;
        }
        VoteRequest.PartitionData p = request.topics().getFirst().partitions().getFirst();
        if (p.partitionIndex() != PARTITION) {
            return null;
        }
        return new RaftEvent.VoteRequested(
                replyTo,
                new ReplicaKey(p.replicaId(), p.replicaDirectoryId()),
                p.replicaEpoch(),
                new OffsetAndEpoch(p.lastOffset(), p.lastOffsetEpoch()),
                p.preVote(),
                recipient(request.voterId(), p.voterDirectoryId()));
    }

    static RaftEvent.@Nullable BeginEpochRequested beginEpoch(
            long replyTo, BeginQuorumEpochRequest request) {
        if (request.topics().size() != 1
                || !isMetadata(request.topics().getFirst().topicName())
                || request.topics().getFirst().partitions().size() != 1) {
            return null;
        }
        BeginQuorumEpochRequest.PartitionData p =
                request.topics().getFirst().partitions().getFirst();
        if (p.partitionIndex() != PARTITION) {
            return null;
        }
        var endpoints = new ArrayList<QuorumEndpoint>();
        for (BeginQuorumEpochRequest.LeaderEndpoint e : request.leaderEndpoints()) {
            endpoints.add(new QuorumEndpoint(e.name(), e.host(), e.port()));
        }
        return new RaftEvent.BeginEpochRequested(
                replyTo,
                p.leaderId(),
                p.leaderEpoch(),
                endpoints,
                recipient(request.voterId(), p.voterDirectoryId()));
    }

    static RaftEvent.@Nullable EndEpochRequested endEpoch(
            long replyTo, EndQuorumEpochRequest request) {
        if (request.topics().size() != 1
                || !isMetadata(request.topics().getFirst().topicName())
                || request.topics().getFirst().partitions().size() != 1) {
            return null;
        }
        EndQuorumEpochRequest.PartitionData p = request.topics().getFirst().partitions().getFirst();
        if (p.partitionIndex() != PARTITION) {
            return null;
        }
        var endpoints = new ArrayList<QuorumEndpoint>();
        for (EndQuorumEpochRequest.LeaderEndpoint e : request.leaderEndpoints()) {
            endpoints.add(new QuorumEndpoint(e.name(), e.host(), e.port()));
        }
        var preferred = new ArrayList<ReplicaKey>();
        for (EndQuorumEpochRequest.ReplicaInfo candidate : p.preferredCandidates()) {
            preferred.add(
                    new ReplicaKey(candidate.candidateId(), candidate.candidateDirectoryId()));
        }
        if (preferred.isEmpty()) {
            for (int id : p.preferredSuccessors()) {
                preferred.add(ReplicaKey.of(id));
            }
        }
        return new RaftEvent.EndEpochRequested(
                replyTo, p.leaderId(), p.leaderEpoch(), endpoints, preferred);
    }

    static RaftEvent.@Nullable FetchRequested fetch(long replyTo, FetchRequest request) {
        if (request.topics().size() != 1 || request.topics().getFirst().partitions().size() != 1) {
            return null;
        }
        FetchRequest.FetchTopic topic = request.topics().getFirst();
        FetchRequest.FetchPartition p = topic.partitions().getFirst();
        boolean named = topic.topicId().equals(Uuid.METADATA_TOPIC) || isMetadata(topic.topic());
        if (!named || p.partition() != PARTITION) {
            return null;
        }
        return new RaftEvent.FetchRequested(
                replyTo,
                new ReplicaKey(replicaId(request), p.replicaDirectoryId()),
                p.currentLeaderEpoch(),
                p.fetchOffset(),
                p.lastFetchedEpoch(),
                p.highWatermark(),
                request.maxWaitMs(),
                request.maxBytes(),
                PrivateTag.MISSES_ADVERTISED.find(request.unknownTaggedFields()) != null);
    }

    /// Returns the sender's node ID, whose field depends on the request's version.
    static int replicaId(FetchRequest request) {
        return request.replicaState().replicaId() >= 0
                ? request.replicaState().replicaId()
                : request.replicaId();
    }

    static RaftEvent.@Nullable SnapshotRequested snapshot(
            long replyTo, FetchSnapshotRequest request, MetadataStore store) throws IOException {
        FetchSnapshotRequest.PartitionSnapshot p = onlyPartition(request);
        if (p == null) {
            return null;
        }
        var id = new OffsetAndEpoch(p.snapshotId().endOffset(), p.snapshotId().epoch());
        return new RaftEvent.SnapshotRequested(
                replyTo,
                new ReplicaKey(request.replicaId(), p.replicaDirectoryId()),
                p.currentLeaderEpoch(),
                id,
                p.position(),
                request.maxBytes(),
                store.hasSnapshot(id) ? store.snapshotFiles().sizeBytes(id) : null);
    }

    static RaftEvent addVoter(long replyTo, AddRaftVoterRequest request) {
        var endpoints = new ArrayList<QuorumEndpoint>();
        for (AddRaftVoterRequest.Listener e : request.listeners()) {
            endpoints.add(new QuorumEndpoint(e.name(), e.host(), e.port()));
        }
        return new RaftEvent.AddVoterRequested(
                replyTo,
                new VoterNode(
                        new ReplicaKey(request.voterId(), request.voterDirectoryId()),
                        endpoints,
                        (short) 0,
                        (short) 0),
                request.ackWhenCommitted());
    }

    static RaftEvent removeVoter(long replyTo, RemoveRaftVoterRequest request) {
        return new RaftEvent.RemoveVoterRequested(
                replyTo, new ReplicaKey(request.voterId(), request.voterDirectoryId()));
    }

    static RaftEvent updateVoter(long replyTo, UpdateRaftVoterRequest request) {
        var endpoints = new ArrayList<QuorumEndpoint>();
        for (UpdateRaftVoterRequest.Listener e : request.listeners()) {
            endpoints.add(new QuorumEndpoint(e.name(), e.host(), e.port()));
        }
        return new RaftEvent.UpdateVoterRequested(
                replyTo,
                request.currentLeaderEpoch(),
                new VoterNode(
                        new ReplicaKey(request.voterId(), request.voterDirectoryId()),
                        endpoints,
                        request.kRaftVersionFeature().minSupportedVersion(),
                        request.kRaftVersionFeature().maxSupportedVersion()));
    }

    /// Returns the requested partition if there is exactly one and it is not the metadata
    /// partition, otherwise null.
    static FetchSnapshotRequest.@Nullable PartitionSnapshot unknownPartition(
            FetchSnapshotRequest request) {
        FetchSnapshotRequest.PartitionSnapshot p = onlyPartition(request);
        return p == null
                        || (isMetadata(request.topics().getFirst().name())
                                && p.partition() == PARTITION)
                ? null
                : p;
    }

    private static FetchSnapshotRequest.@Nullable PartitionSnapshot onlyPartition(
            FetchSnapshotRequest request) {
        return request.topics().size() == 1 && request.topics().getFirst().partitions().size() == 1
                ? request.topics().getFirst().partitions().getFirst()
                : null;
    }

    private static @Nullable ReplicaKey recipient(int id, Uuid directoryId) {
        return id < 0 ? null : new ReplicaKey(id, directoryId);
    }

    static boolean isMetadata(String topic) {
        return topic.equals(InternalTopics.CLUSTER_METADATA);
    }
}
