package dev.odradek.broker.request.legacy;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.DelegatingResponder;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.dispatch.WorkerResponses;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.request.DirectoryJobs;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.OffsetForTime;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsPartition;
import dev.odradek.wire.message.ListOffsetsRequest.ListOffsetsTopic;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Serves ListOffsets 0, which predates record timestamps. It returns the boundaries of the
/// segments that were last modified before a time, newest first.
///
/// The handler of current ListOffsets versions only decides whether the client may query each
/// partition on this broker.
record ListOffsetsAdapter(
        RequestHandler<ListOffsetsRequest, ListOffsetsResponse> delegate,
        PartitionLookup lookup,
        Clock clock)
        implements Adapter<ListOffsetsRequest, ListOffsetsResponse> {
    /// Limits how often one request may query the same partition. ListOffsets 0 allows repetitions,
    /// and each of them may list all segments of the partition.
    private static final int QUERIES_PER_PARTITION_MAX = 16;

    @Override
    public void handle(
            RequestContext context,
            ListOffsetsRequest request,
            Responder<ListOffsetsResponse> responder) {
        handleAsCurrent(
                context,
                probeOf(request),
                new DelegatingResponder<>(responder) {
                    @Override
                    public void send(ListOffsetsResponse probed) {
                        var jobs = new DirectoryJobs();
                        ListOffsetsResponse response = prepare(request, errorsOf(probed), jobs);
                        jobs.start(bug -> {
                            if (bug == null) {
                                responder.send(response);
                            } else {
                                WorkerResponses.fail(delegate, context, request, responder, bug);
                            }
                        });
                    }
                });
    }

    /// Returns a request for the log start offset of each distinct partition.
    private static ListOffsetsRequest probeOf(ListOffsetsRequest request) {
        var probe = new ListOffsetsRequest().replicaId(request.replicaId());
        Set<TopicPartition> seen = new HashSet<>();
        for (ListOffsetsTopic topic : request.topics()) {
            var probed = new ListOffsetsTopic().name(topic.name());
            probe.topics().add(probed);
            for (ListOffsetsPartition query : topic.partitions()) {
                if (seen.add(new TopicPartition(topic.name(), query.partitionIndex()))) {
                    probed.partitions()
                            .add(
                                    new ListOffsetsPartition()
                                            .partitionIndex(query.partitionIndex())
                                            .timestamp(OffsetForTime.EARLIEST));
                }
            }
        }
        return probe;
    }

    private static Map<TopicPartition, ErrorCode> errorsOf(ListOffsetsResponse probed) {
        Map<TopicPartition, ErrorCode> errors = new HashMap<>();
        for (ListOffsetsTopicResponse topic : probed.topics()) {
            for (ListOffsetsPartitionResponse each : topic.partitions()) {
                errors.put(
                        new TopicPartition(topic.name(), each.partitionIndex()),
                        ErrorCode.of(each.errorCode()));
            }
        }
        return errors;
    }

    /// Builds the response. Lookups by time are only added to `jobs`, so the response is complete
    /// once those have run.
    private ListOffsetsResponse prepare(
            ListOffsetsRequest request, Map<TopicPartition, ErrorCode> errors, DirectoryJobs jobs) {
        var response = new ListOffsetsResponse();
        Map<TopicPartition, Integer> counts = new HashMap<>();
        for (ListOffsetsTopic topic : request.topics()) {
            var results = new ListOffsetsTopicResponse().name(topic.name());
            response.topics().add(results);
            for (ListOffsetsPartition query : topic.partitions()) {
                var id = new TopicPartition(topic.name(), query.partitionIndex());
                var result = new ListOffsetsPartitionResponse().partitionIndex(id.partition());
                results.partitions().add(result);
                ErrorCode error = errors.getOrDefault(id, ErrorCode.UNKNOWN_SERVER_ERROR);
                if (error == ErrorCode.NONE) {
                    error = check(query, counts.merge(id, 1, Integer::sum));
                }
                if (error != ErrorCode.NONE) {
                    result.errorCode(error.code());
                    continue;
                }
                switch (lookup.find(Uuid.ZERO, id.topic(), id.partition(), false)) {
                    case PartitionLookup.NotHosted(ErrorCode gone) -> result.errorCode(gone.code());
                    case PartitionLookup.Found(var found) when query.timestamp() >= 0 ->
                            jobs.add(found, () -> find(found.log(), request, query, result));
                    case PartitionLookup.Found(var found) ->
                            find(found.log(), request, query, result);
                }
            }
        }
        return response;
    }

    private static ErrorCode check(ListOffsetsPartition query, int queriesOfPartition) {
        if (query.timestamp() < OffsetForTime.EARLIEST) {
            return ErrorCode.UNSUPPORTED_VERSION;
        }
        return query.maxNumOffsets() < 0 || queriesOfPartition > QUERIES_PER_PARTITION_MAX
                ? ErrorCode.INVALID_REQUEST
                : ErrorCode.NONE;
    }

    private void find(
            PartitionLog log,
            ListOffsetsRequest request,
            ListOffsetsPartition query,
            ListOffsetsPartitionResponse result) {
        try {
            List<Long> offsets = boundaries(log, query);
            long bound =
                    request.replicaId() == ReplicaIds.CONSUMER
                            ? log.highWatermark()
                            : Long.MAX_VALUE;
            result.oldStyleOffsets(
                    offsets.stream()
                            .map(offset -> Math.min(offset, bound))
                            .distinct()
                            .limit(query.maxNumOffsets())
                            .toList());
        } catch (LogFailureException _) {
            // The partition's log has already reported this storage failure.
            result.errorCode(ErrorCode.KAFKA_STORAGE_ERROR.code());
        }
    }

    private List<Long> boundaries(PartitionLog log, ListOffsetsPartition query) {
        long timeMs = query.timestamp();
        if (timeMs == OffsetForTime.EARLIEST) {
            return List.of(log.logStartOffset());
        }
        if (timeMs != OffsetForTime.LATEST && timeMs < clock.wallMs()) {
            return log.segmentStartsBefore(timeMs, query.maxNumOffsets());
        }
        List<Long> all =
                new ArrayList<>(log.segmentStartsBefore(Long.MAX_VALUE, query.maxNumOffsets()));
        all.addFirst(log.logEndOffset());
        return all;
    }
}
