package dev.odradek.groups.offsets;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.groups.directory.ClaimedMember;
import dev.odradek.groups.directory.Group;
import dev.odradek.groups.directory.GroupDirectory;
import dev.odradek.groups.directory.GroupEvent;
import dev.odradek.groups.directory.RetentionStart;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.shard.TimerKey;
import dev.odradek.groups.shard.UndoLog;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.coordinator.OffsetCommitValue;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitResponse;
import dev.odradek.wire.message.OffsetDeleteRequest;
import dev.odradek.wire.message.OffsetDeleteResponse;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import dev.odradek.wire.message.TxnOffsetCommitResponse;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// The committed offsets of a shard's groups.
///
/// Source: Kafka 4.3.1 OffsetMetadataManager; KIP-211 (expiration), KIP-447 (stable offsets),
/// KIP-848 (topic IDs).
@OwnedBy("coordinator queue")
public final class GroupOffsets {
    /// The timer of the periodic check for expired offsets.
    public record ExpiryTimer() implements TimerKey {}

    private static final TimerKey EXPIRY = new ExpiryTimer();
    private static final int GROUP_ID_NOT_FOUND_SINCE = 9;

    /// The first TxnOffsetCommit version that may receive GROUP_ID_NOT_FOUND and
    /// STALE_MEMBER_EPOCH. Older versions receive ILLEGAL_GENERATION instead (KIP-1319).
    private static final int TXN_GROUP_ERRORS_SINCE = 6;

    private final GroupDirectory directory;
    private final Function<String, Group> newSimpleGroup;
    private final Function<String, Uuid> topicIds;
    private final CommittedOffsetSettings settings;
    private final OffsetTable offsets;
    private final OpenTransactions transactions;
    private final OffsetCommit offsetCommit;
    private final OffsetFetch offsetFetch;
    private final ObjIntConsumer<GroupEvent> events;

    /// @param newSimpleGroup creates an empty group for offsets committed without group membership
    /// @param topicIds maps a topic name to its ID, or to [Uuid#ZERO] if the topic does not exist
    /// @param writesTopicIds whether offset records may carry the topic ID and the origin
    /// @param events receives the counts of committed, deleted and expired offsets
    public GroupOffsets(
            GroupDirectory directory,
            Function<String, Group> newSimpleGroup,
            Function<String, Uuid> topicIds,
            BooleanSupplier writesTopicIds,
            CommittedOffsetSettings settings,
            UndoLog undo,
            ObjIntConsumer<GroupEvent> events) {
        this.directory = directory;
        this.newSimpleGroup = newSimpleGroup;
        this.topicIds = topicIds;
        this.settings = settings;
        this.events = events;
        offsets = new OffsetTable(undo);
        transactions = new OpenTransactions(undo);
        offsetCommit = new OffsetCommit(offsets, settings, topicIds, writesTopicIds);
        offsetFetch = new OffsetFetch(undo, offsets, transactions, topicIds, writesTopicIds);
    }

    /// Applies an offset commit record.
    ///
    /// @param value null if the offset was deleted
    /// @param producerId the producer ID of a transactional commit, or -1
    public void replay(
            long recordOffset,
            long producerId,
            String groupId,
            TopicPartition partition,
            @Nullable OffsetCommitValue value) {
        if (value == null) {
            offsets.remove(groupId, partition);
            if (!transactions.isEmpty()) {
                transactions.remove(groupId, partition);
            }
            return;
        }
        if (directory.get(groupId) == null) {
            directory.put(newSimpleGroup.apply(groupId));
        }
        CommittedOffset committed = CommittedOffset.of(value, recordOffset);
        if (producerId < 0) {
            offsets.put(groupId, partition, committed);
        } else {
            transactions.put(producerId, groupId, partition, committed);
        }
    }

    /// Ends a transaction. Its offsets become visible on commit and are discarded on abort.
    public void replayMarker(long producerId, boolean committed) {
        OffsetTable ended = transactions.end(producerId);
        if (ended == null || !committed) {
            return;
        }
        for (String groupId : ended.groupIds()) {
            ended.of(groupId)
                    .forEach((partition, offset) -> {
                        // A later non-transactional commit takes precedence.
                        CommittedOffset before = offsets.get(groupId, partition);
                        if (before == null || before.recordOffset() < offset.recordOffset()) {
                            offsets.put(groupId, partition, offset);
                        }
                    });
        }
    }

    public void onLoaded(CoordinatorResult result) {
        deleteOrphans(result);
        result.schedule(EXPIRY, settings.retentionCheckMs());
    }

    /// Handles OffsetCommit.
    ///
    /// @param request contains only existing topics and partitions, with both names and IDs
    /// @param future fails immediately if the whole request is rejected
    public void commit(
            OffsetCommitRequest request,
            int apiVersion,
            ResponseFuture<OffsetCommitResponse> future,
            CoordinatorResult result) {
        Group group = directory.get(request.groupId());
        if (group == null) {
            if (request.generationIdOrMemberEpoch() >= 0) {
                future.fail(
                        apiVersion >= GROUP_ID_NOT_FOUND_SINCE
                                ? ErrorCode.GROUP_ID_NOT_FOUND
                                : ErrorCode.ILLEGAL_GENERATION);
                return;
            }
            // The group is created even if all of the offsets are rejected.
            group = newSimpleGroup.apply(request.groupId());
            directory.put(group);
        }
        var caller =
                new ClaimedMember(
                        request.memberId(),
                        request.groupInstanceId(),
                        request.generationIdOrMemberEpoch(),
                        apiVersion,
                        false);
        ErrorCode error = group.checkCommit(caller);
        for (var topic : request.topics()) {
            for (var partition : topic.partitions()) {
                if (error == ErrorCode.NONE) {
                    error = group.checkCommit(caller, topic.topicId(), partition.partitionIndex());
                }
            }
        }
        if (error != ErrorCode.NONE) {
            future.fail(error);
            return;
        }
        group.onCommit(request.memberId(), result);
        result.complete(future, offsetCommit.commit(request, result));
        events.accept(GroupEvent.OFFSET_COMMITTED, result.recordCount());
        if (result.recordCount() > 0 && OffsetCommit.isCopy(request)) {
            group.onCopiedCommit(result);
        }
    }

    /// Handles TxnOffsetCommit. The offsets become visible when the transaction commits.
    ///
    /// @param request contains only existing topics and partitions, with names, and with IDs if the
    ///   client sent them
    /// @param future fails immediately if the whole request is rejected
    public void commitInTransaction(
            TxnOffsetCommitRequest request,
            int apiVersion,
            ResponseFuture<TxnOffsetCommitResponse> future,
            CoordinatorResult result) {
        Group group = directory.get(request.groupId());
        if (group == null) {
            if (request.generationIdOrMemberEpoch() >= 0) {
                future.fail(
                        apiVersion >= TXN_GROUP_ERRORS_SINCE
                                ? ErrorCode.GROUP_ID_NOT_FOUND
                                : ErrorCode.ILLEGAL_GENERATION);
                return;
            }
            group = newSimpleGroup.apply(request.groupId());
            directory.put(group);
        }
        var caller =
                new ClaimedMember(
                        request.memberId(),
                        request.groupInstanceId(),
                        request.generationIdOrMemberEpoch(),
                        apiVersion,
                        true);
        ErrorCode error = group.checkCommit(caller);
        for (var topic : request.topics()) {
            Uuid topicId =
                    topic.topicId().isZero() ? topicIds.apply(topic.name()) : topic.topicId();
            for (var partition : topic.partitions()) {
                if (error == ErrorCode.NONE) {
                    error = group.checkCommit(caller, topicId, partition.partitionIndex());
                }
            }
        }
        if (error != ErrorCode.NONE) {
            future.fail(
                    error == ErrorCode.STALE_MEMBER_EPOCH && apiVersion < TXN_GROUP_ERRORS_SINCE
                            ? ErrorCode.ILLEGAL_GENERATION
                            : error);
            return;
        }
        result.complete(future, offsetCommit.commit(request, result));
        events.accept(GroupEvent.OFFSET_COMMITTED, result.recordCount());
    }

    /// Handles OffsetFetch.
    ///
    /// @param request identifies topics by name; a null topic list means all topics. With
    ///   `requireStable`, partitions with pending transactional offsets get an error
    public OffsetFetchResponse fetch(OffsetFetchRequest request) {
        var response = new OffsetFetchResponse();
        for (OffsetFetchRequestGroup group : request.groups()) {
            response.groups().add(fetch(group, request.requireStable()));
        }
        return response;
    }

    private OffsetFetchResponseGroup fetch(OffsetFetchRequestGroup request, boolean requireStable) {
        Group group = directory.get(request.groupId());
        ErrorCode error =
                group == null
                        ? ErrorCode.GROUP_ID_NOT_FOUND
                        : group.checkFetch(
                                new ClaimedMember(
                                        request.memberId(), null, request.memberEpoch(), 0, false));
        return switch (error) {
            case NONE -> offsetFetch.fetch(request, requireStable);
            case GROUP_ID_NOT_FOUND ->
                    requireStable && offsetFetch.awaitChanges(request.groupId())
                            ? offsetFetch.fetch(request, true)
                            : OffsetFetch.emptyResponse(request);
            default ->
                    new OffsetFetchResponseGroup()
                            .groupId(request.groupId())
                            .errorCode(error.code());
        };
    }

    /// Builds the error response for an OffsetFetch that failed outside the shard, for example
    /// because the shard is still loading.
    public static OffsetFetchResponse fetchError(
            OffsetFetchRequest request, int apiVersion, ErrorCode error) {
        var response = new OffsetFetchResponse();
        request.groups()
                .forEach(group ->
                        response.groups().add(OffsetFetch.error(group, apiVersion, error)));
        return response;
    }

    /// Handles OffsetDelete.
    ///
    /// @param request contains only existing topics and partitions
    public OffsetDeleteResponse delete(OffsetDeleteRequest request, CoordinatorResult result) {
        String groupId = request.groupId();
        var response = new OffsetDeleteResponse();
        Group group = directory.get(groupId);
        ErrorCode error = group == null ? ErrorCode.GROUP_ID_NOT_FOUND : group.checkOffsetDelete();
        if (error != ErrorCode.NONE || group == null) {
            return response.errorCode(error.code());
        }
        result.allowSplit();
        for (var topic : request.topics()) {
            var topicResponse =
                    new OffsetDeleteResponse.OffsetDeleteResponseTopic().name(topic.name());
            response.topics().add(topicResponse);
            boolean isSubscribed = group.isSubscribedTo(topic.name());
            for (var requested : topic.partitions()) {
                var partition = new TopicPartition(topic.name(), requested.partitionIndex());
                topicResponse
                        .partitions()
                        .add(
                                new OffsetDeleteResponse.OffsetDeleteResponsePartition()
                                        .partitionIndex(requested.partitionIndex())
                                        .errorCode(
                                                isSubscribed
                                                        ? ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC.code()
                                                        : ErrorCode.NONE.code()));
                if (!isSubscribed
                        && (offsets.get(groupId, partition) != null
                                || transactions.has(groupId, partition))) {
                    result.append(OffsetRecords.tombstone(groupId, partition));
                }
            }
        }
        events.accept(GroupEvent.OFFSET_DELETED, result.recordCount());
        return response;
    }

    /// Returns the number of committed offsets across all groups.
    public int size() {
        return offsets.size();
    }

    /// Estimates the heap of the committed offsets, excluding those of open transactions.
    public long heapBytes() {
        return offsets.heapBytes();
    }

    /// Returns a live view of a group's committed offsets, excluding those of open transactions.
    /// The caller must not keep the view while the offsets change.
    public Map<TopicPartition, CommittedOffset> of(String groupId) {
        return offsets.of(groupId);
    }

    /// Deletes all offsets of a group, including those in open transactions.
    public void deleteAll(String groupId, CoordinatorResult result) {
        Set<TopicPartition> partitions = new LinkedHashSet<>(offsets.of(groupId).keySet());
        partitions.addAll(transactions.partitions(groupId));
        result.allowSplit();
        partitions.forEach(p -> result.append(OffsetRecords.tombstone(groupId, p)));
    }

    /// Deletes the committed offsets of deleted topics.
    ///
    /// @param deleted topic IDs by name; offsets committed for another topic ID with the same name
    ///   are kept
    public void onTopicsDeleted(Map<String, Uuid> deleted, CoordinatorResult result) {
        var groupIds = new LinkedHashSet<String>();
        deleted.keySet().forEach(topic -> groupIds.addAll(offsets.groupIds(topic)));
        deleteIf(
                groupIds,
                (topic, offset) -> {
                    Uuid id = deleted.get(topic);
                    return id != null && offset.matches(id);
                },
                result);
    }

    /// Deletes the offsets of topics whose deletion this shard missed because it had no leader, was
    /// loading, or could not write the tombstones. A broker leads a shard only once its metadata is
    /// newer than every commit in the log, so a missing topic was deleted, or the quorum has lost
    /// it. Because such a topic may be restored, its offsets are only hidden until they are older
    /// than the retention time. Those without a topic ID cannot wait: they would apply to a new
    /// topic of that name.
    private void deleteOrphans(CoordinatorResult result) {
        deleteIf(
                offsets.groupIds(),
                (topic, offset) -> {
                    Uuid id = topicIds.apply(topic);
                    if (!id.isZero()) {
                        return !offset.matches(id);
                    }
                    return offset.topicId().isZero()
                            || result.nowMs() - offset.committedAtMs() >= settings.retentionMs();
                },
                result);
    }

    /// Deletes expired offsets, and empty groups that have no offsets left.
    public void onExpiry(CoordinatorResult result) {
        result.allowSplit();
        for (Group group : directory.all()) {
            boolean hasNoOffsets = expire(group, result);
            if (hasNoOffsets && group.isEmpty() && group.expires()) {
                result.appendTogether(group.tombstones());
                group.onDelete(result);
            }
        }
        deleteOrphans(result);
        result.schedule(EXPIRY, settings.retentionCheckMs());
    }

    /// @return whether the group has no offsets left
    private boolean expire(Group group, CoordinatorResult result) {
        String groupId = group.groupId();
        RetentionStart start = group.retentionStart();
        if (start instanceof RetentionStart.Never) {
            return false;
        }
        boolean hasNoOffsets = !transactions.has(groupId);
        for (var entry : offsets.of(groupId).entrySet()) {
            TopicPartition partition = entry.getKey();
            if (isExpired(entry.getValue(), start, result.nowMs())
                    && !group.isSubscribedTo(partition.topic())
                    && !transactions.has(groupId, partition)) {
                result.append(OffsetRecords.tombstone(groupId, partition));
                events.accept(GroupEvent.OFFSET_EXPIRED, 1);
            } else {
                hasNoOffsets = false;
            }
        }
        return hasNoOffsets;
    }

    private boolean isExpired(CommittedOffset offset, RetentionStart start, long nowMs) {
        if (offset.expiresAtMs() != CommittedOffset.NEVER) {
            return nowMs >= offset.expiresAtMs();
        }
        long sinceMs =
                start instanceof RetentionStart.Since since
                        ? since.wallMs()
                        : offset.committedAtMs();
        return nowMs - sinceMs >= settings.retentionMs();
    }

    /// Deletes obsolete offsets. A tombstone also deletes the partition's offsets in open
    /// transactions, so it is written only if the committed offset and all of those pending offsets
    /// are obsolete.
    ///
    /// @param candidates the groups whose committed offsets may be obsolete
    /// @param isObsolete tests an offset together with the name of its topic
    private void deleteIf(
            Set<String> candidates,
            BiPredicate<String, CommittedOffset> isObsolete,
            CoordinatorResult result) {
        result.allowSplit();
        var groupIds = new LinkedHashSet<>(candidates);
        groupIds.addAll(transactions.groupIds());
        for (String groupId : groupIds) {
            var tables = new ArrayList<>(transactions.tables(groupId));
            tables.add(offsets);
            var obsolete = new LinkedHashSet<TopicPartition>();
            for (OffsetTable table : tables) {
                table.of(groupId)
                        .forEach((partition, offset) -> {
                            if (isObsolete.test(partition.topic(), offset)) {
                                obsolete.add(partition);
                            }
                        });
            }
            for (TopicPartition partition : obsolete) {
                if (tables.stream()
                        .map(table -> table.get(groupId, partition))
                        .allMatch(offset ->
                                offset == null || isObsolete.test(partition.topic(), offset))) {
                    result.append(OffsetRecords.tombstone(groupId, partition));
                }
            }
        }
    }
}
