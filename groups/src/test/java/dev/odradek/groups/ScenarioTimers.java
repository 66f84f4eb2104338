package dev.odradek.groups;

import dev.odradek.groups.shard.CoordinatorTimer;
import dev.odradek.groups.shard.TimerKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/// The timers of a shard under test, on a manual clock.
public final class ScenarioTimers implements CoordinatorTimer {
    private final Map<TimerKey, Long> deadlines = new LinkedHashMap<>();
    private long nowMs;

    public ScenarioTimers() {
        this(0);
    }

    /// @param nowMs the initial time
    ScenarioTimers(long nowMs) {
        this.nowMs = nowMs;
    }

    /// Returns the time since the first scenario started.
    public long nowMs() {
        return nowMs;
    }

    @Override
    public void schedule(TimerKey key, long delayMs) {
        deadlines.put(key, nowMs + delayMs);
    }

    @Override
    public boolean postpone(TimerKey key, long delayMs) {
        Long before = deadlines.get(key);
        if (before == null || before > nowMs + delayMs) {
            return false;
        }
        schedule(key, delayMs);
        return true;
    }

    @Override
    public void cancel(TimerKey key) {
        deadlines.remove(key);
    }

    /// Advances the clock and fires expired timers in order, including timers that are scheduled
    /// along the way.
    ///
    /// @param onTimer called for each timer at its deadline
    public void advance(long ms, Consumer<TimerKey> onTimer) {
        long until = nowMs + ms;
        while (true) {
            TimerKey next = null;
            long nextMs = Long.MAX_VALUE;
            for (var entry : deadlines.entrySet()) {
                if (entry.getValue() <= until && entry.getValue() < nextMs) {
                    next = entry.getKey();
                    nextMs = entry.getValue();
                }
            }
            if (next == null) {
                break;
            }
            deadlines.remove(next);
            nowMs = Math.max(nowMs, nextMs);
            onTimer.accept(next);
        }
        nowMs = until;
    }
}
