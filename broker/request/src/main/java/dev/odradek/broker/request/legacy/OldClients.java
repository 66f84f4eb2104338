package dev.odradek.broker.request.legacy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.broker.dispatch.OldClientReport;
import dev.odradek.broker.dispatch.OldClientReport.RequestVersion;
import dev.odradek.broker.security.sasl.scram.RepeatedNonce;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks the clients that send legacy request versions, and logs each of them once. A timer writes
/// the lines at a bounded rate, so a client is logged even if it never sends another request.
///
/// Thread-safe. Only the first request of a client takes the monitor.
final class OldClients {
    static final int CLIENTS_MAX = 10_000;
    static final int LINES_PER_TICK = 10;
    static final long TICK_MS = 1_000;

    /// When the table of clients is full, those that have been idle for this time are removed.
    static final long IDLE_MS = 60 * 60_000;

    private static final long IDLE_CHECK_MS = 60_000;
    private static final Logger log = LoggerFactory.getLogger(OldClients.class);

    private final Clock clock;
    private final RateLimitedLog.Scheduler timer;
    private final Map<OldClient, Activity> clients = new ConcurrentHashMap<>();
    private final AtomicBoolean hasOverflowed = new AtomicBoolean();

    @GuardedBy("this")
    private final Queue<Activity> unlogged = new ArrayDeque<>();

    @GuardedBy("this")
    private boolean isTicking;

    private static final class Activity {
        final OldClient client;
        final Set<RequestVersion> requests = new CopyOnWriteArraySet<>();
        volatile long lastSeenMs;

        Activity(OldClient client) {
            this.client = client;
        }

        void record(RequestVersion request, long nowMs) {
            requests.add(request);
            lastSeenMs = nowMs;
        }
    }

    OldClients(Clock clock, RateLimitedLog.Scheduler timer) {
        this.clock = clock;
        this.timer = timer;
    }

    void record(OldClient client, RequestVersion request) {
        Activity known = clients.get(client);
        if (known != null) {
            known.record(request, clock.monotonicMs());
        } else if (isFull()) {
            onOverflow();
        } else if (add(client, request)) {
            timer.schedule(0, this::tick);
        }
    }

    /// Whether the table of clients is full. Concurrent callers of [#record] may exceed the limit
    /// by one client each.
    private boolean isFull() {
        return clients.size() >= CLIENTS_MAX;
    }

    /// Adds a client to the table, and queues its log line. Returns whether the caller must start
    /// the timer that writes the lines.
    private synchronized boolean add(OldClient client, RequestVersion request) {
        Activity activity = clients.getOrDefault(client, new Activity(client));
        activity.record(request, clock.monotonicMs());
        if (clients.put(client, activity) == null) {
            unlogged.add(activity);
        }
        boolean wasTicking = isTicking;
        isTicking = true;
        return !wasTicking;
    }

    private void tick() {
        List<Activity> due = takeUnlogged();
        for (Activity each : due) {
            log.info(
                    "Old client {} sent {}, which Kafka 4 rejects. This node serves it because"
                            + " odradek.legacy.requests is true",
                    each.client,
                    each.requests.stream()
                            .map(RepeatedNonce::describe)
                            .collect(Collectors.joining(", ")));
        }
        if (!due.isEmpty()) {
            timer.schedule(TICK_MS, this::tick);
        }
    }

    private synchronized List<Activity> takeUnlogged() {
        var due = new ArrayList<Activity>();
        while (due.size() < LINES_PER_TICK && !unlogged.isEmpty()) {
            due.add(unlogged.remove());
        }
        isTicking = !due.isEmpty();
        return due;
    }

    private void onOverflow() {
        if (!hasOverflowed.get() && hasOverflowed.compareAndSet(false, true)) {
            log.warn(
                    "This node has seen more than {} old clients. It serves further ones, but logs"
                            + " and lists them only after others have been idle for an hour",
                    CLIENTS_MAX);
            timer.schedule(0, this::dropIdle);
        }
    }

    /// Removes idle clients if the table is full, and schedules the next check. The clients that
    /// replace them cannot make [#unlogged] grow without bound, because logging a full table takes
    /// far less than [#IDLE_MS].
    private void dropIdle() {
        long nowMs = clock.monotonicMs();
        if (isFull()) {
            clients.values().removeIf(each -> nowMs - each.lastSeenMs >= IDLE_MS);
        }
        timer.schedule(IDLE_CHECK_MS, this::dropIdle);
    }

    OldClientReport report() {
        long toWallMs = clock.wallMs() - clock.monotonicMs();
        List<OldClientReport.Entry> all =
                clients.values().stream()
                        .map(each ->
                                new OldClientReport.Entry(
                                        each.client,
                                        List.copyOf(each.requests),
                                        each.lastSeenMs + toWallMs))
                        .sorted(
                                Comparator.comparingLong(OldClientReport.Entry::lastSeenMs)
                                        .reversed())
                        .toList();
        return new OldClientReport(
                all.stream().limit(OldClientReport.ENTRIES_MAX).toList(),
                hasOverflowed.get() || all.size() > OldClientReport.ENTRIES_MAX);
    }
}
