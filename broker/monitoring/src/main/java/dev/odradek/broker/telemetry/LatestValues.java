package dev.odradek.broker.telemetry;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The latest values that clients pushed, for periodic scrapes. Clients push deltas, which are
/// summed here. A value expires if it is not refreshed for a few push intervals, and the values of
/// a disconnected client expire after a minute.
@OwnedBy("its own monitor, which is not held during a callback")
final class LatestValues {
    private static final Logger log = LoggerFactory.getLogger(LatestValues.class);

    /// Leaves time to scrape the final values of a disconnected client.
    private static final long EXPIRY_AFTER_DISCONNECT_MS = 60_000;

    /// One client may use at most the memory limit divided by this number.
    private static final int SHARES = 8;

    // Approximate overhead of objects and references.
    private static final int CLIENT_BYTES = 400;
    private static final int VALUE_BYTES = 200;
    private static final int ATTRIBUTE_BYTES = 150;

    private final Clock clock;
    private final long bytesMax;

    /// Ordered by last push, oldest first.
    private final Map<Uuid, ClientValues> clients = new LinkedHashMap<>();

    private long bytes;
    private final RateLimitedLog warnOnce = RateLimitedLog.once(log);

    private record Series(String name, Map<String, String> attributes, boolean isCounter) {
        long bytes() {
            long sum = (long) VALUE_BYTES + name.length();
            for (Map.Entry<String, String> each : attributes.entrySet()) {
                sum += (long) ATTRIBUTE_BYTES + each.getKey().length() + each.getValue().length();
            }
            return sum;
        }
    }

    private record Value(double value, long atMs) {}

    private static final class ClientValues {
        private final PushingClient client;
        private final Map<Series, Value> values = new HashMap<>();
        private long bytes = CLIENT_BYTES;
        private long expiresAtMs;

        ClientValues(PushingClient client) {
            this.client = client;
        }

        void expireBefore(long atMs) {
            values.entrySet()
                    .removeIf(each -> {
                        boolean isOld = each.getValue().atMs() < atMs;
                        if (isOld) {
                            bytes -= each.getKey().bytes();
                        }
                        return isOld;
                    });
        }

        void add(MetricsReader.Point point, long nowMs, long bytesMax) {
            var series = new Series(point.name(), point.attributes(), point.isCounter());
            Value before = values.get(series);
            if (before == null) {
                long more = series.bytes();
                if (bytes + more > bytesMax) {
                    return;
                }
                bytes += more;
            }
            double base = before == null || !point.isDelta() ? 0 : before.value();
            values.put(series, new Value(base + point.value(), nowMs));
        }
    }

    /// @param bytesMax the approximate memory limit for all values; beyond it, the clients with the
    ///   oldest pushes are evicted
    LatestValues(Clock clock, long bytesMax) {
        this.clock = clock;
        this.bytesMax = bytesMax;
    }

    /// @param expiryMs how long a value stays valid without being refreshed
    synchronized void put(PushingClient client, List<MetricsReader.Point> points, long expiryMs) {
        long nowMs = clock.monotonicMs();
        ClientValues known = clients.remove(client.instanceId());
        if (known == null) {
            known = new ClientValues(client);
        } else {
            bytes -= known.bytes;
        }
        known.expireBefore(nowMs - expiryMs);
        for (MetricsReader.Point point : points) {
            known.add(point, nowMs, bytesMax / SHARES);
        }
        known.expiresAtMs = nowMs + expiryMs;
        clients.put(client.instanceId(), known);
        bytes += known.bytes;
        sweep(nowMs);
        evictOverLimit();
    }

    private void sweep(long nowMs) {
        clients.values()
                .removeIf(each -> {
                    boolean isExpired = each.expiresAtMs <= nowMs;
                    if (isExpired) {
                        bytes -= each.bytes;
                    }
                    return isExpired;
                });
    }

    private void evictOverLimit() {
        Iterator<ClientValues> oldest = clients.values().iterator();
        while (bytes > bytesMax && oldest.hasNext()) {
            bytes -= oldest.next().bytes;
            oldest.remove();
            warnOnce.warn(() ->
                    ("Client metrics exceed the limit of %s MiB, so only those of the %s"
                                    + " most recent clients are kept. Subscribe to fewer"
                                    + " metrics, or give the broker more heap")
                            .formatted(bytesMax >> 20, clients.size()));
        }
    }

    /// Records that a client will not push again.
    synchronized void onClientLeft(Uuid instanceId) {
        ClientValues known = clients.get(instanceId);
        if (known != null) {
            known.expiresAtMs =
                    Math.min(known.expiresAtMs, clock.monotonicMs() + EXPIRY_AFTER_DISCONNECT_MS);
        }
    }

    void forEach(Consumer<ClientMetric> visitor) {
        snapshot().forEach(visitor);
    }

    private synchronized List<ClientMetric> snapshot() {
        sweep(clock.monotonicMs());
        List<ClientMetric> all = new ArrayList<>();
        for (ClientValues each : clients.values()) {
            each.values.forEach((series, value) ->
                    all.add(
                            new ClientMetric(
                                    each.client,
                                    series.name(),
                                    series.attributes(),
                                    series.isCounter(),
                                    value.value())));
        }
        return all;
    }
}
