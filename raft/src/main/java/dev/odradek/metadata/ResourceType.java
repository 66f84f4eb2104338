package dev.odradek.metadata;

import dev.odradek.wire.ErrorCode;

/// The type of resource that an ACL applies to. The ordinal is the code in records and requests.
/// Source: Kafka ResourceType.
public enum ResourceType {
    UNKNOWN(ErrorCode.INVALID_REQUEST),
    ANY(ErrorCode.INVALID_REQUEST),
    TOPIC(ErrorCode.TOPIC_AUTHORIZATION_FAILED),
    GROUP(ErrorCode.GROUP_AUTHORIZATION_FAILED),
    CLUSTER(ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
    TRANSACTIONAL_ID(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED),
    DELEGATION_TOKEN(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED),
    /// A principal, as in `User:alice`.
    USER(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);

    /// The name of the one resource of type CLUSTER.
    public static final String CLUSTER_NAME = "kafka-cluster";

    private static final ResourceType[] BY_CODE = values();

    private final ErrorCode authorizationError;

    ResourceType(ErrorCode authorizationError) {
        this.authorizationError = authorizationError;
    }

    public byte code() {
        return (byte) ordinal();
    }

    /// Returns the error for a denied operation on a resource of this type.
    public ErrorCode authorizationError() {
        return authorizationError;
    }

    /// Returns the type with that code, or UNKNOWN for a code from a later release.
    public static ResourceType of(int code) {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : UNKNOWN;
    }
}
