package dev.odradek.broker.security.quota;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricSource;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.time.Clock;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Metrics for quota usage. Clients without a quota have none.
public final class QuotaGauges {
    private QuotaGauges() {}

    public static void add(Metrics metrics, ClientQuotas quotas, Clock clock) {
        add(metrics, quotas, clock, QuotaKind.PRODUCE, "Produce", "byte-rate");
        add(metrics, quotas, clock, QuotaKind.FETCH, "Fetch", "byte-rate");
        add(metrics, quotas, clock, QuotaKind.REQUEST, "Request", "request-time");
    }

    private static void add(
            Metrics metrics,
            ClientQuotas quotas,
            Clock clock,
            QuotaKind kind,
            String type,
            String rate) {
        for (Form form : Form.values()) {
            metrics.addAll(
                    "kafka.server:type=" + type + form.keys,
                    new UsageMetrics(quotas, clock, kind, rate, form));
        }
    }

    /// Returns a user name as Kafka writes it in quota metrics: percent-encoded, including spaces
    /// and asterisks. Client IDs are not encoded. Source: Kafka Sanitizer, ClientQuotaManager.
    private static String sanitized(String user) {
        return URLEncoder.encode(user, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A");
    }

    /// The tags that identify a quota's entity in a metric name.
    private enum Form {
        USER(",user=*"),
        CLIENT_ID(",client-id=*"),
        BOTH(",user=*,client-id=*");

        private final String keys;

        Form(String keys) {
            this.keys = keys;
        }

        /// @param user the value of the `user` key
        /// @return the values of the keys, or null if the quota's entity has another form
        @Nullable List<String> values(QuotaUsageSnapshot use, String user) {
            boolean matches =
                    use.user().isEmpty() == (this == CLIENT_ID)
                            && use.clientId().isEmpty() == (this == USER);
            if (!matches) {
                return null;
            }
            return switch (this) {
                case USER -> List.of(user);
                case CLIENT_ID -> List.of(use.clientId());
                case BOTH -> List.of(user, use.clientId());
            };
        }
    }

    /// The metrics of one quota kind and one [Form]. There may be thousands of them, so individual
    /// lookups, such as those from JMX, are served from a recent snapshot.
    private static final class UsageMetrics implements MetricSource {
        private static final long SNAPSHOT_TTL_MS = 1_000;

        private final ClientQuotas quotas;
        private final Clock clock;
        private final QuotaKind kind;
        private final String rate;
        private final Form form;
        private volatile Snapshot snapshot = new Snapshot(Long.MIN_VALUE, Map.of());

        /// @param untilMs the monotonic time at which the snapshot expires
        private record Snapshot(long untilMs, Map<List<String>, Metric> metrics) {}

        UsageMetrics(ClientQuotas quotas, Clock clock, QuotaKind kind, String rate, Form form) {
            this.quotas = quotas;
            this.clock = clock;
            this.kind = kind;
            this.rate = rate;
            this.form = form;
        }

        @Override
        public void forEach(Visitor visitor) {
            refresh()
                    .forEach((names, metric) ->
                            visitor.metric(metric, names.toArray(String[]::new)));
        }

        @Override
        public @Nullable Metric find(List<String> names) {
            Snapshot recent = snapshot;
            Map<List<String>, Metric> metrics =
                    clock.monotonicMs() < recent.untilMs() ? recent.metrics() : refresh();
            return metrics.get(names);
        }

        private Map<List<String>, Metric> refresh() {
            Map<List<String>, Metric> metrics = new HashMap<>();
            for (QuotaUsageSnapshot use : quotas.usageSnapshots(kind)) {
                // Tags from a custom ClientQuotaCallback are used unchanged, without
                // percent-encoding.
                String user = quotas.hasCallback() ? use.user() : sanitized(use.user());
                List<String> names = form.values(use, user);
                if (names != null) {
                    metrics.put(names, metric(use));
                }
            }
            snapshot = new Snapshot(clock.monotonicMs() + SNAPSHOT_TTL_MS, metrics);
            return metrics;
        }

        private Metric metric(QuotaUsageSnapshot use) {
            Map<String, Supplier<?>> attributes = new LinkedHashMap<>();
            attributes.put(rate, use::perSecond);
            attributes.put("throttle-time", () -> (double) use.throttleTimeMs());
            return new Metric.Group(attributes);
        }
    }
}
