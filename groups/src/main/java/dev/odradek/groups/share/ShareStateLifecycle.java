package dev.odradek.groups.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.heartbeat.GroupEpochs;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.share.StatePartitions.Topic;
import dev.odradek.groups.share.StateRequests.Summary;
import dev.odradek.groups.sharestate.SharePartitionKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Initializes the share state of a group's partitions at the share coordinators.
///
/// A request that timed out can still reach a share coordinator later. Three rules make that
/// harmless:
///
/// - A retry repeats the same [Initialization], and an offset reset uses a new state epoch, so a
///   late request is either a duplicate or fenced. Only the response to a partition's latest
///   initialization makes the partition assignable.
/// - A late initialization for a deleted group leaves state behind, whose epoch fences the next
///   group with the same ID. The new group then bumps its epoch above that state epoch and retries.
/// - A late deletion can remove state that is in use. [#audit] detects this and initializes the
///   state again.
@OwnedBy("coordinator queue")
final class ShareStateLifecycle {
    /// The highest stored state epoch above which a group bumps its own epoch when it is fenced. A
    /// higher limit would leave too little room before the group epoch overflows.
    private static final int MAX_ADOPTED_EPOCH = Integer.MAX_VALUE / 2;

    private final ShareGroupStore store;
    private final StateRequests requests;

    /// One initialization request and the client that waits for it.
    private record Attempt(
            Map<Uuid, Topic> topics,
            Map<SharePartitionKey, Initialization> partitions,
            ResponseFuture<?> waiting,
            BiConsumer<StateResults, CoordinatorResult> then) {

        Attempt withEpoch(int stateEpoch) {
            var bumped = new LinkedHashMap<>(partitions);
            bumped.replaceAll((_, each) -> new Initialization(stateEpoch, each.startOffset()));
            return new Attempt(topics, bumped, waiting, then);
        }

        /// Returns a predicate that tests whether no later request or deletion has superseded this
        /// attempt for a partition.
        Predicate<SharePartitionKey> isLatest(ShareGroup group) {
            return key -> group.isPending(key, partitions.get(key));
        }
    }

    ShareStateLifecycle(ShareGroupStore store, StateRequests requests) {
        this.store = store;
        this.requests = requests;
    }

    /// Initializes partitions that members subscribe to and that have no state yet. A partition
    /// that was added to a topic that the group already consumes starts at offset 0, because
    /// producers may write to it before the first fetch (KAFKA-20742).
    void initialize(ShareGroup group, Map<Uuid, Topic> topics, CoordinatorResult result) {
        StatePartitions state = group.state();
        initialize(
                group,
                topics,
                key ->
                        state.isAdded(key.topicId(), key.partition())
                                ? 0
                                : Initialization.BY_AUTO_OFFSET_RESET,
                result);
    }

    private void initialize(
            ShareGroup group,
            Map<Uuid, Topic> topics,
            Function<SharePartitionKey, Long> startOffset,
            CoordinatorResult result) {
        var partitions = new LinkedHashMap<SharePartitionKey, Initialization>();
        topics.forEach((id, topic) -> {
            for (int partition : topic.partitions()) {
                var key = new SharePartitionKey(group.groupId(), id, partition);
                Initialization pending = group.pending().get(key);
                partitions.put(
                        key,
                        pending != null
                                ? pending
                                : new Initialization(
                                        group.epochs().group(), startOffset.apply(key)));
            }
        });
        send(
                group,
                new Attempt(topics, partitions, ResponseFuture.IGNORED, (_, _) -> {}),
                true,
                result);
    }

    /// Replaces the state of partitions with an empty state at the given start offsets.
    ///
    /// @param offsets the start offset of every partition in `topics`
    /// @param waiting the future that `then` completes; it fails instead if the records are not
    ///   committed or the shard is unloaded
    void reset(
            ShareGroup group,
            Map<Uuid, Topic> topics,
            Map<SharePartitionKey, Long> offsets,
            ResponseFuture<?> waiting,
            BiConsumer<StateResults, CoordinatorResult> then,
            CoordinatorResult result) {
        int epoch = bumpEpoch(group, 0, result);
        var partitions = new LinkedHashMap<SharePartitionKey, Initialization>();
        offsets.forEach((key, offset) -> partitions.put(key, new Initialization(epoch, offset)));
        send(group, new Attempt(topics, partitions, waiting, then), true, result);
    }

    /// Bumps the group epoch above both its current value and `stateEpoch`, and returns it.
    private int bumpEpoch(ShareGroup group, int stateEpoch, CoordinatorResult result) {
        GroupEpochs epochs = group.epochs();
        int bumped = Math.max(epochs.group(), stateEpoch) + 1;
        store.write(
                ShareRecords.groupEpoch(group.groupId(), bumped, epochs.metadataHash()), result);
        return bumped;
    }

    /// @param retriesIfFenced whether to retry once if fenced, with an epoch above that of the
    ///   stored state
    private void send(
            ShareGroup group, Attempt attempt, boolean retriesIfFenced, CoordinatorResult result) {
        String groupId = group.groupId();
        attempt.partitions().forEach(group.pending()::put);
        store.write(group, group.state().initialize(attempt.topics()), result);
        requests.initialize(
                groupId,
                attempt.partitions(),
                attempt.waiting(),
                (results, next) -> {
                    if (retriesIfFenced && isFenced(results)) {
                        retryAboveStoredEpoch(groupId, attempt, results, next);
                    } else {
                        complete(groupId, attempt, results, next);
                    }
                },
                result);
    }

    private static boolean isFenced(StateResults results) {
        return results.errors().containsValue(ErrorCode.FENCED_STATE_EPOCH);
    }

    private void retryAboveStoredEpoch(
            String groupId, Attempt attempt, StateResults fenced, CoordinatorResult result) {
        requests.summarize(
                groupId,
                fenced.failed(key -> fenced.errors().get(key) == ErrorCode.FENCED_STATE_EPOCH),
                attempt.waiting(),
                (summaries, next) -> {
                    ShareGroup group = store.get(groupId);
                    int storedEpoch =
                            summaries.values().stream()
                                    .mapToInt(Summary::stateEpoch)
                                    .max()
                                    .orElse(Integer.MAX_VALUE);
                    if (group != null
                            && storedEpoch <= MAX_ADOPTED_EPOCH
                            && attempt.partitions().keySet().stream()
                                    .allMatch(attempt.isLatest(group))) {
                        send(
                                group,
                                attempt.withEpoch(bumpEpoch(group, storedEpoch, next)),
                                false,
                                next);
                    } else {
                        complete(groupId, attempt, fenced, next);
                    }
                },
                result);
    }

    /// Applies the results of an attempt. A later heartbeat retries the failed partitions, unless
    /// the error is returned to a client.
    private void complete(
            String groupId, Attempt attempt, StateResults results, CoordinatorResult next) {
        ShareGroup group = store.get(groupId);
        if (group != null) {
            Predicate<SharePartitionKey> isLatest = attempt.isLatest(group);
            StatePartitions before = group.state();
            StatePartitions now =
                    before.withResults(results.succeeded(isLatest), results.failed(isLatest));
            if (!now.equals(before)) {
                store.write(group, now, next);
            }
            boolean hasClient = !attempt.waiting().equals(ResponseFuture.IGNORED);
            for (SharePartitionKey key : attempt.partitions().keySet()) {
                if (isLatest.test(key)
                        && (hasClient || now.isInitialized(key.topicId(), key.partition()))) {
                    group.pending().remove(key);
                }
            }
        }
        attempt.then().accept(results, next);
    }

    /// Verifies, at most once per `intervalMs`, that the share coordinators still have state for
    /// the group's partitions, and initializes missing state again. The partition leader cannot
    /// serve share fetches without that state.
    void audit(ShareGroup group, TopicsView view, long intervalMs, CoordinatorResult result) {
        String groupId = group.groupId();
        StatePartitions state = group.state();
        long lastMs = Math.max(group.auditedMs(), state.atMs());
        if (Math.abs(result.nowMs() - lastMs) < intervalMs || !requests.isIdle(groupId)) {
            return;
        }
        group.auditedMs(result.nowMs());
        Map<Uuid, Set<Integer>> partitions = state.assignable();
        partitions.keySet().removeIf(id -> view.nameOf(id) == null);
        if (partitions.isEmpty()) {
            return;
        }
        requests.summarize(
                groupId,
                partitions,
                ResponseFuture.IGNORED,
                (summaries, next) -> restoreMissing(groupId, summaries, next),
                result);
    }

    private void restoreMissing(
            String groupId, Map<SharePartitionKey, Summary> summaries, CoordinatorResult next) {
        ShareGroup group = store.get(groupId);
        if (group == null || group.isEmpty()) {
            return;
        }
        var missing = new HashMap<Uuid, Topic>();
        group.state()
                .initialized()
                .forEach((id, topic) -> {
                    Set<Integer> partitions =
                            topic.partitions().stream()
                                    .filter(p ->
                                            summaries.get(new SharePartitionKey(groupId, id, p))
                                                            instanceof Summary read
                                                    && read.isMissing())
                                    .collect(Collectors.toSet());
                    if (!partitions.isEmpty()) {
                        missing.put(id, new Topic(topic.name(), partitions));
                    }
                });
        if (!missing.isEmpty()) {
            initialize(group, missing, _ -> Initialization.BY_AUTO_OFFSET_RESET, next);
        }
    }
}
