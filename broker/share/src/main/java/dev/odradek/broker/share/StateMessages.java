package dev.odradek.broker.share;

import dev.odradek.broker.partition.Partition;
import dev.odradek.groups.sharestate.LogHistory;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ReadShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateResponse;
import java.util.List;
import java.util.TreeMap;

/// Builds the requests of a share-partition to the share coordinator, and interprets the responses.
/// Source: Kafka 4.3.1 SharePartition.
final class StateMessages {
    /// The start offset of a partition that the group has never read.
    static final long NO_OFFSET = -1;

    private StateMessages() {}

    static ReadShareGroupStateRequest read(String groupId, Partition partition, int leaderEpoch) {
        var topic = new ReadShareGroupStateRequest.ReadStateData().topicId(partition.topicId());
        topic.partitions()
                .add(
                        new ReadShareGroupStateRequest.PartitionData()
                                .partition(partition.topicPartition().partition())
                                .leaderEpoch(leaderEpoch)
                                .unknownTaggedFields(List.of(history(partition.log()).toField())));
        var request = new ReadShareGroupStateRequest().groupId(groupId);
        request.topics().add(topic);
        return request;
    }

    private static LogHistory history(PartitionLog log) {
        var startOffsets = new TreeMap<Integer, Long>();
        log.epochs().entries().reversed().stream()
                .limit(LogHistory.EPOCHS_MAX)
                .forEach(entry -> startOffsets.put(entry.epoch(), entry.startOffset()));
        return new LogHistory(log.logEndOffset(), startOffsets);
    }

    /// Builds the request that stores the start offset of a partition that the group has never
    /// read.
    static WriteShareGroupStateRequest writeStart(
            String groupId,
            Partition partition,
            int leaderEpoch,
            int stateEpoch,
            long startOffset) {
        return write(
                groupId,
                partition,
                leaderEpoch,
                stateEpoch,
                new InFlightRecords(startOffset),
                List.of());
    }

    /// @param changes the changes, in the order in which they were made
    static WriteShareGroupStateRequest write(
            String groupId,
            Partition partition,
            int leaderEpoch,
            int stateEpoch,
            InFlightRecords records,
            List<StateChange> changes) {
        var data =
                new WriteShareGroupStateRequest.PartitionData()
                        .partition(partition.topicPartition().partition())
                        .leaderEpoch(leaderEpoch)
                        .stateEpoch(stateEpoch)
                        .startOffset(records.startOffset())
                        .deliveryCompleteCount(records.completed());
        changes.forEach(change -> data.stateBatches().addAll(change.batches()));
        var topic = new WriteShareGroupStateRequest.WriteStateData().topicId(partition.topicId());
        topic.partitions().add(data);
        var request = new WriteShareGroupStateRequest().groupId(groupId);
        request.topics().add(topic);
        return request;
    }

    /// Returns the partition's result in a read response, or UNKNOWN_SERVER_ERROR if it is missing.
    static ReadShareGroupStateResponse.PartitionResult result(
            ReadShareGroupStateResponse response, Partition partition) {
        for (var topic : response.results()) {
            for (var result : topic.partitions()) {
                if (matches(partition, topic.topicId(), result.partition())) {
                    return result;
                }
            }
        }
        return new ReadShareGroupStateResponse.PartitionResult()
                .errorCode(ErrorCode.UNKNOWN_SERVER_ERROR.code());
    }

    /// Returns the partition's result in a write response, or UNKNOWN_SERVER_ERROR if it is
    /// missing.
    static WriteShareGroupStateResponse.PartitionResult result(
            WriteShareGroupStateResponse response, Partition partition) {
        for (var topic : response.results()) {
            for (var result : topic.partitions()) {
                if (matches(partition, topic.topicId(), result.partition())) {
                    return result;
                }
            }
        }
        return new WriteShareGroupStateResponse.PartitionResult()
                .errorCode(ErrorCode.UNKNOWN_SERVER_ERROR.code());
    }

    private static boolean matches(Partition partition, Uuid topicId, int index) {
        return partition.topicPartition().partition() == index
                && partition.topicId().equals(topicId);
    }

    /// Maps a share coordinator error to the error returned to members.
    static ErrorCode forClients(ErrorCode error) {
        return switch (error) {
            case NONE, GROUP_ID_NOT_FOUND, UNKNOWN_TOPIC_OR_PARTITION -> error;
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS ->
                    ErrorCode.COORDINATOR_NOT_AVAILABLE;
            case FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH -> ErrorCode.NOT_LEADER_OR_FOLLOWER;
            default -> ErrorCode.UNKNOWN_SERVER_ERROR;
        };
    }

    /// Maps an error for a fetch response. Clients treat some coordinator errors in a fetch as
    /// fatal although a retry would succeed, so these are replaced with a retriable error.
    static ErrorCode forFetches(ErrorCode error) {
        return switch (error) {
            case COORDINATOR_NOT_AVAILABLE, GROUP_ID_NOT_FOUND -> ErrorCode.OFFSET_NOT_AVAILABLE;
            default -> error;
        };
    }

    /// Whether the error means that the stored state was deleted, or now belongs to another leader
    /// or a newer group. Share coordinators respond with INVALID_REQUEST for a partition without
    /// state.
    static boolean isFenced(ErrorCode error) {
        return switch (error) {
            case FENCED_LEADER_EPOCH,
                    FENCED_STATE_EPOCH,
                    GROUP_ID_NOT_FOUND,
                    INVALID_REQUEST,
                    UNKNOWN_TOPIC_OR_PARTITION ->
                    true;
            default -> false;
        };
    }
}
