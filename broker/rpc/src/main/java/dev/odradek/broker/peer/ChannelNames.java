package dev.odradek.broker.peer;

import java.util.regex.Pattern;

/// The channel names for [PeerChannels#channel]. As in Kafka, each kind of inter-node traffic has
/// its own connection.
public final class ChannelNames {
    /// Metadata quorum traffic.
    public static final String RAFT = "raft";

    /// Broker registration and heartbeats.
    public static final String HEARTBEAT = "heartbeat";

    /// ISR changes by partition leaders.
    public static final String ALTER_PARTITION = "alter-partition";

    /// All other requests to the active controller.
    public static final String FORWARDING = "forwarding";

    /// Fetches and offset lookups of followers.
    public static final String REPLICA_FETCHER = "replica-fetcher";

    /// Transaction markers from coordinators to partition leaders.
    public static final String TRANSACTION_MARKERS = "transaction-markers";

    /// Requests from partition leaders to transaction coordinators.
    public static final String TRANSACTIONS = "transactions";

    /// Requests from brokers to share coordinators.
    public static final String SHARE_STATE = "share-state";

    /// Produce requests from the leaders of share-partitions to those of dead-letter topics.
    public static final String DEAD_LETTERS = "dead-letters";

    /// Reads and writes of `__remote_log_metadata`.
    public static final String REMOTE_LOG_METADATA = "remote-log-metadata";

    /// Reads and writes of the schema registry's topic.
    public static final String SCHEMA_REGISTRY = "schema-registry";

    /// End offset lookups at partition leaders, for group coordinators and stray logs.
    public static final String END_OFFSETS = "end-offsets";

    /// Fetches of the batches that replace damaged ones, and queries about hanging transactions.
    public static final String REPAIR = "repair";

    /// Offset lookups and fetches that measure consumer lag.
    public static final String CONSUMER_LAG = "consumer-lag";

    /// Empty fetches that measure how fast other brokers respond.
    public static final String LATENCY_PROBE = "latency-probe";

    /// Polls of the load of brokers that do not report it to the balancer.
    public static final String LOAD = "load";

    /// Console queries for state that only another broker has.
    public static final String CONSOLE = "console";

    /// Console queries for sizes and traffic, whose responses can be large.
    public static final String CONSOLE_USAGE = "console-usage";

    /// Console fetches from partitions that other brokers lead.
    public static final String CONSOLE_FETCH = "console-fetch";

    /// The client ID of console requests to the broker in the same process.
    public static final String LOCAL_CONSOLE_CLIENT_ID = "odradek-console";

    private static final Pattern MARKER_SENDER =
            Pattern.compile(TRANSACTION_MARKERS + "-\\d{1,10}|broker-\\d{1,10}-txn-marker-sender");

    private ChannelNames() {}

    /// Whether this is the client ID of a transaction coordinator of Odradek or Kafka.
    public static boolean isMarkerSender(String clientId) {
        return MARKER_SENDER.matcher(clientId).matches();
    }

    /// Whether a fetch with this client ID comes from the console of this or another node.
    public static boolean isConsoleFetch(String clientId) {
        return clientId.equals(LOCAL_CONSOLE_CLIENT_ID) || clientId.startsWith(CONSOLE_FETCH);
    }

    /// Whether this is the client ID of a channel between brokers. The remote log metadata is not
    /// among them, because it has Kafka's client IDs.
    public static boolean isInterBroker(String clientId) {
        return switch (clientId.substring(0, Math.max(0, clientId.lastIndexOf('-')))) {
            case REPLICA_FETCHER,
                    TRANSACTION_MARKERS,
                    TRANSACTIONS,
                    SHARE_STATE,
                    DEAD_LETTERS,
                    END_OFFSETS,
                    REPAIR,
                    SCHEMA_REGISTRY,
                    CONSUMER_LAG,
                    LATENCY_PROBE,
                    LOAD,
                    CONSOLE,
                    CONSOLE_USAGE,
                    CONSOLE_FETCH ->
                    true;
            default -> false;
        };
    }

    /// Whether channels with this name connect to controllers, and therefore run on
    /// [dev.odradek.base.net.Peers#controlLoop].
    static boolean isControl(String purpose) {
        return switch (purpose) {
            case RAFT, HEARTBEAT, ALTER_PARTITION, FORWARDING -> true;
            default -> false;
        };
    }
}
