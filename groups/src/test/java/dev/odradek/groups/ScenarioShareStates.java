package dev.odradek.groups;

import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteShareGroupStateRequest;
import dev.odradek.wire.message.DeleteShareGroupStateResponse;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.InitializeShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.ReadShareGroupStateSummaryRequest;
import dev.odradek.wire.message.ReadShareGroupStateSummaryResponse;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Fake share coordinators that respond only when the test says so.
public final class ScenarioShareStates implements ShareStates {
    /// A pending initialize or delete request.
    ///
    /// @param partitions the start offset of each partition, or -1 if it has none, by group and
    ///   topic
    /// @param stateEpoch the highest state epoch in an initialize request
    public record PendingStateRequest(
            boolean isDelete,
            Map<String, Map<Integer, Long>> partitions,
            int stateEpoch,
            Consumer<ErrorCode> callback) {
        /// @param error the error to return for every partition
        public void respond(ErrorCode error) {
            callback.accept(error);
        }
    }

    private record Summary(
            ReadShareGroupStateSummaryRequest request,
            Consumer<ReadShareGroupStateSummaryResponse> callback) {}

    private final List<PendingStateRequest> pendingRequests = new ArrayList<>();
    private final List<Summary> summaries = new ArrayList<>();

    /// Responds to all pending ReadShareGroupStateSummary requests with the same values for every
    /// partition.
    ///
    /// @return the number of requests
    public int summarizeAll(int stateEpoch, long startOffset) {
        List<Summary> waiting = List.copyOf(summaries);
        summaries.clear();
        for (Summary each : waiting) {
            var response =
                    Apis.READ_SHARE_GROUP_STATE_SUMMARY.errorReply(
                            each.request(), (short) 0, ErrorCode.NONE);
            for (var topic : response.results()) {
                topic.partitions().forEach(p -> p.stateEpoch(stateEpoch).startOffset(startOffset));
            }
            each.callback().accept(response);
        }
        return waiting.size();
    }

    /// Returns the pending requests, oldest first. The caller removes the requests that it handles.
    public List<PendingStateRequest> pendingRequests() {
        return pendingRequests;
    }

    /// Responds to all pending requests, including any that the responses trigger.
    public void respondToAll(ErrorCode error) {
        while (!pendingRequests.isEmpty()) {
            pendingRequests.removeFirst().respond(error);
        }
    }

    @Override
    public void initialize(
            InitializeShareGroupStateRequest request,
            Consumer<InitializeShareGroupStateResponse> callback) {
        var partitions = new TreeMap<String, Map<Integer, Long>>();
        for (var topic : request.topics()) {
            var offsets = new TreeMap<Integer, Long>();
            topic.partitions().forEach(p -> offsets.put(p.partition(), p.startOffset()));
            partitions.put(key(request.groupId(), topic.topicId()), offsets);
        }
        int stateEpoch =
                request.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .mapToInt(InitializeShareGroupStateRequest.PartitionData::stateEpoch)
                        .max()
                        .orElseThrow();
        enqueue(
                false,
                partitions,
                stateEpoch,
                Apis.INITIALIZE_SHARE_GROUP_STATE,
                request,
                callback);
    }

    @Override
    public void delete(
            DeleteShareGroupStateRequest request,
            Consumer<DeleteShareGroupStateResponse> callback) {
        var partitions = new TreeMap<String, Map<Integer, Long>>();
        for (var topic : request.topics()) {
            var offsets = new TreeMap<Integer, Long>();
            topic.partitions().forEach(p -> offsets.put(p.partition(), -1L));
            partitions.put(key(request.groupId(), topic.topicId()), offsets);
        }
        enqueue(true, partitions, -1, Apis.DELETE_SHARE_GROUP_STATE, request, callback);
    }

    public static String key(String groupId, Uuid topicId) {
        return groupId + ":" + topicId;
    }

    private <Q extends Message, R extends Message> void enqueue(
            boolean isDelete,
            Map<String, Map<Integer, Long>> partitions,
            int stateEpoch,
            Api<Q, R> api,
            Q request,
            Consumer<R> callback) {
        pendingRequests.add(
                new PendingStateRequest(
                        isDelete,
                        partitions,
                        stateEpoch,
                        error -> callback.accept(api.errorReply(request, (short) 0, error))));
    }

    @Override
    public void read(
            ReadShareGroupStateRequest request, Consumer<ReadShareGroupStateResponse> callback) {
        throw new AssertionError("A group coordinator must not read share state");
    }

    @Override
    public void write(
            WriteShareGroupStateRequest request, Consumer<WriteShareGroupStateResponse> callback) {
        throw new AssertionError("A group coordinator must not write share state");
    }

    @Override
    public void summarize(
            ReadShareGroupStateSummaryRequest request,
            Consumer<ReadShareGroupStateSummaryResponse> callback) {
        summaries.add(new Summary(request, callback));
    }
}
