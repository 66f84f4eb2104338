package dev.odradek.groups.transaction;

import org.jspecify.annotations.Nullable;

/// The state of a transactional ID. The ordinals are the state IDs stored in the log.
///
/// Source: Kafka 4.3.1 TransactionState.
public enum TransactionState {
    EMPTY("Empty"),
    ONGOING("Ongoing"),
    PREPARE_COMMIT("PrepareCommit"),
    PREPARE_ABORT("PrepareAbort"),
    COMPLETE_COMMIT("CompleteCommit"),
    COMPLETE_ABORT("CompleteAbort"),
    /// Never persisted and never entered. Defined so that ListTransactions accepts it as a state
    /// filter.
    DEAD("Dead"),
    /// Never persisted and never entered, like [#DEAD].
    PREPARE_EPOCH_FENCE("PrepareEpochFence");

    private static final TransactionState[] ALL = values();

    private final String stateName;

    TransactionState(String stateName) {
        this.stateName = stateName;
    }

    /// @return the state, or null if the ID is unknown
    public static @Nullable TransactionState of(byte id) {
        return id < 0 || id >= ALL.length ? null : ALL[id];
    }

    /// @return the state, or null if the name is unknown
    static @Nullable TransactionState named(String name) {
        for (TransactionState state : ALL) {
            if (state.stateName.equals(name)) {
                return state;
            }
        }
        return null;
    }

    byte id() {
        return (byte) ordinal();
    }

    /// Returns the name that tools display.
    String stateName() {
        return stateName;
    }

    /// Returns whether the transaction is prepared: its outcome is decided, but markers may still
    /// be missing.
    public boolean isPrepared() {
        return this == PREPARE_COMMIT || this == PREPARE_ABORT;
    }
}
