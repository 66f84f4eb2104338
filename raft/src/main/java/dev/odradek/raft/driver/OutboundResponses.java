package dev.odradek.raft.driver;

import dev.odradek.raft.core.Effect;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.RaftCore;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.BeginQuorumEpochResponse;
import dev.odradek.wire.message.EndQuorumEpochResponse;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchSnapshotRequest;
import dev.odradek.wire.message.FetchSnapshotResponse;
import dev.odradek.wire.message.VoteResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts the core's responses into protocol messages. Each names the leader and, in versions
/// that support it, the leader's endpoint for the listener on which the request arrived. Source:
/// Kafka class RaftUtil.
final class OutboundResponses {
    private static final int FETCH_WITH_ENDPOINTS = 17;
    private static final int WITH_ENDPOINTS = 1;

    private final RaftCore core;
    private final MetadataStore store;

    OutboundResponses(RaftCore core, MetadataStore store) {
        this.core = core;
        this.store = store;
    }

    VoteResponse vote(Effect.Response result, RequestOrigin origin) {
        var response = new VoteResponse();
        var partition =
                new VoteResponse.PartitionData()
                        .errorCode(errorOf(result).code())
                        .leaderId(core.leaderId())
                        .leaderEpoch(core.epoch())
                        .voteGranted(
                                result instanceof Effect.Response.Voted voted && voted.granted());
        response.topics()
                .add(
                        new VoteResponse.TopicData()
                                .topicName(InternalTopics.CLUSTER_METADATA)
                                .partitions(listOf(partition)));
        QuorumEndpoint leader = leaderOn(origin, WITH_ENDPOINTS);
        if (leader != null) {
            response.nodeEndpoints()
                    .add(
                            new VoteResponse.NodeEndpoint()
                                    .nodeId(core.leaderId())
                                    .host(leader.host())
                                    .port(leader.port()));
        }
        return response;
    }

    BeginQuorumEpochResponse beginEpoch(Effect.Response result, RequestOrigin origin) {
        var response = new BeginQuorumEpochResponse();
        var partition =
                new BeginQuorumEpochResponse.PartitionData()
                        .errorCode(errorOf(result).code())
                        .leaderId(core.leaderId())
                        .leaderEpoch(core.epoch());
        response.topics()
                .add(
                        new BeginQuorumEpochResponse.TopicData()
                                .topicName(InternalTopics.CLUSTER_METADATA)
                                .partitions(listOf(partition)));
        QuorumEndpoint leader = leaderOn(origin, WITH_ENDPOINTS);
        if (leader != null) {
            response.nodeEndpoints()
                    .add(
                            new BeginQuorumEpochResponse.NodeEndpoint()
                                    .nodeId(core.leaderId())
                                    .host(leader.host())
                                    .port(leader.port()));
        }
        return response;
    }

    EndQuorumEpochResponse endEpoch(Effect.Response result, RequestOrigin origin) {
        var response = new EndQuorumEpochResponse();
        var partition =
                new EndQuorumEpochResponse.PartitionData()
                        .errorCode(errorOf(result).code())
                        .leaderId(core.leaderId())
                        .leaderEpoch(core.epoch());
        response.topics()
                .add(
                        new EndQuorumEpochResponse.TopicData()
                                .topicName(InternalTopics.CLUSTER_METADATA)
                                .partitions(listOf(partition)));
        QuorumEndpoint leader = leaderOn(origin, WITH_ENDPOINTS);
        if (leader != null) {
            response.nodeEndpoints()
                    .add(
                            new EndQuorumEpochResponse.NodeEndpoint()
                                    .nodeId(core.leaderId())
                                    .host(leader.host())
                                    .port(leader.port()));
        }
        return response;
    }

    FetchResponse fetch(Effect.Response result, RequestOrigin origin) throws IOException {
        var partition =
                new FetchResponse.PartitionData()
                        .errorCode(errorOf(result).code())
                        .highWatermark(-1)
                        .logStartOffset(store.startOffset());
        ByteBuf records = Unpooled.EMPTY_BUFFER;
        switch (result) {
            case Effect.Response.Read r -> {
                partition.highWatermark(r.highWatermark());
                records = store.log().read(r.offset(), r.bytesMax());
            }
            case Effect.Response.Empty r -> partition.highWatermark(r.highWatermark());
            case Effect.Response.Diverging r -> {
                partition.highWatermark(r.highWatermark());
                partition.divergingEpoch(
                        new FetchResponse.EpochEndOffset()
                                .epoch(r.end().epoch())
                                .endOffset(r.end().offset()));
            }
            case Effect.Response.Snapshot r -> {
                partition.highWatermark(r.highWatermark());
                partition.snapshotId(
                        new FetchResponse.SnapshotId()
                                .epoch(r.id().epoch())
                                .endOffset(r.id().offset()));
            }
            case Effect.Response.Rejected _,
                    Effect.Response.VoterChangeRejected _,
                    Effect.Response.Accepted _,
                    Effect.Response.Voted _,
                    Effect.Response.SnapshotSlice _ -> {}
        }
        partition.records(new BufferedRecords(records));
        partition.currentLeader(
                new FetchResponse.LeaderIdAndEpoch()
                        .leaderId(core.leaderId())
                        .leaderEpoch(core.epoch()));
        var response = new FetchResponse();
        response.responses()
                .add(
                        new FetchResponse.FetchableTopicResponse()
                                .topic(InternalTopics.CLUSTER_METADATA)
                                .topicId(Uuid.METADATA_TOPIC)
                                .partitions(listOf(partition)));
        QuorumEndpoint leader = leaderOn(origin, FETCH_WITH_ENDPOINTS);
        if (leader != null) {
            response.nodeEndpoints()
                    .add(
                            new FetchResponse.NodeEndpoint()
                                    .nodeId(core.leaderId())
                                    .host(leader.host())
                                    .port(leader.port()));
        }
        return response;
    }

    FetchSnapshotResponse fetchSnapshot(Effect.Response result, RequestOrigin origin)
            throws IOException {
        var partition =
                new FetchSnapshotResponse.PartitionSnapshot()
                        .errorCode(errorOf(result).code())
                        .currentLeader(
                                new FetchSnapshotResponse.LeaderIdAndEpoch()
                                        .leaderId(core.leaderId())
                                        .leaderEpoch(core.epoch()));
        partition.unalignedRecords(new BufferedRecords(Unpooled.EMPTY_BUFFER));
        if (result instanceof Effect.Response.SnapshotSlice slice) {
            OffsetAndEpoch id = slice.id();
            Long sizeBytes = store.snapshotFiles().sizeBytes(id);
            partition.snapshotId(
                    new FetchSnapshotResponse.SnapshotId()
                            .endOffset(id.offset())
                            .epoch(id.epoch()));
            partition.size(sizeBytes == null ? 0 : sizeBytes).position(slice.position());
            partition.unalignedRecords(
                    new BufferedRecords(
                            store.snapshotFiles().read(id, slice.position(), slice.bytesMax())));
        }
        return fetchSnapshot(InternalTopics.CLUSTER_METADATA, partition, origin);
    }

    /// Returns the response for a partition other than the metadata partition.
    FetchSnapshotResponse unknownSnapshot(
            String topic, FetchSnapshotRequest.PartitionSnapshot requested, RequestOrigin origin) {
        var partition =
                new FetchSnapshotResponse.PartitionSnapshot()
                        .index(requested.partition())
                        .errorCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.code())
                        .unalignedRecords(new BufferedRecords(Unpooled.EMPTY_BUFFER));
        return fetchSnapshot(topic, partition, origin);
    }

    private FetchSnapshotResponse fetchSnapshot(
            String topic, FetchSnapshotResponse.PartitionSnapshot partition, RequestOrigin origin) {
        var response = new FetchSnapshotResponse();
        response.topics()
                .add(
                        new FetchSnapshotResponse.TopicSnapshot()
                                .name(topic)
                                .partitions(listOf(partition)));
        QuorumEndpoint leader = leaderOn(origin, WITH_ENDPOINTS);
        if (leader != null) {
            response.nodeEndpoints()
                    .add(
                            new FetchSnapshotResponse.NodeEndpoint()
                                    .nodeId(core.leaderId())
                                    .host(leader.host())
                                    .port(leader.port()));
        }
        return response;
    }

    private @Nullable QuorumEndpoint leaderOn(RequestOrigin origin, int fromVersion) {
        return origin.apiVersion() >= fromVersion && core.leaderId() >= 0
                ? origin.reachable(core.leaderEndpoints())
                : null;
    }

    private static ErrorCode errorOf(Effect.Response result) {
        return result instanceof Effect.Response.Rejected rejected
                ? rejected.error()
                : ErrorCode.NONE;
    }

    private static <T> List<T> listOf(T element) {
        var list = new ArrayList<T>();
        list.add(element);
        return list;
    }
}
