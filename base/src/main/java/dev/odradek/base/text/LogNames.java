package dev.odradek.base.text;

/// The loggers of ours that are named as Kafka's, whose logging configurations give each of them a
/// file.
public final class LogNames {
    /// One line for each partition that this node begins to lead or to follow, or a sum of many.
    public static final String STATE_CHANGES = "state.change.logger";

    /// What clients were refused.
    public static final String AUTHORIZER = "kafka.authorizer.logger";

    /// Requests, each or the slow ones.
    public static final String REQUESTS = "kafka.request.logger";

    private LogNames() {}
}
