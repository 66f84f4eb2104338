package dev.odradek.broker.peer;

/// For what Kafka's nodes, too, have connections of their own to each other: names for
/// [PeerChannels#channel].
public final class Purposes {
    /// The metadata quorum.
    public static final String RAFT = "raft";

    /// A broker registers, and says that it lives.
    public static final String HEARTBEAT = "heartbeat";

    /// Leaders change in-sync replicas.
    public static final String ALTER_PARTITION = "alter-partition";

    /// All else that the active controller is asked.
    public static final String FORWARDING = "forwarding";

    /// Coordinators end transactions.
    public static final String TRANSACTION_MARKERS = "transaction-markers";

    /// Leaders ask coordinators about transactions.
    public static final String TRANSACTIONS = "transactions";

    /// Brokers ask share coordinators.
    public static final String SHARE_STATE = "share-state";

    /// Group coordinators ask leaders where partitions end.
    public static final String END_OFFSETS = "end-offsets";

    /// The console asks other brokers for what they alone know.
    public static final String CONSOLE = "console";

    /// The console reads records that other brokers lead.
    public static final String CONSOLE_FETCH = "console-fetch";

    private Purposes() {}

    /// Whether channels of this purpose lead to controllers, and so belong on the control loop.
    static boolean isControl(String purpose) {
        return switch (purpose) {
            case RAFT, HEARTBEAT, ALTER_PARTITION, FORWARDING -> true;
            default -> false;
        };
    }
}
