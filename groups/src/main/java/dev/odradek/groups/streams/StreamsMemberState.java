package dev.odradek.groups.streams;

/// The state of a member's reconciliation with the target assignment.
///
/// ```
///          new target, must revoke tasks
///   STABLE ------------------------------------> UNREVOKED_TASKS
///     ^  \                                         |
///     |   \ new target, others still own tasks     | revocation acknowledged
///     |    v                                       v
///     +-- UNRELEASED_TASKS <-----------------------+--> STABLE
/// ```
///
/// Source of the states and their codes: Kafka 4.3.1 streams.MemberState.
enum StreamsMemberState {
    STABLE(1),
    UNREVOKED_TASKS(2),
    UNRELEASED_TASKS(3),
    /// An unrecognized state code, written by a later release.
    UNKNOWN(127);

    private final byte code;

    StreamsMemberState(int code) {
        this.code = (byte) code;
    }

    byte code() {
        return code;
    }

    static StreamsMemberState of(byte code) {
        for (StreamsMemberState state : values()) {
            if (state.code == code) {
                return state;
            }
        }
        return UNKNOWN;
    }
}
