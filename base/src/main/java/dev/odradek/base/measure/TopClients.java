package dev.odradek.base.measure;

import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Finds the principals, client IDs and addresses that create the most entries of some kind, in
/// constant memory. Each of the three is ranked separately, because a client that leaks often has a
/// new client ID each time.
///
/// A name with more than a 33rd of the entries is always found, and its count is a lower bound.
/// Source: Misra and Gries, Finding repeated elements, 1982.
///
/// Thread-safe.
public final class TopClients {
    private static final int NAMES_MAX = 32;
    private static final int NAMES_SHOWN = 3;

    /// Counting starts again after this time, so that the cause of an earlier incident is
    /// forgotten.
    private static final long WINDOW_MS = 24 * 3_600_000;

    /// Kafka's clients append a counter to the IDs that they generate, as in `producer-17`.
    private static final Pattern COUNTER = Pattern.compile("-\\d+\"$");

    private final Clock clock;
    private final Map<String, Long> principals = new HashMap<>();
    private final Map<String, Long> clientIds = new HashMap<>();
    private final Map<String, Long> addresses = new HashMap<>();
    private long startMs;

    public TopClients(Clock clock) {
        this.clock = clock;
        this.startMs = clock.monotonicMs();
    }

    /// The names are untrusted, and may have any length.
    public synchronized void add(String principal, String clientId, String address, long entries) {
        long nowMs = clock.monotonicMs();
        if (nowMs - startMs > WINDOW_MS) {
            List.of(principals, clientIds, addresses).forEach(Map::clear);
            startMs = nowMs;
        }
        count(principals, LogText.quoted(principal), entries);
        count(clientIds, COUNTER.matcher(LogText.quoted(clientId)).replaceFirst("-*\""), entries);
        count(addresses, address, entries);
    }

    private static void count(Map<String, Long> counts, String name, long entries) {
        counts.merge(name, entries, Long::sum);
        if (counts.size() > NAMES_MAX) {
            long lowest = Collections.min(counts.values());
            counts.replaceAll((_, count) -> count - lowest);
            counts.values().removeIf(count -> count == 0);
        }
    }

    /// Returns the top names with their counts, for a log line.
    public synchronized String describe() {
        return "principals %s; client IDs %s; addresses %s"
                .formatted(top(principals), top(clientIds), top(addresses));
    }

    private static String top(Map<String, Long> counts) {
        return counts.isEmpty()
                ? "unknown"
                : counts.entrySet().stream()
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(NAMES_SHOWN)
                        .map(each -> each.getKey() + " (" + each.getValue() + ")")
                        .collect(Collectors.joining(", "));
    }
}
