package dev.odradek.wire;

/// The error codes of the protocol. Names, codes and retriability are Kafka's; the messages are
/// Odradek's own. Source: Kafka class Errors.
public enum ErrorCode {
    UNKNOWN_SERVER_ERROR(-1, false, "The server encountered an unexpected error."),
    NONE(0, false, "No error."),
    OFFSET_OUT_OF_RANGE(1, false, "The requested offset is outside the range of the log."),
    CORRUPT_MESSAGE(
            2, true, "The batch is corrupt, too large, or lacks a key that its topic needs."),
    UNKNOWN_TOPIC_OR_PARTITION(3, true, "No such topic or partition on this server."),
    INVALID_FETCH_SIZE(4, false, "The fetch size is not valid."),
    LEADER_NOT_AVAILABLE(5, true, "The partition has no leader at present."),
    NOT_LEADER_OR_FOLLOWER(
            6, true, "This broker is not the leader, or not a replica, of the partition."),
    REQUEST_TIMED_OUT(7, true, "The request timed out."),
    BROKER_NOT_AVAILABLE(8, false, "The broker cannot be reached."),
    REPLICA_NOT_AVAILABLE(9, true, "No replica of the partition can serve the request."),
    MESSAGE_TOO_LARGE(10, false, "The record batch is larger than the topic allows."),
    STALE_CONTROLLER_EPOCH(11, false, "The controller epoch is outdated."),
    OFFSET_METADATA_TOO_LARGE(12, false, "The metadata of the committed offset is too long."),
    NETWORK_EXCEPTION(13, true, "The connection was lost before a response was received."),
    COORDINATOR_LOAD_IN_PROGRESS(14, true, "The coordinator is still loading its state."),
    COORDINATOR_NOT_AVAILABLE(15, true, "There is no coordinator at present."),
    NOT_COORDINATOR(16, true, "This broker is not the coordinator."),
    INVALID_TOPIC_EXCEPTION(
            17, false, "The topic name is invalid, or the operation is not allowed on this topic."),
    RECORD_LIST_TOO_LARGE(18, false, "The record batch is larger than a segment."),
    NOT_ENOUGH_REPLICAS(19, true, "Too few replicas are in sync to accept records."),
    NOT_ENOUGH_REPLICAS_AFTER_APPEND(
            20, true, "The records were appended, but too few replicas are in sync."),
    INVALID_REQUIRED_ACKS(21, false, "The acks value of the produce request is not valid."),
    ILLEGAL_GENERATION(22, false, "The generation is not the group's current one."),
    INCONSISTENT_GROUP_PROTOCOL(
            23, false, "The member's protocols are incompatible with those of the group."),
    INVALID_GROUP_ID(24, false, "The group ID is not valid."),
    UNKNOWN_MEMBER_ID(25, false, "The group has no such member."),
    INVALID_SESSION_TIMEOUT(
            26, false, "The session timeout is outside the range that the broker allows."),
    REBALANCE_IN_PROGRESS(27, false, "The group is rebalancing; the member must rejoin."),
    INVALID_COMMIT_OFFSET_SIZE(28, false, "The offset commit is too large."),
    TOPIC_AUTHORIZATION_FAILED(29, false, "Access to the topic is denied."),
    GROUP_AUTHORIZATION_FAILED(30, false, "Access to the group is denied."),
    CLUSTER_AUTHORIZATION_FAILED(31, false, "Access to the cluster is denied."),
    INVALID_TIMESTAMP(32, false, "The timestamp of a record is out of bounds."),
    UNSUPPORTED_SASL_MECHANISM(33, false, "The SASL mechanism is not enabled."),
    ILLEGAL_SASL_STATE(
            34, false, "The request is not valid in the current SASL authentication state."),
    UNSUPPORTED_VERSION(35, false, "The API or its version is not supported."),
    TOPIC_ALREADY_EXISTS(36, false, "A topic with this name already exists."),
    INVALID_PARTITIONS(37, false, "The number of partitions is not valid."),
    INVALID_REPLICATION_FACTOR(38, false, "The replication factor is not valid."),
    INVALID_REPLICA_ASSIGNMENT(39, false, "The replica assignment is not valid."),
    INVALID_CONFIG(40, false, "The configuration is not valid."),
    NOT_CONTROLLER(41, true, "This node is not the active controller."),
    INVALID_REQUEST(42, false, "The request is not valid."),
    UNSUPPORTED_FOR_MESSAGE_FORMAT(
            43, false, "The message format of the log does not support the request."),
    POLICY_VIOLATION(44, false, "The request violates a policy of the cluster."),
    OUT_OF_ORDER_SEQUENCE_NUMBER(45, false, "The sequence number does not follow the last one."),
    DUPLICATE_SEQUENCE_NUMBER(46, false, "The sequence number was seen before."),
    INVALID_PRODUCER_EPOCH(47, false, "The producer's epoch is outdated."),
    INVALID_TXN_STATE(48, false, "The transaction's state does not allow this."),
    INVALID_PRODUCER_ID_MAPPING(
            49, false, "The producer ID does not belong to the transactional ID."),
    INVALID_TRANSACTION_TIMEOUT(
            50, false, "The transaction timeout is above the broker's maximum."),
    CONCURRENT_TRANSACTIONS(51, true, "Another operation on the transaction is in progress."),
    TRANSACTION_COORDINATOR_FENCED(
            52, false, "The coordinator that wrote the marker has been replaced."),
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED(53, false, "Access to the transactional ID is denied."),
    SECURITY_DISABLED(54, false, "The cluster has no authorizer."),
    OPERATION_NOT_ATTEMPTED(
            55,
            false,
            "The operation was not attempted because another operation in the request"
                    + " failed."),
    KAFKA_STORAGE_ERROR(56, true, "The log directory failed."),
    LOG_DIR_NOT_FOUND(57, false, "The broker has no such log directory."),
    SASL_AUTHENTICATION_FAILED(58, false, "Authentication failed."),
    UNKNOWN_PRODUCER_ID(59, false, "The producer ID is unknown; its records may have expired."),
    REASSIGNMENT_IN_PROGRESS(60, false, "The partition is being reassigned."),
    DELEGATION_TOKEN_AUTH_DISABLED(61, false, "Delegation tokens are not enabled."),
    DELEGATION_TOKEN_NOT_FOUND(62, false, "There is no such delegation token."),
    DELEGATION_TOKEN_OWNER_MISMATCH(
            63, false, "The principal is neither owner nor renewer of the token."),
    DELEGATION_TOKEN_REQUEST_NOT_ALLOWED(
            64,
            false,
            "Delegation token requests are not allowed with this connection's authentication"
                    + " method."),
    DELEGATION_TOKEN_AUTHORIZATION_FAILED(65, false, "Access to the delegation token is denied."),
    DELEGATION_TOKEN_EXPIRED(66, false, "The delegation token has expired."),
    INVALID_PRINCIPAL_TYPE(67, false, "The principal type is not supported."),
    NON_EMPTY_GROUP(68, false, "The group still has members."),
    GROUP_ID_NOT_FOUND(69, false, "There is no such group."),
    FETCH_SESSION_ID_NOT_FOUND(70, true, "There is no such fetch session."),
    INVALID_FETCH_SESSION_EPOCH(
            71, true, "The epoch of the fetch session is not the expected one."),
    LISTENER_NOT_FOUND(72, true, "The leader has no listener with the name that the client uses."),
    TOPIC_DELETION_DISABLED(73, false, "Topics cannot be deleted in this cluster."),
    FENCED_LEADER_EPOCH(74, true, "The leader epoch of the request is older than the broker's."),
    UNKNOWN_LEADER_EPOCH(75, true, "The leader epoch of the request is newer than the broker's."),
    UNSUPPORTED_COMPRESSION_TYPE(
            76, false, "The client does not support the compression type of the partition."),
    STALE_BROKER_EPOCH(77, false, "The broker epoch is outdated."),
    OFFSET_NOT_AVAILABLE(78, true, "The new leader cannot determine the offset yet."),
    MEMBER_ID_REQUIRED(79, false, "The member must join with a member ID."),
    PREFERRED_LEADER_NOT_AVAILABLE(80, true, "The preferred leader was not available."),
    GROUP_MAX_SIZE_REACHED(81, false, "The group has reached its maximum size."),
    FENCED_INSTANCE_ID(82, false, "Another member has taken over the static instance ID."),
    ELIGIBLE_LEADERS_NOT_AVAILABLE(83, true, "No eligible leader is available."),
    ELECTION_NOT_NEEDED(84, true, "The partition needs no election."),
    NO_REASSIGNMENT_IN_PROGRESS(85, false, "The partition is not being reassigned."),
    GROUP_SUBSCRIBED_TO_TOPIC(86, false, "The group is subscribed to the topic."),
    INVALID_RECORD(87, false, "A record failed validation."),
    UNSTABLE_OFFSET_COMMIT(88, true, "An open transaction has pending offset commits."),
    THROTTLING_QUOTA_EXCEEDED(89, true, "The quota has been exceeded."),
    PRODUCER_FENCED(
            90,
            false,
            "The producer has been fenced by a newer one with the same transactional ID."),
    RESOURCE_NOT_FOUND(91, false, "There is no such resource."),
    DUPLICATE_RESOURCE(92, false, "The request names a resource twice."),
    UNACCEPTABLE_CREDENTIAL(93, false, "The credential does not meet the requirements."),
    INCONSISTENT_VOTER_SET(94, false, "The sender or the receiver is not in the voter set."),
    INVALID_UPDATE_VERSION(95, false, "The version to update to is not valid."),
    FEATURE_UPDATE_FAILED(96, false, "The features could not be updated."),
    PRINCIPAL_DESERIALIZATION_FAILURE(97, false, "The forwarded principal cannot be read."),
    SNAPSHOT_NOT_FOUND(98, false, "There is no such snapshot."),
    POSITION_OUT_OF_RANGE(99, false, "The position is not within the snapshot."),
    UNKNOWN_TOPIC_ID(100, true, "No topic with this ID exists on this server."),
    DUPLICATE_BROKER_REGISTRATION(101, false, "Another live broker is registered with this ID."),
    BROKER_ID_NOT_REGISTERED(102, false, "The broker is not registered."),
    INCONSISTENT_TOPIC_ID(103, true, "The topic ID does not match that of the log."),
    INCONSISTENT_CLUSTER_ID(104, false, "The cluster ID does not match that of this cluster."),
    TRANSACTIONAL_ID_NOT_FOUND(105, false, "There is no such transactional ID."),
    FETCH_SESSION_TOPIC_ID_ERROR(106, true, "The fetch session mixes topics with and without IDs."),
    INELIGIBLE_REPLICA(107, false, "A replica is not eligible to join the ISR."),
    NEW_LEADER_ELECTED(108, false, "The partition was updated and has a new leader."),
    OFFSET_MOVED_TO_TIERED_STORAGE(109, false, "The offset has moved to tiered storage."),
    FENCED_MEMBER_EPOCH(
            110, false, "The member's epoch is fenced; it must give up its partitions and rejoin."),
    UNRELEASED_INSTANCE_ID(111, false, "The static instance ID is still held by another member."),
    UNSUPPORTED_ASSIGNOR(112, false, "The group does not support the assignor."),
    STALE_MEMBER_EPOCH(113, false, "The member's epoch is outdated."),
    MISMATCHED_ENDPOINT_TYPE(114, false, "This endpoint does not serve requests of this kind."),
    UNSUPPORTED_ENDPOINT_TYPE(115, false, "This endpoint type is not supported."),
    UNKNOWN_CONTROLLER_ID(116, false, "There is no such controller."),
    UNKNOWN_SUBSCRIPTION_ID(117, false, "There is no such telemetry subscription."),
    TELEMETRY_TOO_LARGE(118, false, "The telemetry is larger than the broker accepts."),
    INVALID_REGISTRATION(119, false, "The controller rejected the broker's registration."),
    TRANSACTION_ABORTABLE(120, false, "The transaction failed and must be aborted."),
    INVALID_RECORD_STATE(121, false, "The record cannot be acknowledged in its current state."),
    SHARE_SESSION_NOT_FOUND(122, true, "There is no such share session."),
    INVALID_SHARE_SESSION_EPOCH(
            123, true, "The epoch of the share session is not the expected one."),
    FENCED_STATE_EPOCH(124, false, "The state epoch of the share group is outdated."),
    INVALID_VOTER_KEY(125, false, "The voter's ID and directory do not match those of this node."),
    DUPLICATE_VOTER(126, false, "The voter is already in the voter set."),
    VOTER_NOT_FOUND(127, false, "The voter is not in the voter set."),
    INVALID_REGULAR_EXPRESSION(128, false, "The regular expression is not valid."),
    REBOOTSTRAP_REQUIRED(129, false, "The client's metadata is stale; it must bootstrap again."),
    STREAMS_INVALID_TOPOLOGY(130, false, "The topology is not valid."),
    STREAMS_INVALID_TOPOLOGY_EPOCH(131, false, "The epoch of the topology is not valid."),
    STREAMS_TOPOLOGY_FENCED(132, false, "The epoch of the topology is outdated."),
    SHARE_SESSION_LIMIT_REACHED(133, true, "There are too many share sessions."),
    GROUP_DELETION_FAILED(134, false, "The group could not be deleted."),
    STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED(
            135, false, "The topology description could not be stored."),
    CONTROLLER_ID_NOT_REGISTERED(136, false, "The controller ID is not registered.");

    private static final ErrorCode[] VALUES = values();

    private final short code;
    private final boolean retriable;
    private final String message;

    ErrorCode(int code, boolean retriable, String message) {
        this.code = (short) code;
        this.retriable = retriable;
        this.message = message;
    }

    /// The code on the wire.
    public short code() {
        return code;
    }

    /// Whether the same request may succeed later.
    public boolean retriable() {
        return retriable;
    }

    /// The default error message.
    public String message() {
        return message;
    }

    /// Returns the error with this code, or [#UNKNOWN_SERVER_ERROR] if the code is unknown.
    public static ErrorCode of(short code) {
        int index = code + 1;
        return index >= 0 && index < VALUES.length ? VALUES[index] : UNKNOWN_SERVER_ERROR;
    }
}
