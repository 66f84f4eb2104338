package dev.odradek.broker.console.usage;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.metadata.BrokerRegistration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The latest result of one query to each broker, shared by all users. A query is sent only when a
/// page needs its result, and at most one is in flight for each broker. A broker that is slow or
/// has failed delays pages only briefly.
///
/// Thread-safe: the entries are guarded by this object's monitor.
final class BrokerCache<T> {
    /// The wait for a broker that has no result yet.
    static final long FIRST_WAIT_MS = 1_000;

    /// The wait for a broker whose previous result can be shown instead.
    static final long REFRESH_WAIT_MS = 50;

    /// Results are dropped after this time without a reader. It is longer than the long poll of an
    /// idle overview.
    static final long IDLE_MS = 90_000;

    /// The reason why a broker is missing while its first query is in flight.
    static final String PENDING = "has not responded yet";

    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(BrokerCache.class));

    private final Query<T> query;
    private final Clock clock;
    private final Map<Integer, Entry<T>> entries = new HashMap<>();
    private long readMs;

    interface Query<T> {
        /// Starts a query without blocking. The future must complete eventually; the message of a
        /// [ConsoleException] completes the sentence "The broker ...".
        CompletableFuture<T> start(BrokerRegistration broker, @Nullable T previous);
    }

    /// @param values the results by broker ID
    /// @param missing the reason for each broker without a result, by broker ID
    record Results<T>(Map<Integer, T> values, Map<Integer, String> missing) {}

    private static final class Entry<T> {
        @Nullable T value;
        @Nullable String failure;
        long startedMs;
        long completedMs;
        @Nullable CompletableFuture<?> last;
    }

    private record Wait(CompletableFuture<?> query, long deadlineMs) {}

    BrokerCache(Query<T> query, Clock clock) {
        this.query = query;
        this.clock = clock;
    }

    /// Returns the results, after refreshing those older than `maxAgeMs`. Must not be called on an
    /// event loop.
    Results<T> get(Collection<BrokerRegistration> brokers, long maxAgeMs) {
        for (Wait wait : refresh(brokers, maxAgeMs)) {
            long leftMs = wait.deadlineMs() - clock.monotonicMs();
            try {
                if (leftMs > 0) {
                    wait.query().get(leftMs, TimeUnit.MILLISECONDS);
                }
            } catch (TimeoutException | ExecutionException _) {
                // The results name this broker as missing, or have its previous value.
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        return results(brokers);
    }

    private synchronized List<Wait> refresh(Collection<BrokerRegistration> brokers, long maxAgeMs) {
        readMs = clock.monotonicMs();
        List<BrokerRegistration> live = brokers.stream().filter(each -> !each.fenced()).toList();
        entries.keySet()
                .retainAll(live.stream().map(BrokerRegistration::id).collect(Collectors.toSet()));
        var waits = new ArrayList<Wait>();
        for (BrokerRegistration broker : live) {
            Entry<T> entry = entries.computeIfAbsent(broker.id(), _ -> new Entry<>());
            CompletableFuture<?> last = entry.last;
            if (last == null || (last.isDone() && readMs - entry.completedMs >= maxAgeMs)) {
                entry.startedMs = readMs;
                last =
                        query.start(broker, entry.value)
                                .whenComplete((value, failure) -> complete(entry, value, failure));
                entry.last = last;
            }
            boolean isFirst = entry.value == null && entry.failure == null;
            waits.add(
                    new Wait(last, entry.startedMs + (isFirst ? FIRST_WAIT_MS : REFRESH_WAIT_MS)));
        }
        return waits;
    }

    private synchronized void complete(
            Entry<T> entry, @Nullable T value, @Nullable Throwable failure) {
        entry.value = value;
        entry.failure = failure == null ? null : reason(failure);
        entry.completedMs = clock.monotonicMs();
    }

    private static @Nullable String reason(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof ConsoleException expected) {
            return expected.getMessage();
        }
        bugs.report("querying the usage of a broker", failure);
        return "could not be queried; see the server log";
    }

    private synchronized Results<T> results(Collection<BrokerRegistration> brokers) {
        var results = new Results<T>(new TreeMap<>(), new TreeMap<>());
        for (BrokerRegistration broker : brokers) {
            Entry<T> entry = entries.get(broker.id());
            if (entry == null) {
                results.missing().put(broker.id(), "is down");
            } else if (entry.value != null) {
                results.values().put(broker.id(), entry.value);
            } else {
                results.missing()
                        .put(broker.id(), Objects.requireNonNullElse(entry.failure, PENDING));
            }
        }
        return results;
    }

    /// Drops all results if no page has read them for [#IDLE_MS], and returns whether none is left.
    synchronized boolean expire() {
        if (!entries.isEmpty() && clock.monotonicMs() - readMs >= IDLE_MS) {
            entries.clear();
        }
        return entries.isEmpty();
    }
}
