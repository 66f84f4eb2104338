package dev.odradek.groups.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardExecutor;
import dev.odradek.groups.sharestate.SharePartitionKey;
import dev.odradek.groups.sharestate.ShareStateApi;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.groups.sharestate.ShareStateApis;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.DeleteShareGroupStateRequest;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateSummaryRequest;
import dev.odradek.wire.message.ReadShareGroupStateSummaryResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/// Sends a group coordinator's requests to the share coordinators and handles each response in a
/// new shard operation. A request is sent only after the records of its operation are committed, so
/// that the next coordinator can resume the work.
///
/// In all methods, `then` handles the response, and `waiting` is the future of the client request
/// that `then` completes. `waiting` fails instead if the records are not committed or the shard is
/// unloaded.
@OwnedBy("coordinator queue")
final class StateRequests {
    private final ShareStates states;
    private final ShardExecutor executor;
    private final RequestOrder order = new RequestOrder();

    /// The futures of the waiting clients, one entry per outstanding request.
    private final List<ResponseFuture<?>> waitingClients = new ArrayList<>();

    /// The stored state of a partition.
    record Summary(int stateEpoch, long startOffset) {
        /// Returns whether the summary has the values that share coordinators report for a
        /// partition without state.
        boolean isMissing() {
            return stateEpoch == 0 && startOffset == Initialization.BY_AUTO_OFFSET_RESET;
        }
    }

    StateRequests(ShareStates states, ShardExecutor executor) {
        this.states = states;
        this.executor = executor;
    }

    /// Returns whether the group has no initialization or deletion in flight.
    boolean isIdle(String groupId) {
        return order.isIdle(groupId);
    }

    void initialize(
            String groupId,
            Map<SharePartitionKey, Initialization> partitions,
            ResponseFuture<?> waiting,
            BiConsumer<StateResults, CoordinatorResult> then,
            CoordinatorResult result) {
        var parts = new ArrayList<Part<InitializeShareGroupStateRequest.PartitionData>>();
        partitions.forEach((key, initialization) ->
                parts.add(
                        new Part<>(
                                key.topicId(),
                                new InitializeShareGroupStateRequest.PartitionData()
                                        .partition(key.partition())
                                        .stateEpoch(initialization.stateEpoch())
                                        .startOffset(initialization.startOffset()))));
        var request = ShareStateApis.INITIALIZE.request(groupId, parts);
        sendInOrder(ShareStateApis.INITIALIZE, request, states::initialize, waiting, then, result);
    }

    void delete(
            String groupId,
            Map<Uuid, Set<Integer>> partitions,
            ResponseFuture<?> waiting,
            BiConsumer<StateResults, CoordinatorResult> then,
            CoordinatorResult result) {
        var parts =
                parts(
                        partitions,
                        p -> new DeleteShareGroupStateRequest.PartitionData().partition(p));
        var request = ShareStateApis.DELETE.request(groupId, parts);
        sendInOrder(ShareStateApis.DELETE, request, states::delete, waiting, then, result);
    }

    /// @param then receives the summaries of the partitions that were read successfully
    void summarize(
            String groupId,
            Map<Uuid, Set<Integer>> partitions,
            ResponseFuture<?> waiting,
            BiConsumer<Map<SharePartitionKey, Summary>, CoordinatorResult> then,
            CoordinatorResult result) {
        var parts =
                parts(
                        partitions,
                        p -> new ReadShareGroupStateSummaryRequest.PartitionData().partition(p));
        var request = ShareStateApis.SUMMARIZE.request(groupId, parts);
        Consumer<ReadShareGroupStateSummaryResponse> onResponse =
                response ->
                        resume(waiting, next -> then.accept(summaries(groupId, response), next));
        onceCommitted(waiting, () -> states.summarize(request, onResponse), result);
    }

    /// Fails all waiting clients because this node no longer coordinates their groups.
    void onUnloaded(CoordinatorResult result) {
        waitingClients.forEach(client -> result.fail(client, ErrorCode.NOT_COORDINATOR));
        waitingClients.clear();
    }

    private <Q extends Message, R extends Message, A> void sendInOrder(
            ShareStateApi<Q, R, ?, A> api,
            Q request,
            BiConsumer<Q, Consumer<R>> sender,
            ResponseFuture<?> waiting,
            BiConsumer<StateResults, CoordinatorResult> then,
            CoordinatorResult result) {
        String groupId = api.groupId(request);
        Consumer<R> onResponse =
                response ->
                        resume(
                                waiting,
                                next -> {
                                    order.onComplete(groupId);
                                    then.accept(results(api, groupId, response), next);
                                });
        Runnable send = () -> sender.accept(request, onResponse);
        onceCommitted(waiting, () -> order.submit(groupId, api.api().key(), send), result);
    }

    private void onceCommitted(ResponseFuture<?> waiting, Runnable send, CoordinatorResult result) {
        waitingClients.add(waiting);
        result.whenCommitted((error, next) -> {
            if (error == ErrorCode.NONE) {
                send.run();
            } else {
                waitingClients.remove(waiting);
                next.fail(waiting, error);
            }
        });
    }

    /// Runs `action` as a new operation on the coordinator's task queue. May be called on any
    /// thread.
    private void resume(ResponseFuture<?> waiting, Consumer<CoordinatorResult> action) {
        executor.submit(
                waiting,
                next -> {
                    waitingClients.remove(waiting);
                    action.accept(next);
                });
    }

    private static <P> List<Part<P>> parts(
            Map<Uuid, Set<Integer>> partitions, IntFunction<P> content) {
        var parts = new ArrayList<Part<P>>();
        new TreeMap<>(partitions)
                .forEach((id, ofTopic) ->
                        new TreeSet<>(ofTopic)
                                .forEach(p -> parts.add(new Part<>(id, content.apply(p)))));
        return parts;
    }

    private static <R extends Message, A> StateResults results(
            ShareStateApi<?, R, ?, A> api, String groupId, R response) {
        var errors = new LinkedHashMap<SharePartitionKey, ErrorCode>();
        for (Part<A> part : api.results(response)) {
            errors.put(
                    new SharePartitionKey(groupId, part.topicId(), api.index(part.content())),
                    api.error(part.content()));
        }
        return new StateResults(errors);
    }

    private static Map<SharePartitionKey, Summary> summaries(
            String groupId, ReadShareGroupStateSummaryResponse response) {
        var summaries = new LinkedHashMap<SharePartitionKey, Summary>();
        for (var part : ShareStateApis.SUMMARIZE.results(response)) {
            var read = part.content();
            if (read.errorCode() == ErrorCode.NONE.code()) {
                summaries.put(
                        new SharePartitionKey(groupId, part.topicId(), read.partition()),
                        new Summary(read.stateEpoch(), read.startOffset()));
            }
        }
        return summaries;
    }
}
