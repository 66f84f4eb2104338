package dev.odradek.broker.simulation;

/// The kind of clients that run in addition to the plain producers and readers.
enum ClientKind {
    PLAIN,

    /// Clients that use transactions.
    TRANSACTIONAL,

    /// Clients that consume in groups.
    IN_GROUPS,

    /// Clients that consume in share groups. Some of them act as share-partition leaders.
    SHARING,
    /// Clients that use transactions or groups, while an operator replaces the nodes of an older
    /// Kafka release and raises the feature levels.
    UPGRADING;

    /// Returns the kind selected by the system property `transactions`, `groups`, `shares` or
    /// `upgrades`.
    static ClientKind fromSystemProperties() {
        if (Boolean.getBoolean("upgrades")) {
            return UPGRADING;
        }
        return Boolean.getBoolean("transactions")
                ? TRANSACTIONAL
                : Boolean.getBoolean("groups")
                        ? IN_GROUPS
                        : Boolean.getBoolean("shares") ? SHARING : PLAIN;
    }

    /// Returns the matching option of `bin/odradek-simulate.sh`.
    String option() {
        return switch (this) {
            case PLAIN -> "";
            case TRANSACTIONAL -> "--transactions ";
            case IN_GROUPS -> "--groups ";
            case SHARING -> "--shares ";
            case UPGRADING -> "--upgrades ";
        };
    }
}
