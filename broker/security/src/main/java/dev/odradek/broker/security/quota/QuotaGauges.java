package dev.odradek.broker.security.quota;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricSource;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.time.Clock;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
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

        boolean isFormOf(SharedQuota.Key quota) {
            return quota.user().isEmpty() == (this == CLIENT_ID)
                    && quota.clientId().isEmpty() == (this == USER);
        }
    }

    /// The metrics of one quota kind and one [Form], created one at a time.
    private record UsageMetrics(
            ClientQuotas quotas, Clock clock, QuotaKind kind, String rate, Form form)
            implements MetricSource {
        @Override
        public void forEach(Visitor visitor) {
            quotas.usage()
                    .all()
                    .forEach((quota, usage) -> {
                        if (quota.kind() == kind && form.isFormOf(quota)) {
                            visitor.metric(metric(usage), names(quota));
                        }
                    });
        }

        @Override
        public @Nullable Metric find(List<String> names) {
            String user = form == Form.CLIENT_ID ? "" : names.getFirst();
            try {
                var quota =
                        new SharedQuota.Key(
                                kind,
                                quotas.hasCallback()
                                        ? user
                                        : URLDecoder.decode(user, StandardCharsets.UTF_8),
                                form == Form.USER ? "" : names.getLast());
                return quotas.usage().all().get(quota) instanceof QuotaUsage usage
                                && form.isFormOf(quota)
                                && List.of(names(quota)).equals(names)
                        ? metric(usage)
                        : null;
            } catch (IllegalArgumentException _) {
                // No metric has a malformed percent-encoding.
                return null;
            }
        }

        private String[] names(SharedQuota.Key quota) {
            // Tags from a custom ClientQuotaCallback are used unchanged, without percent-encoding.
            String user = quotas.hasCallback() ? quota.user() : sanitized(quota.user());
            return switch (form) {
                case USER -> new String[] {user};
                case CLIENT_ID -> new String[] {quota.clientId()};
                case BOTH -> new String[] {user, quota.clientId()};
            };
        }

        private Metric metric(QuotaUsage usage) {
            Map<String, Supplier<?>> attributes = new LinkedHashMap<>();
            attributes.put(rate, usage::perSecond);
            attributes.put("throttle-time", () -> (double) usage.throttleTimeMs(clock.nanoTime()));
            return new Metric.Group(attributes);
        }
    }
}
