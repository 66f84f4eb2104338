package dev.odradek.groups.shard;

import dev.odradek.wire.ErrorCode;

/// Translates the errors of a coordinator's log appends into errors that make clients retry or
/// rediscover the coordinator.
public final class AppendErrors {
    private AppendErrors() {}

    /// Source: Kafka 4.3.1 CoordinatorOperationExceptionHelper.
    public static ErrorCode toClient(ErrorCode error) {
        return switch (error) {
            // This error comes from the transaction coordinator, and older clients do not expect it
            // here.
            case NETWORK_EXCEPTION -> ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
            case UNKNOWN_TOPIC_OR_PARTITION, NOT_ENOUGH_REPLICAS, REQUEST_TIMED_OUT ->
                    ErrorCode.COORDINATOR_NOT_AVAILABLE;
            case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> ErrorCode.NOT_COORDINATOR;
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_FETCH_SIZE ->
                    ErrorCode.UNKNOWN_SERVER_ERROR;
            default -> error;
        };
    }
}
