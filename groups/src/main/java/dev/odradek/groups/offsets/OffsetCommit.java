package dev.odradek.groups.offsets;

import dev.odradek.groups.shard.CoordinatorMoment;
import dev.odradek.groups.shard.CoordinatorResult;
import dev.odradek.wire.CopyCommit;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.OffsetCommitResponse;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import dev.odradek.wire.message.TxnOffsetCommitResponse;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Writes one record per partition for an OffsetCommit or TxnOffsetCommit whose member has been
/// validated.
final class OffsetCommit {
    /// Some clients commit -1 for "latest" and -2 for "earliest". Lower offsets are invalid.
    private static final long LOWEST_OFFSET = -2;

    private static final long DEFAULT_RETENTION = -1;

    /// Only version 1 of OffsetCommit lets the client set the time from which an offset expires.
    private static final long NO_TIMESTAMP = -1;

    private final OffsetTable offsets;
    private final CommittedOffsetSettings settings;
    private final Function<String, Uuid> topicIds;
    private final BooleanSupplier writesTopicIds;

    OffsetCommit(
            OffsetTable offsets,
            CommittedOffsetSettings settings,
            Function<String, Uuid> topicIds,
            BooleanSupplier writesTopicIds) {
        this.offsets = offsets;
        this.settings = settings;
        this.topicIds = topicIds;
        this.writesTopicIds = writesTopicIds;
    }

    OffsetCommitResponse commit(OffsetCommitRequest request, CoordinatorResult result) {
        long expiresAtMs =
                request.retentionTimeMs() == DEFAULT_RETENTION
                        ? CommittedOffset.NEVER
                        : result.nowMs() + request.retentionTimeMs();
        var response = new OffsetCommitResponse();
        for (var topic : request.topics()) {
            var topicResponse =
                    new OffsetCommitResponse.OffsetCommitResponseTopic()
                            .name(topic.name())
                            .topicId(topic.topicId());
            response.topics().add(topicResponse);
            for (OffsetCommitRequestPartition requested : topic.partitions()) {
                var partition = new TopicPartition(topic.name(), requested.partitionIndex());
                CopyCommit copy = CopyCommit.find(requested.unknownTaggedFields());
                ErrorCode error =
                        copy == null || holds(copy, request.groupId(), partition, topic.topicId())
                                ? check(requested)
                                : CopyCommit.CONFLICT;
                topicResponse
                        .partitions()
                        .add(
                                new OffsetCommitResponse.OffsetCommitResponsePartition()
                                        .partitionIndex(requested.partitionIndex())
                                        .errorCode(error.code()));
                if (error == ErrorCode.NONE
                        && (copy != null || !isLateCopy(request.groupId(), partition, requested))) {
                    String metadata = requested.committedMetadata();
                    var committed =
                            new CommittedOffset(
                                    requested.committedOffset(),
                                    requested.committedLeaderEpoch(),
                                    metadata == null ? "" : metadata,
                                    requested.commitTimestamp() == NO_TIMESTAMP
                                            ? result.nowMs()
                                            : requested.commitTimestamp(),
                                    expiresAtMs,
                                    topic.topicId(),
                                    -1,
                                    copy != null && copy.isCopy());
                    result.append(
                            OffsetRecords.commit(
                                    request.groupId(),
                                    partition,
                                    committed,
                                    writesTopicIds.getAsBoolean()));
                }
            }
        }
        return response;
    }

    TxnOffsetCommitResponse commit(TxnOffsetCommitRequest request, CoordinatorResult result) {
        var response = new TxnOffsetCommitResponse();
        for (var topic : request.topics()) {
            var topicResponse =
                    new TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic()
                            .name(topic.name())
                            .topicId(topic.topicId());
            response.topics().add(topicResponse);
            Uuid topicId = topicIds.apply(topic.name());
            for (var requested : topic.partitions()) {
                String metadata = requested.committedMetadata();
                ErrorCode error = checkTransactional(topic.topicId(), topicId, metadata);
                topicResponse
                        .partitions()
                        .add(
                                new TxnOffsetCommitResponse.TxnOffsetCommitResponsePartition()
                                        .partitionIndex(requested.partitionIndex())
                                        .errorCode(error.code()));
                if (error == ErrorCode.NONE) {
                    var committed =
                            new CommittedOffset(
                                    requested.committedOffset(),
                                    requested.committedLeaderEpoch(),
                                    metadata == null ? "" : metadata,
                                    result.nowMs(),
                                    CommittedOffset.NEVER,
                                    topicId,
                                    -1,
                                    false);
                    var partition = new TopicPartition(topic.name(), requested.partitionIndex());
                    result.append(
                            OffsetRecords.commit(
                                    request.groupId(),
                                    partition,
                                    committed,
                                    writesTopicIds.getAsBoolean()));
                }
            }
        }
        CoordinatorMoment.TRANSACTIONAL_OFFSETS_PENDING.reach();
        return response;
    }

    /// Checks the topic again, because it may have been deleted or recreated while the transaction
    /// was being verified.
    ///
    /// @param requestedId [Uuid#ZERO] if the client identified the topic by name
    /// @param currentId [Uuid#ZERO] if the topic does not exist
    private ErrorCode checkTransactional(
            Uuid requestedId, Uuid currentId, @Nullable String metadata) {
        if (!requestedId.isZero() && !requestedId.equals(currentId)) {
            return ErrorCode.UNKNOWN_TOPIC_ID;
        }
        if (currentId.isZero()) {
            return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        }
        return isTooLong(metadata) ? ErrorCode.OFFSET_METADATA_TOO_LARGE : ErrorCode.NONE;
    }

    private ErrorCode check(OffsetCommitRequestPartition requested) {
        if (isTooLong(requested.committedMetadata())) {
            return ErrorCode.OFFSET_METADATA_TOO_LARGE;
        }
        return requested.committedOffset() < LOWEST_OFFSET
                ? ErrorCode.INVALID_REQUEST
                : ErrorCode.NONE;
    }

    /// Whether a mirror has sent this request, which must have a topic.
    static boolean isCopy(OffsetCommitRequest request) {
        List<OffsetCommitRequestPartition> partitions = request.topics().getFirst().partitions();
        return !partitions.isEmpty() && isCopy(partitions.getFirst());
    }

    private static boolean isCopy(OffsetCommitRequestPartition requested) {
        return PrivateTag.FORWARD_ONLY.find(requested.unknownTaggedFields()) != null;
    }

    /// Whether the group has the offset that `copy` expects, as OffsetFetch would return it.
    private boolean holds(CopyCommit copy, String groupId, TopicPartition partition, Uuid topicId) {
        CommittedOffset known = offsets.get(groupId, partition);
        if (known == null || known.offset() < 0 || !known.matches(topicId)) {
            return copy.expectedOffset() < 0;
        }
        return known.offset() == copy.expectedOffset()
                && known.leaderEpoch() == copy.expectedLeaderEpoch()
                && known.isCopy() == copy.expectsCopy();
    }

    /// Whether another copier, a stop or a consumer has overtaken a forward-only commit. A
    /// consumer's commit of the same offset is recognized by its leader epoch.
    private boolean isLateCopy(
            String groupId, TopicPartition partition, OffsetCommitRequestPartition requested) {
        if (!isCopy(requested)) {
            return false;
        }
        CommittedOffset known = offsets.get(groupId, partition);
        return known != null
                && (known.offset() == requested.committedOffset()
                        ? known.leaderEpoch() > requested.committedLeaderEpoch()
                        : known.offset() > requested.committedOffset());
    }

    private boolean isTooLong(@Nullable String metadata) {
        return metadata != null && metadata.length() > settings.metadataCharsMax();
    }
}
