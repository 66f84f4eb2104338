package dev.odradek.groups.share;

import dev.odradek.groups.directory.Group;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.groups.shard.ResponseFuture;
import dev.odradek.groups.sharestate.SharePartitionKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.AlterShareGroupOffsetsResponse;
import dev.odradek.wire.message.AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponsePartition;
import dev.odradek.wire.message.AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponseTopic;
import dev.odradek.wire.message.DeleteShareGroupOffsetsRequest;
import dev.odradek.wire.message.DeleteShareGroupOffsetsResponse;
import dev.odradek.wire.message.DeleteShareGroupOffsetsResponse.DeleteShareGroupOffsetsResponseTopic;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Administers the start offsets of share groups: handles AlterShareGroupOffsets and
/// DeleteShareGroupOffsets, which require an empty group, and lists the partitions for
/// DescribeShareGroupOffsets.
///
/// Source: Kafka 4.3.1 GroupCoordinatorService, GroupMetadataManager.
public final class ShareGroupOffsets {
    private static final long UNKNOWN = -1;

    private final ShareGroupStore store;
    private final ShareStateLifecycle stateLifecycle;
    private final StateRequests requests;
    private final Supplier<TopicsView> topics;

    ShareGroupOffsets(
            ShareGroupStore store,
            ShareStateLifecycle stateLifecycle,
            StateRequests requests,
            Supplier<TopicsView> topics) {
        this.store = store;
        this.stateLifecycle = stateLifecycle;
        this.requests = requests;
        this.topics = topics;
    }

    /// Returns the partitions that have share state, without their offsets. The result is empty for
    /// an unknown group.
    ///
    /// @param request a request for a single group
    public DescribeShareGroupOffsetsResponse initialized(DescribeShareGroupOffsetsRequest request) {
        TopicsView view = topics.get();
        String groupId = request.groups().getFirst().groupId();
        var described = new DescribeShareGroupOffsetsResponseGroup().groupId(groupId);
        ShareGroup group = store.get(groupId);
        if (group != null) {
            for (var topic :
                    ShareRecords.byTopic(
                            group.state().assignable(), ShareGroupOffsets::described)) {
                String name = view.nameOf(topic.topicId());
                if (name != null) {
                    described.topics().add(topic.topicName(name));
                }
            }
        }
        var response = new DescribeShareGroupOffsetsResponse();
        response.groups().add(described);
        return response;
    }

    private static DescribeShareGroupOffsetsResponseTopic described(
            Uuid topicId, List<Integer> partitions) {
        var topic = new DescribeShareGroupOffsetsResponseTopic().topicId(topicId);
        for (int partition : partitions) {
            topic.partitions()
                    .add(
                            new DescribeShareGroupOffsetsResponsePartition()
                                    .partitionIndex(partition)
                                    .startOffset(UNKNOWN));
        }
        return topic;
    }

    /// @return [ErrorCode#NONE] if the group's offsets may be changed
    private static ErrorCode checkEmpty(@Nullable Group known) {
        return known instanceof ShareGroup group
                ? group.checkDelete()
                : ErrorCode.GROUP_ID_NOT_FOUND;
    }

    private static String message(ErrorCode error, @Nullable Group known, String groupId) {
        return error == ErrorCode.GROUP_ID_NOT_FOUND
                ? ShareGroups.notFound(known, groupId)
                : error.message();
    }

    /// Handles AlterShareGroupOffsets. Creates the group if it does not exist.
    public void alter(
            AlterShareGroupOffsetsRequest request,
            ResponseFuture<AlterShareGroupOffsetsResponse> future,
            CoordinatorResult result) {
        String groupId = request.groupId();
        Group known = store.getOfAnyType(groupId);
        ErrorCode error = known == null ? ErrorCode.NONE : checkEmpty(known);
        if (error != ErrorCode.NONE) {
            result.complete(future, alterError(error, message(error, known, groupId)));
            return;
        }
        TopicsView view = topics.get();
        var response = new AlterShareGroupOffsetsResponse();
        var requested = new HashMap<Uuid, StatePartitions.Topic>();
        var offsets = new LinkedHashMap<SharePartitionKey, Long>();
        for (var topic : request.topics()) {
            Uuid id = view.idOf(topic.topicName());
            int count = id.isZero() ? 0 : view.partitionCount(id);
            var topicResponse =
                    new AlterShareGroupOffsetsResponseTopic()
                            .topicName(topic.topicName())
                            .topicId(id);
            for (var partition : topic.partitions()) {
                int index = partition.partitionIndex();
                boolean exists = index >= 0 && index < count;
                topicResponse
                        .partitions()
                        .add(
                                altered(
                                        index,
                                        exists
                                                ? ErrorCode.NONE
                                                : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
                if (exists) {
                    offsets.put(new SharePartitionKey(groupId, id, index), partition.startOffset());
                    requested
                            .computeIfAbsent(
                                    id,
                                    _ ->
                                            new StatePartitions.Topic(
                                                    topic.topicName(), new HashSet<>()))
                            .partitions()
                            .add(index);
                }
            }
            response.responses().add(topicResponse);
        }
        if (requested.isEmpty()) {
            result.complete(future, response);
        } else {
            stateLifecycle.reset(
                    store.getOrCreate(groupId),
                    requested,
                    offsets,
                    future,
                    (results, next) ->
                            next.complete(future, withErrors(groupId, response, results)),
                    result);
        }
    }

    /// Builds an AlterShareGroupOffsets response with a top-level error.
    public static AlterShareGroupOffsetsResponse alterError(ErrorCode error, String message) {
        return new AlterShareGroupOffsetsResponse().errorCode(error.code()).errorMessage(message);
    }

    private static AlterShareGroupOffsetsResponsePartition altered(int index, ErrorCode error) {
        return new AlterShareGroupOffsetsResponsePartition()
                .partitionIndex(index)
                .errorCode(error.code())
                .errorMessage(error == ErrorCode.NONE ? null : error.message());
    }

    private static AlterShareGroupOffsetsResponse withErrors(
            String groupId, AlterShareGroupOffsetsResponse response, StateResults results) {
        for (var topic : response.responses()) {
            topic.partitions()
                    .replaceAll(partition -> {
                        var key =
                                new SharePartitionKey(
                                        groupId, topic.topicId(), partition.partitionIndex());
                        ErrorCode error = results.errors().get(key);
                        return error == null
                                ? partition
                                : altered(partition.partitionIndex(), error);
                    });
        }
        return response;
    }

    /// Handles DeleteShareGroupOffsets.
    public void delete(
            DeleteShareGroupOffsetsRequest request,
            ResponseFuture<DeleteShareGroupOffsetsResponse> future,
            CoordinatorResult result) {
        String groupId = request.groupId();
        Group known = store.getOfAnyType(groupId);
        ErrorCode error = checkEmpty(known);
        if (error != ErrorCode.NONE || !(known instanceof ShareGroup group)) {
            result.complete(future, deleteError(error, message(error, known, groupId)));
            return;
        }
        var response = new DeleteShareGroupOffsetsResponse();
        StatePartitions state = group.state();
        TopicsView view = topics.get();
        Map<Uuid, StatePartitions.Topic> withState = state.possiblyWithState(view);
        var names = new HashMap<Uuid, String>();
        var partitions = new HashMap<Uuid, Set<Integer>>();
        for (var topic : request.topics()) {
            String name = topic.topicName();
            Uuid id = view.idOf(name);
            boolean hasState =
                    state.initialized().containsKey(id) || state.deleting().containsKey(id);
            StatePartitions.Topic kept = hasState ? withState.get(id) : null;
            if (kept != null) {
                names.put(id, name);
                partitions.put(id, kept.partitions());
            } else {
                response.responses()
                        .add(
                                deleted(Uuid.ZERO, name, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
                                        .errorMessage(
                                                id.isZero()
                                                        ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                                                                .message()
                                                        : "There is no offset information to"
                                                                + " delete."));
            }
        }
        if (names.isEmpty()) {
            result.complete(future, response);
            return;
        }
        group.cancelPending(names.keySet());
        store.write(group, state.delete(names), result);
        requests.delete(
                groupId,
                partitions,
                future,
                (results, next) -> onDeleted(groupId, names, results, response, future, next),
                result);
    }

    private void onDeleted(
            String groupId,
            Map<Uuid, String> names,
            StateResults results,
            DeleteShareGroupOffsetsResponse response,
            ResponseFuture<DeleteShareGroupOffsetsResponse> future,
            CoordinatorResult next) {
        var topics = new ArrayList<DeleteShareGroupOffsetsResponseTopic>();
        var deletedIds = new HashSet<Uuid>();
        names.forEach((id, name) -> {
            ErrorCode error = results.firstError(key -> key.topicId().equals(id));
            topics.add(deleted(id, name, error));
            if (error == ErrorCode.NONE) {
                deletedIds.add(id);
            }
        });
        ShareGroup group = store.get(groupId);
        if (group != null && !deletedIds.isEmpty()) {
            store.write(group, group.state().deleted(deletedIds), next);
        }
        topics.addAll(response.responses());
        next.complete(future, response.responses(topics));
    }

    /// Builds a DeleteShareGroupOffsets response with a top-level error.
    public static DeleteShareGroupOffsetsResponse deleteError(ErrorCode error, String message) {
        return new DeleteShareGroupOffsetsResponse().errorCode(error.code()).errorMessage(message);
    }

    private static DeleteShareGroupOffsetsResponseTopic deleted(
            Uuid topicId, String name, ErrorCode error) {
        return new DeleteShareGroupOffsetsResponseTopic()
                .topicId(topicId)
                .topicName(name)
                .errorCode(error.code())
                .errorMessage(error == ErrorCode.NONE ? null : error.message());
    }
}
