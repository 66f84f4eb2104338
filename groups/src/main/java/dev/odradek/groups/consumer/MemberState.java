package dev.odradek.groups.consumer;

/// The state of a member's reconciliation with the target assignment.
///
/// ```
///          new target, must revoke partitions
///   STABLE ----------------------------------------> UNREVOKED_PARTITIONS
///     ^  \                                             |
///     |   \ new target, others still own partitions    | revocation acknowledged
///     |    v                                           v
///     +-- UNRELEASED_PARTITIONS <----------------------+--> STABLE
/// ```
///
/// Source of the states and their codes: Kafka 4.3.1 MemberState.
enum MemberState {
    STABLE(0),
    UNREVOKED_PARTITIONS(1),
    UNRELEASED_PARTITIONS(2),
    /// An unrecognized state code, written by a later release.
    UNKNOWN(127);

    private final byte code;

    MemberState(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    static MemberState of(byte code) {
        for (MemberState state : values()) {
            if (state.code == code) {
                return state;
            }
        }
        return UNKNOWN;
    }
}
