package dev.odradek.groups.offsets;

import dev.odradek.groups.shard.UndoLog;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.OffsetOrigin;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponsePartitions;
import dev.odradek.wire.message.OffsetFetchResponse.OffsetFetchResponseTopics;
import java.util.LinkedHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Builds the response to an OffsetFetch whose member has been validated.
///
/// A fetch of stable offsets waits for the commits that were in flight for its partitions when it
/// arrived. If they are overdue, those partitions are unstable, like the ones in an open
/// transaction: the commit may still take effect, and the consumer would repeat records.
final class OffsetFetch {
    private static final long NO_OFFSET = -1;
    private static final int GROUP_ERROR_SINCE = 2;

    private final UndoLog undo;
    private final OffsetTable offsets;
    private final OpenTransactions transactions;
    private final Function<String, Uuid> topicIds;
    private final BooleanSupplier recordsOrigins;

    OffsetFetch(
            UndoLog undo,
            OffsetTable offsets,
            OpenTransactions transactions,
            Function<String, Uuid> topicIds,
            BooleanSupplier recordsOrigins) {
        this.undo = undo;
        this.recordsOrigins = recordsOrigins;
        this.topicIds = topicIds;
        this.offsets = offsets;
        this.transactions = transactions;
    }

    OffsetFetchResponseGroup fetch(OffsetFetchRequestGroup request, boolean requireStable) {
        OffsetFetchResponseGroup response =
                request.topics() == null
                        ? fetchAll(request.groupId(), requireStable)
                        : fetchRequested(request, requireStable);
        if (OffsetOrigin.isQueried(request.unknownTaggedFields())
                && recordsOrigins.getAsBoolean()) {
            response.topics().forEach(topic -> addOrigins(request.groupId(), topic));
        }
        return response;
    }

    private void addOrigins(String groupId, OffsetFetchResponseTopics topic) {
        for (OffsetFetchResponsePartitions each : topic.partitions()) {
            CommittedOffset committed =
                    offsets.get(groupId, new TopicPartition(topic.name(), each.partitionIndex()));
            if (committed != null) {
                each.unknownTaggedFields(OffsetOrigin.fields(committed.isCopy()));
            }
        }
    }

    /// Builds an error response in the form that the API version requires. Consumers older than 3.9
    /// do not expect COORDINATOR_NOT_AVAILABLE here. Source: Kafka 4.3.1
    /// GroupCoordinatorService.handleOffsetFetchException.
    static OffsetFetchResponseGroup error(
            OffsetFetchRequestGroup request, int apiVersion, ErrorCode cause) {
        ErrorCode error =
                cause == ErrorCode.COORDINATOR_NOT_AVAILABLE ? ErrorCode.NOT_COORDINATOR : cause;
        if (apiVersion >= GROUP_ERROR_SINCE) {
            return new OffsetFetchResponseGroup()
                    .groupId(request.groupId())
                    .errorCode(error.code());
        }
        OffsetFetchResponseGroup response = emptyResponse(request);
        response.topics()
                .forEach(topic -> topic.partitions().forEach(p -> p.errorCode(error.code())));
        return response;
    }

    /// Builds the response for a group that does not exist.
    static OffsetFetchResponseGroup emptyResponse(OffsetFetchRequestGroup request) {
        var response = new OffsetFetchResponseGroup().groupId(request.groupId());
        var topics = request.topics();
        if (topics != null) {
            for (var topic : topics) {
                var topicResponse = topic(topic.name(), topic.topicId());
                response.topics().add(topicResponse);
                topic.partitionIndexes().forEach(p -> add(topicResponse, p, null));
            }
        }
        return response;
    }

    private OffsetFetchResponseGroup fetchRequested(
            OffsetFetchRequestGroup request, boolean requireStable) {
        String groupId = request.groupId();
        var response = new OffsetFetchResponseGroup().groupId(groupId);
        var topics = request.topics();
        if (topics == null) {
            return response;
        }
        for (var topic : topics) {
            var topicResponse = topic(topic.name(), topic.topicId());
            response.topics().add(topicResponse);
            Uuid topicId =
                    topic.topicId().isZero() ? topicIds.apply(topic.name()) : topic.topicId();
            for (int index : topic.partitionIndexes()) {
                var partition = new TopicPartition(topic.name(), index);
                CommittedOffset committed = offsets.get(groupId, partition);
                if (requireStable
                        && (awaitChanges(groupId, partition)
                                || transactions.has(groupId, partition))) {
                    addUnstable(topicResponse, index);
                } else if (committed != null && isForOtherTopicId(committed, topicId)) {
                    add(topicResponse, index, null);
                } else {
                    add(topicResponse, index, committed);
                }
            }
        }
        return response;
    }

    private OffsetFetchResponseGroup fetchAll(String groupId, boolean requireStable) {
        var topics = new LinkedHashMap<String, OffsetFetchResponseTopics>();
        if (requireStable) {
            // Includes the partitions that are about to get their first offset.
            awaitChanges(groupId);
        }
        offsets.of(groupId)
                .forEach((partition, committed) -> {
                    if (!committed.matches(topicIds.apply(partition.topic()))) {
                        return;
                    }
                    var topicResponse =
                            topics.computeIfAbsent(
                                    partition.topic(), name -> topic(name, Uuid.ZERO));
                    if (requireStable
                            && (awaitChanges(groupId, partition)
                                    || transactions.has(groupId, partition))) {
                        addUnstable(topicResponse, partition.partition());
                    } else {
                        add(topicResponse, partition.partition(), committed);
                    }
                });
        var response = new OffsetFetchResponseGroup().groupId(groupId);
        response.topics().addAll(topics.values());
        return response;
    }

    /// Like [UndoLog#awaitChanges], for all offsets of a group.
    boolean awaitChanges(String groupId) {
        return undo.awaitChanges(() -> {
            offsets.size(groupId);
            transactions.has(groupId);
        });
    }

    private boolean awaitChanges(String groupId, TopicPartition partition) {
        return undo.awaitChanges(() -> {
            offsets.get(groupId, partition);
            transactions.has(groupId, partition);
        });
    }

    /// Returns whether the offset was committed for an earlier topic with the same name.
    private static boolean isForOtherTopicId(CommittedOffset committed, Uuid topicId) {
        return !topicId.isZero() && !committed.matches(topicId);
    }

    private static OffsetFetchResponseTopics topic(String name, Uuid topicId) {
        return new OffsetFetchResponseTopics().name(name).topicId(topicId);
    }

    private static void add(
            OffsetFetchResponseTopics topic, int index, @Nullable CommittedOffset committed) {
        var partition = new OffsetFetchResponsePartitions().partitionIndex(index);
        if (committed == null) {
            partition.committedOffset(NO_OFFSET).committedLeaderEpoch(-1).metadata("");
        } else {
            partition
                    .committedOffset(committed.offset())
                    .committedLeaderEpoch(committed.leaderEpoch())
                    .metadata(committed.metadata());
        }
        topic.partitions().add(partition);
    }

    private static void addUnstable(OffsetFetchResponseTopics topic, int index) {
        topic.partitions()
                .add(
                        new OffsetFetchResponsePartitions()
                                .partitionIndex(index)
                                .errorCode(ErrorCode.UNSTABLE_OFFSET_COMMIT.code())
                                .committedOffset(NO_OFFSET)
                                .committedLeaderEpoch(-1)
                                .metadata(""));
    }
}
