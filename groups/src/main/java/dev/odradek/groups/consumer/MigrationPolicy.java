package dev.odradek.groups.consumer;

import java.util.Locale;

/// Controls whether groups can change protocol while they have members. Source: KIP-848.
public enum MigrationPolicy {
    DISABLED(false, false),
    /// Allows converting a classic group to a consumer group when the first consumer protocol
    /// member joins.
    UPGRADE(true, false),
    /// Allows converting a consumer group to a classic group when the last consumer protocol member
    /// leaves.
    DOWNGRADE(false, true),
    BIDIRECTIONAL(true, true);

    private final boolean upgrades;
    private final boolean downgrades;

    MigrationPolicy(boolean upgrades, boolean downgrades) {
        this.upgrades = upgrades;
        this.downgrades = downgrades;
    }

    /// @param name the policy name, case-insensitive
    public static MigrationPolicy of(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    boolean upgrades() {
        return upgrades;
    }

    boolean downgrades() {
        return downgrades;
    }
}
