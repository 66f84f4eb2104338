package dev.odradek.base.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.cache.BoundedCache.IdleExpiry;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.TestClock;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class IdleExpiryTest {
    private final ManualTime time = new ManualTime();

    @Test
    void expiresEachEntryAfterItsLastUse() {
        var cache = cacheWithIdleMs(10_000);
        cache.put("used", 1, 10);
        cache.put("unused", 2, 20);
        time.clock.advanceMs(4_000);
        assertThat(cache.get("used")).isEqualTo(1);

        assertThat(time.fireTimer()).isEqualTo(10_000);
        assertThat(cache.weight()).isEqualTo(10);
        assertThat(time.fireTimer()).isEqualTo(14_000);
        assertThat(cache.weight()).isZero();
        assertThat(time.timers).isEmpty();
    }

    @Test
    void schedulesAgainAfterItWasEmptyAndWaitsAtLeastASecond() {
        var cache = cacheWithIdleMs(0);
        cache.put("a", 1, 1);
        assertThat(time.fireTimer()).isEqualTo(1_000);

        cache.put("b", 2, 1);

        assertThat(cache.get("b")).isEqualTo(2);
        assertThat(time.fireTimer()).isEqualTo(2_000);
        assertThat(cache.size()).isZero();
    }

    private BoundedCache<String, Integer> cacheWithIdleMs(long idleMs) {
        return new BoundedCache<>(() -> 100, new IdleExpiry(time, time.clock, idleMs));
    }

    private static final class ManualTime implements TaskQueue {
        record Timer(long dueMs, Runnable task) {}

        final Queue<Timer> timers = new ArrayDeque<>();
        final TestClock clock = new TestClock();

        /// Runs the only timer, and returns the time at which it was due.
        long fireTimer() {
            assertThat(timers).hasSize(1);
            Timer timer = timers.remove();
            clock.advanceMs(timer.dueMs() - clock.monotonicMs());
            timer.task().run();
            return timer.dueMs();
        }

        @Override
        public ScheduledTask schedule(long delayMs, Runnable task) {
            var timer = new Timer(clock.monotonicMs() + delayMs, task);
            timers.add(timer);
            return () -> timers.remove(timer);
        }

        @Override
        public String name() {
            return "timers";
        }

        @Override
        public boolean offer(Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void execute(Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isOwner() {
            return true;
        }

        @Override
        public void close() {}
    }
}
