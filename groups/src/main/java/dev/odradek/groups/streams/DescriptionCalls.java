package dev.odradek.groups.streams;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.ShardExecutor;
import dev.odradek.groups.streams.TopologyDescriptionStore.Outcome;
import dev.odradek.wire.ErrorCode;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Calls the [TopologyDescriptionStore] and handles the outcomes in a new shard operation. Calls
/// start only after the records of their operation are committed. A group has at most one change in
/// flight, so a deletion never overtakes an update.
///
/// In all methods, `waiting` is the future of the client request that `then` completes. It fails
/// instead if the records are not committed or the shard is unloaded.
@OwnedBy("coordinator queue")
final class DescriptionCalls {
    /// One call of the store for one group.
    interface Call {
        void start(TopologyDescriptionStore descriptions, String groupId, Consumer<Outcome> then);
    }

    private final @Nullable TopologyDescriptionStore descriptions;
    private final StreamsGroupStore store;
    private final ShardExecutor executor;
    private final Set<String> changing = new HashSet<>();

    DescriptionCalls(
            @Nullable TopologyDescriptionStore descriptions,
            StreamsGroupStore store,
            ShardExecutor executor) {
        this.descriptions = descriptions;
        this.store = store;
        this.executor = executor;
    }

    /// Returns whether a plug-in is configured. No call may be made without one.
    boolean isEnabled() {
        return descriptions != null;
    }

    boolean isChanging(String groupId) {
        return changing.contains(groupId);
    }

    /// Marks the descriptions of groups as uncertain, and then changes them. A group with that mark
    /// is not deleted, so all of them still exist when `then` runs.
    ///
    /// @param groups groups without a change in flight
    /// @param then receives the outcomes by group ID
    void change(
            List<StreamsGroup> groups,
            Call call,
            ResponseFuture<?> waiting,
            BiConsumer<Map<String, Outcome>, CoordinatorResult> then,
            CoordinatorResult result) {
        for (StreamsGroup group : groups) {
            store.write(
                    group,
                    group.epochs().description().withStored(DescriptionEpochs.UNCERTAIN),
                    result);
        }
        List<String> groupIds = groups.stream().map(StreamsGroup::groupId).toList();
        changing.addAll(groupIds);
        onceCommitted(
                groupIds, call, waiting, () -> groupIds.forEach(changing::remove), then, result);
    }

    /// @param groupIds distinct IDs
    /// @param then receives the outcomes by group ID
    void read(
            Collection<String> groupIds,
            Call call,
            ResponseFuture<?> waiting,
            BiConsumer<Map<String, Outcome>, CoordinatorResult> then,
            CoordinatorResult result) {
        onceCommitted(groupIds, call, waiting, () -> {}, then, result);
    }

    /// @param onEnd runs on the coordinator's task queue when the calls have ended or are abandoned
    private void onceCommitted(
            Collection<String> groupIds,
            Call call,
            ResponseFuture<?> waiting,
            Runnable onEnd,
            BiConsumer<Map<String, Outcome>, CoordinatorResult> then,
            CoordinatorResult result) {
        if (groupIds.isEmpty()) {
            then.accept(Map.of(), result);
            return;
        }
        var outcomes = new HashMap<String, Outcome>();
        BiConsumer<String, Outcome> onOutcome =
                (groupId, outcome) ->
                        executor.submit(
                                waiting,
                                next -> {
                                    outcomes.put(groupId, outcome);
                                    if (outcomes.size() == groupIds.size()) {
                                        onEnd.run();
                                        then.accept(outcomes, next);
                                    }
                                });
        // Unlike a commit callback, a response also fails on a timeout and when the shard is
        // unloaded.
        result.complete(
                new ResponseFuture<Call>() {
                    @Override
                    public void complete(Call committed) {
                        for (String groupId : groupIds) {
                            committed.start(
                                    Objects.requireNonNull(descriptions),
                                    groupId,
                                    outcome -> onOutcome.accept(groupId, outcome));
                        }
                    }

                    @Override
                    public void fail(ErrorCode error) {
                        onEnd.run();
                        waiting.fail(error);
                    }
                },
                call);
    }
}
