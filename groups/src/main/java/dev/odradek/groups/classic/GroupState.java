package dev.odradek.groups.classic;

/// The state of a classic group.
///
/// ```
///            join                 all joined, or timeout
///   EMPTY ---------> PREPARING ---------------------------> COMPLETING
///     ^   <---------  ^   ^                                   |   |
///      no members left|   |______ member change, or no sync __|   | leader's sync is committed
///                     |______________ STABLE <____________________|
///                       member change
/// ```
///
/// Every state transitions to DEAD when the shard is unloaded.
public enum GroupState {
    EMPTY("Empty"),
    PREPARING_REBALANCE("PreparingRebalance"),
    COMPLETING_REBALANCE("CompletingRebalance"),
    STABLE("Stable"),
    DEAD("Dead");

    private final String wireName;

    GroupState(String wireName) {
        this.wireName = wireName;
    }

    public String wireName() {
        return wireName;
    }

    boolean canTransitionTo(GroupState next) {
        return switch (next) {
            case EMPTY, COMPLETING_REBALANCE -> this == PREPARING_REBALANCE;
            case PREPARING_REBALANCE ->
                    this == EMPTY || this == STABLE || this == COMPLETING_REBALANCE;
            case STABLE -> this == COMPLETING_REBALANCE;
            case DEAD -> true;
        };
    }
}
