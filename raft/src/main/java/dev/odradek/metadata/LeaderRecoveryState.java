package dev.odradek.metadata;

/// Whether the leader of a partition is still recovering from an unclean election.
public enum LeaderRecoveryState {
    RECOVERED(0),
    RECOVERING(1);

    /// The code in a PartitionChangeRecord that leaves the state unchanged.
    static final byte NO_CHANGE = -1;

    private final byte code;

    LeaderRecoveryState(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }

    /// @throws MetadataReplayException if the code is unknown
    public static LeaderRecoveryState of(byte code) {
        for (var state : values()) {
            if (state.code == code) {
                return state;
            }
        }
        throw new MetadataReplayException("Unknown leader recovery state " + code);
    }
}
