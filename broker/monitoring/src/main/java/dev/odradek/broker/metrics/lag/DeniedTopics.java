package dev.odradek.broker.metrics.lag;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.time.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/// The topics on which a leader has recently denied this broker an operation. Requests omit them,
/// because the leader logs every denial.
///
/// Thread-safe.
final class DeniedTopics {
    static final long RETRY_MINUTES = 5;

    private final RateLimitedLog denials =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(DeniedTopics.class));
    private final Clock clock;
    private final String operation;
    private final String affected;

    /// In the order of expiry.
    private final Map<String, Long> retryAtMs = new LinkedHashMap<>();

    /// @param operation the name of the ACL operation
    /// @param affected the figure that is unknown without the permission
    DeniedTopics(Clock clock, String operation, String affected) {
        this.clock = clock;
        this.operation = operation;
        this.affected = affected;
    }

    synchronized boolean contains(String topic) {
        var oldestFirst = retryAtMs.values().iterator();
        while (oldestFirst.hasNext() && oldestFirst.next() <= clock.monotonicMs()) {
            oldestFirst.remove();
        }
        return retryAtMs.containsKey(topic);
    }

    synchronized void add(int leader, String topic) {
        long atMs = clock.monotonicMs() + TimeUnit.MINUTES.toMillis(RETRY_MINUTES);
        if (retryAtMs.putIfAbsent(topic, atMs) == null) {
            denials.warn(() ->
                    "Broker %d denied this broker %s on topic %s, so the %s of its groups is unknown. Grant the brokers' principal %s on the topic. Retrying in %d minutes"
                            .formatted(
                                    leader, operation, topic, affected, operation, RETRY_MINUTES));
        }
    }
}
