package dev.odradek.base.logging;

import dev.odradek.base.time.Clock;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Admits a number of messages per key and interval. An interval starts with its first message.
final class IntervalLimit implements LogLimit {
    private static final class Interval {
        private long startMs;
        private int admitted;
        private long suppressed;

        private Interval(long startMs) {
            this.startMs = startMs;
        }
    }

    private final Clock clock;
    private final int messagesMax;
    private final long intervalMs;
    private final int keysMax;

    // In access order. Not a BoundedCache: this code reports OutOfMemoryError and LinkageError, so
    // it must not have to initialize a library first.
    private final SequencedMap<Object, Interval> intervals = new LinkedHashMap<>(4, 0.75f, true);

    IntervalLimit(Clock clock, int messagesMax, long intervalMs, int keysMax) {
        this.clock = clock;
        this.messagesMax = messagesMax;
        this.intervalMs = intervalMs;
        this.keysMax = keysMax;
    }

    @Override
    public synchronized long admit(Object key) {
        long nowMs = clock.monotonicMs();
        Interval interval = intervals.get(key);
        if (interval == null) {
            interval = new Interval(nowMs);
            intervals.put(key, interval);
            if (intervals.size() > keysMax) {
                intervals.pollFirstEntry();
            }
        } else if (nowMs - interval.startMs >= intervalMs) {
            interval.startMs = nowMs;
            interval.admitted = 0;
        }
        if (interval.admitted == messagesMax) {
            interval.suppressed++;
            return SUPPRESS;
        }
        interval.admitted++;
        long suppressed = interval.suppressed;
        interval.suppressed = 0;
        return suppressed;
    }
}
