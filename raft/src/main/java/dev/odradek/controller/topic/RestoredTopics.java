package dev.odradek.controller.topic;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.metadata.ProducerIdsRecord;
import java.util.List;

/// The ways in which the creation of a topic differs if it has a [TopicRestore].
///
/// A topic config drives the restore instead of a new request, because stock clients can send it
/// and the cluster stores the progress. The topic keeps its ID, so object keys need no custom
/// metadata.
final class RestoredTopics {
    private RestoredTopics() {}

    /// Checks the value of [TopicRestore#CONFIG] of a new topic.
    ///
    /// @param isAlone whether the request has no other topic. The checks here see only the image,
    ///   not the records of such a topic
    static ApiError check(ClusterView view, String value, boolean isAlone) {
        TopicRestore restore = TopicRestore.parse(value);
        if (restore == null || restore.isRecorded()) {
            return new ApiError(
                    ErrorCode.INVALID_CONFIG,
                    "Only odradek-restore.sh may set " + TopicRestore.CONFIG + ".");
        }
        if (!isAlone) {
            return new ApiError(
                    ErrorCode.INVALID_REQUEST,
                    "A restored topic must be the only topic of its request.");
        }
        return view.image().topics().topic(restore.topicId()) == null
                ? ApiError.NONE
                : new ApiError(
                        ErrorCode.TOPIC_ALREADY_EXISTS,
                        "Another topic has the ID " + restore.topicId() + ".");
    }

    /// Returns the first registration of a restored partition. Followers start outside the ISR,
    /// because their empty logs must not be elected.
    static PartitionRegistration partition(TopicRestore restore, PartitionRegistration created) {
        return new PartitionRegistration(
                created.replicas(),
                created.directories(),
                List.of(created.leader()),
                List.of(),
                List.of(),
                created.leader(),
                created.leaderRecoveryState(),
                restore.leaderEpoch(),
                created.partitionEpoch(),
                List.of(),
                List.of());
    }

    /// Returns the record, if any is needed, that skips the producer IDs of the restored state.
    static List<VersionedRecord> producerIds(ClusterView view, TopicRestore restore) {
        if (restore.nextProducerId() <= Math.max(0, view.image().nextProducerId())) {
            return List.of();
        }
        var record =
                new ProducerIdsRecord()
                        .brokerId(-1)
                        .brokerEpoch(-1)
                        .nextProducerId(restore.nextProducerId());
        return List.of(VersionedRecord.of(record, 0));
    }
}
