package dev.odradek.metadata;

/// An operation that an ACL allows or denies. The ordinal is the code in records, requests and sets
/// of authorized operations. Source: Kafka AclOperation.
public enum AclOperation {
    UNKNOWN,
    ANY,
    ALL,
    READ,
    WRITE,
    CREATE,
    DELETE,
    ALTER,
    DESCRIBE,
    CLUSTER_ACTION,
    DESCRIBE_CONFIGS,
    ALTER_CONFIGS,
    IDEMPOTENT_WRITE,
    CREATE_TOKENS,
    DESCRIBE_TOKENS,
    TWO_PHASE_COMMIT;

    private static final AclOperation[] BY_CODE = values();

    public byte code() {
        return (byte) ordinal();
    }

    /// Returns the operation with that code, or UNKNOWN for a code from a later release.
    public static AclOperation of(int code) {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : UNKNOWN;
    }
}
