package dev.odradek.broker.net;

import dev.odradek.base.measure.Meter;
import dev.odradek.base.measure.MetricSource;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ClientSoftware;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Counts the requests of one [RequestKind] in deprecated versions, by version and client software.
/// Clients choose the name of their software, so names beyond the limits count as `other`.
///
/// Thread-safe. Concurrent callers may exceed the limit by one meter each.
final class DeprecatedRequests {
    static final int METERS_MAX = 50;
    private static final int SOFTWARE_CHARS_MAX = 200;
    private static final ClientSoftware OTHER = new ClientSoftware("other", "other");

    private final Clock clock;
    private final Map<Key, Meter> meters = new ConcurrentHashMap<>();

    private record Key(int version, ClientSoftware software) {}

    DeprecatedRequests(Clock clock) {
        this.clock = clock;
    }

    Meter meter(int version, ClientSoftware software) {
        Meter known = meters.get(new Key(version, software));
        if (known != null) {
            return known;
        }
        boolean fits =
                meters.size() < METERS_MAX
                        && software.name().length() + software.version().length()
                                <= SOFTWARE_CHARS_MAX;
        var key = new Key(version, fits ? software : OTHER);
        // Unlike computeIfAbsent, get never takes a lock.
        Meter shared = meters.get(key);
        return shared != null
                ? shared
                : meters.computeIfAbsent(key, _ -> new Meter("requests", clock));
    }

    void forEach(String request, MetricSource.Visitor visitor) {
        meters.forEach((key, meter) ->
                visitor.metric(
                        meter,
                        request,
                        String.valueOf(key.version()),
                        key.software().name(),
                        key.software().version()));
    }
}
