package dev.odradek.broker.coordinator;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.groups.shard.CoordinatorTimer;
import dev.odradek.groups.shard.TimerKey;
import java.util.Comparator;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The timers of one shard. Every heartbeat extends a timer, so extending is cheap: only the
/// deadline changes, and the heap entry is requeued when it reaches the top. A single scheduled
/// task on the queue covers the earliest timer.
@OwnedBy("coordinator queue; deadlines are extended on any thread")
final class ShardTimers implements CoordinatorTimer {
    private static final class Entry {
        /// The deadline of a timer that has expired or was canceled.
        static final long FINISHED = Long.MIN_VALUE;

        final TimerKey key;

        /// Other threads may extend the deadline, but never shorten it.
        final AtomicLong deadlineMs;

        long queuedForMs;

        Entry(TimerKey key, long deadlineMs) {
            this.key = key;
            this.deadlineMs = new AtomicLong(deadlineMs);
            this.queuedForMs = deadlineMs;
        }
    }

    private record Queued(Entry entry, long atMs, long number) {}

    private static final int STALE_ENTRIES_ALLOWED = 1024;

    private final TaskQueue queue;
    private final Clock clock;
    private final Map<TimerKey, Entry> entries = new ConcurrentHashMap<>();
    private final PriorityQueue<Queued> heap =
            new PriorityQueue<>(
                    Comparator.comparingLong(Queued::atMs).thenComparingLong(Queued::number));
    private Consumer<TimerKey> onTimer = _ -> {};
    private long queuedCount;
    private @Nullable ScheduledTask armed;
    private long armedForMs;

    ShardTimers(TaskQueue queue, Clock clock) {
        this.queue = queue;
        this.clock = clock;
    }

    /// Sets the listener for expired timers. Must be called before the first timer is scheduled.
    void onTimer(Consumer<TimerKey> listener) {
        onTimer = listener;
    }

    @Override
    public void schedule(TimerKey key, long delayMs) {
        long deadlineMs = deadlineAfter(delayMs);
        Entry entry = entries.get(key);
        if (entry == null) {
            entry = new Entry(key, deadlineMs);
            entries.put(key, entry);
            enqueue(entry);
        } else {
            entry.deadlineMs.set(deadlineMs);
            if (deadlineMs < entry.queuedForMs) {
                entry.queuedForMs = deadlineMs;
                enqueue(entry);
            }
        }
        arm();
    }

    @Override
    public boolean postpone(TimerKey key, long delayMs) {
        Entry entry = entries.get(key);
        if (entry == null) {
            return false;
        }
        long before = entry.deadlineMs.get();
        long deadlineMs = deadlineAfter(delayMs);
        return before != Entry.FINISHED
                && deadlineMs >= before
                && entry.deadlineMs.compareAndSet(before, deadlineMs);
    }

    @Override
    public void cancel(TimerKey key) {
        Entry canceled = entries.remove(key);
        if (canceled != null) {
            canceled.deadlineMs.set(Entry.FINISHED);
        }
        if (heap.size() > 2 * entries.size() + STALE_ENTRIES_ALLOWED) {
            heap.removeIf(queued -> !isCurrent(queued));
        }
    }

    int count() {
        return entries.size();
    }

    void cancelAll() {
        entries.clear();
        heap.clear();
        if (armed != null) {
            armed.cancel();
            armed = null;
        }
    }

    /// A deadline that overflows would stay first in the heap, and stop all other timers.
    private long deadlineAfter(long delayMs) {
        return clock.monotonicMs() + Math.min(delayMs, Long.MAX_VALUE / 2);
    }

    private void enqueue(Entry entry) {
        heap.add(new Queued(entry, entry.queuedForMs, queuedCount++));
    }

    private boolean isCurrent(Queued queued) {
        return queued.entry().equals(entries.get(queued.entry().key))
                && queued.atMs() == queued.entry().queuedForMs;
    }

    private void arm() {
        Queued first = heap.peek();
        if (first == null || (armed != null && armedForMs <= first.atMs())) {
            return;
        }
        if (armed != null) {
            armed.cancel();
        }
        armedForMs = first.atMs();
        armed = queue.schedule(Math.max(0, armedForMs - clock.monotonicMs()), this::run);
    }

    private void run() {
        armed = null;
        try {
            fireDue(clock.monotonicMs());
        } finally {
            arm();
        }
    }

    private void fireDue(long nowMs) {
        while (!heap.isEmpty() && heap.peek().atMs() <= nowMs) {
            Queued queued = heap.remove();
            Entry entry = queued.entry();
            if (!isCurrent(queued)) {
                continue;
            }
            long deadlineMs = entry.deadlineMs.get();
            if (deadlineMs <= nowMs && entry.deadlineMs.compareAndSet(deadlineMs, Entry.FINISHED)) {
                entries.remove(entry.key);
                onTimer.accept(entry.key);
            } else {
                entry.queuedForMs = entry.deadlineMs.get();
                enqueue(entry);
            }
        }
    }
}
