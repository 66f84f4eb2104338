package dev.odradek.groups.streams;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.directory.GroupEvent;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.streams.TopologyDescriptionStore.Success;
import dev.odradek.wire.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/// Deletes the topology description of an empty group before the group is deleted, expires or
/// changes its type. If that fails, the group remains, because its records are the only trace of
/// the description.
///
/// Source: KIP-1331.
@OwnedBy("coordinator queue")
public final class DescriptionDeletions {
    private final GroupDirectory directory;
    private final StreamsGroupStore store;
    private final DescriptionCalls calls;
    private final ObjIntConsumer<GroupEvent> events;

    /// Classic consumers repeat a failed join almost at once, which must not flood the plug-in.
    private final DescriptionBackoff conversionBackoff = new DescriptionBackoff();

    DescriptionDeletions(
            GroupDirectory directory,
            StreamsGroupStore store,
            DescriptionCalls calls,
            ObjIntConsumer<GroupEvent> events) {
        this.directory = directory;
        this.store = store;
        this.calls = calls;
        this.events = events;
    }

    /// Returns whether `groupId` names an empty streams group whose description is not deleted yet.
    public boolean isRequired(String groupId) {
        return store.get(groupId) instanceof StreamsGroup group
                && group.isEmpty()
                && group.mayHaveDescription();
    }

    /// Tries to delete the descriptions of those groups for which that [#isRequired].
    ///
    /// @param waiting the future that `then` completes; it fails instead if the records are not
    ///   committed or the shard is unloaded
    /// @param then runs afterwards, in this operation if there is nothing to delete
    public void delete(
            Collection<String> groupIds,
            ResponseFuture<?> waiting,
            Consumer<CoordinatorResult> then,
            CoordinatorResult result) {
        List<StreamsGroup> groups =
                groupIds.stream()
                        .distinct()
                        .filter(groupId -> isRequired(groupId) && !calls.isChanging(groupId))
                        .map(groupId -> Objects.requireNonNull(store.get(groupId)))
                        .toList();
        calls.change(
                groups,
                TopologyDescriptionStore::delete,
                waiting,
                (outcomes, next) -> {
                    if (groups.size() > 1) {
                        next.allowSplit();
                    }
                    for (StreamsGroup group : groups) {
                        if (outcomes.get(group.groupId()) instanceof Success) {
                            store.write(
                                    group,
                                    group.epochs().description().withStored(DescriptionEpochs.NONE),
                                    next);
                        }
                    }
                    then.accept(next);
                },
                result);
    }

    /// Deletes the description of a group that a classic member wants to join.
    ///
    /// @param waiting fails with a retriable error if the description remains
    /// @param onDeleted runs once the description is deleted
    public void deleteForConversion(
            String groupId,
            ResponseFuture<?> waiting,
            Consumer<CoordinatorResult> onDeleted,
            CoordinatorResult result) {
        if (calls.isChanging(groupId) || conversionBackoff.isWaiting(groupId, result.nowMs())) {
            result.fail(waiting, ErrorCode.REBALANCE_IN_PROGRESS);
            return;
        }
        delete(
                List.of(groupId),
                waiting,
                next -> {
                    if (isRequired(groupId)) {
                        conversionBackoff.extend(groupId, next.nowMs());
                        next.fail(waiting, ErrorCode.REBALANCE_IN_PROGRESS);
                    } else {
                        conversionBackoff.reset(groupId);
                        onDeleted.accept(next);
                    }
                },
                result);
    }

    /// Deletes the descriptions of empty groups without offsets, so that the next expiration check
    /// can delete the groups.
    void cleanUp(Predicate<String> hasOffsets, CoordinatorResult result) {
        if (!calls.isEnabled()) {
            return;
        }
        conversionBackoff.prune(store);
        List<String> expired =
                directory.all().stream()
                        .map(Group::groupId)
                        .filter(groupId -> isRequired(groupId) && !hasOffsets.test(groupId))
                        .toList();
        events.accept(GroupEvent.DESCRIPTION_CLEANUP_CYCLE, 1);
        events.accept(GroupEvent.DESCRIPTION_CLEANUP_ELIGIBLE, expired.size());
        result.allowSplit();
        delete(expired, ResponseFuture.IGNORED, _ -> {}, result);
    }
}
