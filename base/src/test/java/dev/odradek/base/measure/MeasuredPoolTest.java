package dev.odradek.base.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.TestClock;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MeasuredPoolTest {
    private final AtomicLong nanos = new AtomicLong();
    private final Queue<Runnable> held = new ArrayDeque<>();
    private final MeasuredPool pool =
            new MeasuredPool(new ManualPool("pool", held), 2, new TestClock(nanos));

    private record ManualPool(String name, Queue<Runnable> tasks) implements WorkerPool {
        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void close() {}
    }

    private void advanceMs(long ms) {
        nanos.addAndGet(ms * 1_000_000);
    }

    @Test
    void runningTaskCountsAsOneBusyThread() {
        pool.execute(() -> {
            advanceMs(60);
            assertThat(pool.idleShare()).isEqualTo(0.7);
        });
        advanceMs(40);
        held.remove().run();
        advanceMs(200);

        assertThat(pool.idleShare()).isEqualTo(0.9);
        assertThat(pool.times().queueTimes().read("Max")).isEqualTo(40.0);
        assertThat(pool.times().processingTimes().read("Max")).isEqualTo(60.0);
    }

    @Test
    void failedTaskLeavesThreadIdle() {
        pool.execute(() -> {
            throw new IllegalStateException();
        });
        assertThatIllegalStateException().isThrownBy(held.remove()::run);
        advanceMs(100);

        assertThat(pool.idleShare()).isEqualTo(1.0);
    }
}
