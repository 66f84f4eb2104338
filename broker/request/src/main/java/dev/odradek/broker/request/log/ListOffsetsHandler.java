package dev.odradek.broker.request.log;

import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.WorkerResponses;
import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.OffsetSearch;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.request.DirectoryJobs;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import java.util.HashSet;
import java.util.Set;

/// Handles ListOffsets, which returns the offset for a timestamp or for one of the special
/// timestamp values. A search by timestamp reads the log, so it runs on a worker thread of the
/// partition's log directory. It may continue in remote storage ([DelayedListOffsets]).
public final class ListOffsetsHandler
        implements RequestHandler<ListOffsetsRequest, ListOffsetsResponse> {

    private static final int FIRST_VERSION_NOT_AVAILABLE = 5;

    private static final int FIRST_VERSION_WITH_EPOCH = 4;

    private final PartitionLookup lookup;

    public ListOffsetsHandler(PartitionLookup lookup) {
        this.lookup = lookup;
    }

    @Override
    public Api<ListOffsetsRequest, ListOffsetsResponse> api() {
        return Apis.LIST_OFFSETS;
    }

    @Override
    public void handle(
            RequestContext context,
            ListOffsetsRequest request,
            Responder<ListOffsetsResponse> reply) {
        var batch = new DirectoryJobs();
        var delayed = new DelayedListOffsets();
        ListOffsetsResponse response = prepare(context.apiVersion(), request, batch, delayed);
        batch.start(bug -> {
            if (bug == null) {
                delayed.whenComplete(
                        context.loop(), request.timeoutMs(), () -> reply.send(response));
            } else {
                WorkerResponses.fail(this, context, request, reply, bug);
            }
        });
    }

    /// Builds the response. Its partition results are complete once `batch` has run and `delayed`
    /// has completed.
    private ListOffsetsResponse prepare(
            short version,
            ListOffsetsRequest request,
            DirectoryJobs batch,
            DelayedListOffsets delayed) {
        Set<TopicPartition> seen = new HashSet<>();
        Set<TopicPartition> repeated = new HashSet<>();
        for (ListOffsetsTopic topic : request.topics()) {
            for (ListOffsetsPartition partition : topic.partitions()) {
                var id = new TopicPartition(topic.name(), partition.partitionIndex());
                if (!seen.add(id)) {
                    repeated.add(id);
                }
            }
        }
        var response = new ListOffsetsResponse();
        for (ListOffsetsTopic topic : request.topics()) {
            var topicResponse = new ListOffsetsTopicResponse().name(topic.name());
            response.topics().add(topicResponse);
            for (ListOffsetsPartition partition : topic.partitions()) {
                var id = new TopicPartition(topic.name(), partition.partitionIndex());
                var result =
                        new ListOffsetsPartitionResponse()
                                .partitionIndex(partition.partitionIndex());
                topicResponse.partitions().add(result);
                if (repeated.contains(id)) {
                    result.errorCode(ErrorCode.INVALID_REQUEST.code());
                } else if (!OffsetQuery.isSupported(partition.timestamp(), version)) {
                    result.errorCode(ErrorCode.UNSUPPORTED_VERSION.code());
                } else {
                    switch (lookup.find(Uuid.ZERO, id.topic(), id.partition(), false)) {
                        case PartitionLookup.NotHosted(ErrorCode error) ->
                                result.errorCode(error.code());
                        case PartitionLookup.Found(var found)
                                when OffsetQuery.isSearch(partition.timestamp()) ->
                                batch.add(
                                        found,
                                        () ->
                                                find(
                                                        version, request, partition, found, result,
                                                        delayed));
                        case PartitionLookup.Found(var found) ->
                                find(version, request, partition, found, result, delayed);
                    }
                }
            }
        }
        return response;
    }

    private static void find(
            short version,
            ListOffsetsRequest request,
            ListOffsetsPartition requested,
            Partition partition,
            ListOffsetsPartitionResponse result,
            DelayedListOffsets delayed) {
        ErrorCode replicaError =
                partition.checkReplica(
                        requested.currentLeaderEpoch(),
                        request.replicaId() == ReplicaIds.DEBUGGING_CONSUMER);
        if (replicaError != ErrorCode.NONE) {
            result.errorCode(replicaError.code());
        } else if (OffsetQuery.isSearch(requested.timestamp())) {
            delayed.add(
                    partition,
                    OffsetSearch.start(partition, requested.timestamp(), request),
                    found -> setResult(result, found, version));
        } else {
            setResult(
                    result, OffsetQuery.lookUp(partition, requested.timestamp(), request), version);
        }
    }

    private static void setResult(
            ListOffsetsPartitionResponse result, OffsetQuery found, short version) {
        switch (found) {
            case OffsetQuery.Found(long offset, long timestampMs, int leaderEpoch) ->
                    result.offset(offset)
                            .timestamp(timestampMs)
                            .leaderEpoch(version >= FIRST_VERSION_WITH_EPOCH ? leaderEpoch : -1);
            case OffsetQuery.Failed(ErrorCode error) ->
                    result.errorCode(errorForVersion(error, version).code());
        }
    }

    /// Maps OFFSET_NOT_AVAILABLE, which older clients do not support, to LEADER_NOT_AVAILABLE
    /// (KIP-207).
    private static ErrorCode errorForVersion(ErrorCode error, short version) {
        return error == ErrorCode.OFFSET_NOT_AVAILABLE && version < FIRST_VERSION_NOT_AVAILABLE
                ? ErrorCode.LEADER_NOT_AVAILABLE
                : error;
    }
}
