package dev.odradek.base.text;

/// The names of loggers that Kafka also has. Kafka's logging configurations route each of them to
/// its own file.
public final class LogNames {
    /// Logs one line for each partition that this node starts to lead or follow, or a summary of
    /// many.
    public static final String STATE_CHANGES = "state.change.logger";

    /// Logs denied operations.
    public static final String AUTHORIZER = "kafka.authorizer.logger";

    /// Logs all requests, or only slow ones.
    public static final String REQUESTS = "kafka.request.logger";

    /// The logger of the startup lines that test fixtures wait for.
    public static final String STARTUP = "kafka.server.KafkaRaftServer";

    private LogNames() {}
}
