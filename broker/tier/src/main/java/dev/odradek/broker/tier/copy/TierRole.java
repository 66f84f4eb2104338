package dev.odradek.broker.tier.copy;

/// The work of this broker for a tiered partition during one [Term].
interface TierRole {
    /// The role of a partition that needs no work.
    TierRole NONE = () -> {};

    /// Starts whatever is due. Called on the tier queue after every event that may concern the
    /// partition, so it must be cheap if nothing is due.
    void update();

    /// Called when the term has ended. Work in flight notices that through [Term#isCurrent].
    default void end() {}
}
