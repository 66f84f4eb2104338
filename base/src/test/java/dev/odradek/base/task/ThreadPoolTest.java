package dev.odradek.base.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class ThreadPoolTest {
    private final ThreadPool pool = new ThreadPool("workers", 1, (_, _) -> {});

    @Test
    void closeInterruptsHungTask() throws InterruptedException {
        var begun = new CountDownLatch(1);
        var interrupted = new CountDownLatch(1);
        pool.execute(() -> {
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException _) {
                interrupted.countDown();
            }
        });
        assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();

        pool.close(1);

        assertThat(interrupted.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void closeCompletesAcceptedTasksWithinTimeout() {
        var done = new CountDownLatch(2);
        pool.execute(done::countDown);
        pool.execute(done::countDown);

        pool.close(30_000);

        assertThat(done.getCount()).isZero();
    }

    @Test
    void reusesAnIdleThreadInsteadOfStartingAnother() throws Exception {
        var threads = new HashSet<Thread>();
        try (var wide = new ThreadPool("workers", 8, (_, _) -> {})) {
            for (int i = 0; i < 20; i++) {
                Thread thread = threadOfTask(wide);
                threads.add(thread);
                awaitIdle(thread);
            }
        }

        assertThat(threads).hasSize(1);
    }

    @Test
    void followsAChangingLimit() throws InterruptedException {
        var limit = new AtomicInteger(1);
        var running = new Semaphore(0);
        var release = new Semaphore(0);
        Runnable blocking =
                () -> {
                    running.release();
                    release.acquireUninterruptibly();
                };
        var concurrent = new AtomicInteger();
        Set<Integer> concurrency = ConcurrentHashMap.newKeySet();
        try (var resized =
                new ThreadPool("workers", limit::get, ThreadPool.IDLE_MS, (_, _) -> {})) {
            limit.set(3);
            for (int i = 0; i < 3; i++) {
                resized.execute(blocking);
            }
            boolean threeRan = running.tryAcquire(3, 30, TimeUnit.SECONDS);
            limit.set(1);
            for (int i = 0; i < 1_000; i++) {
                resized.execute(() -> {
                    concurrency.add(concurrent.incrementAndGet());
                    concurrent.decrementAndGet();
                });
            }
            release.release(3);
            assertThat(threeRan).isTrue();
        }

        assertThat(concurrency).containsExactly(1);
    }

    @Test
    void growsToItsLimitAndQueuesTheRest() throws InterruptedException {
        var running = new Semaphore(0);
        var release = new Semaphore(0);
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        try (var wide = new ThreadPool("workers", 3, (_, _) -> {})) {
            for (int i = 0; i < 10; i++) {
                wide.execute(() -> {
                    threads.add(Thread.currentThread());
                    running.release();
                    release.acquireUninterruptibly();
                });
            }
            boolean threeRan = running.tryAcquire(3, 30, TimeUnit.SECONDS);
            release.release(10);
            assertThat(threeRan).isTrue();
        }

        assertThat(threads).hasSize(3);
        assertThat(running.availablePermits()).isEqualTo(7);
    }

    @Test
    void replacesThreadThatExitedWhileIdle() throws Exception {
        try (var brief = new ThreadPool("workers", () -> 1, 1, (_, _) -> {})) {
            Thread first = threadOfTask(brief);

            assertThat(first.join(Duration.ofSeconds(30))).isTrue();
            assertThat(threadOfTask(brief)).isNotSameAs(first);
        }
    }

    @Test
    void losesNoTaskWhileThreadsBecomeIdleAndExit() throws Exception {
        for (long idleMs : new long[] {0, 60_000}) {
            try (var racing = new ThreadPool("workers", () -> 2, idleMs, (_, _) -> {});
                    var submitters = Executors.newFixedThreadPool(3)) {
                Callable<Integer> inTurn =
                        () -> {
                            int completed = 0;
                            for (; completed < 200; completed++) {
                                threadOfTask(racing);
                            }
                            return completed;
                        };
                for (Future<Integer> each : submitters.invokeAll(List.of(inTurn, inTurn, inTurn))) {
                    assertThat(each.get()).isEqualTo(200);
                }
            }
        }
    }

    @Test
    void closeWaitsForEveryTaskThatWasAccepted() throws Exception {
        for (int round = 0; round < 50; round++) {
            var racing = new ThreadPool("workers", 2, (_, _) -> {});
            var ran = new AtomicInteger();
            var accepted = CompletableFuture.supplyAsync(() -> submitUntilClosed(racing, ran));
            threadOfTask(racing);

            racing.close();

            int ranBeforeClose = ran.get();
            assertThat(accepted.get(30, TimeUnit.SECONDS)).isEqualTo(ranBeforeClose);
        }
    }

    private static int submitUntilClosed(WorkerPool workers, AtomicInteger ran) {
        int accepted = 0;
        try {
            for (; accepted < 100_000; accepted++) {
                workers.execute(ran::incrementAndGet);
            }
        } catch (QueueClosedException _) {
            // The pool was closed, which ends the round.
        }
        return accepted;
    }

    @Test
    void reportsAFailedTaskAndRunsTheNext() throws Exception {
        var reported = new CompletableFuture<Throwable>();
        var failure = new IllegalStateException();
        try (var single = new ThreadPool("workers", 1, (_, e) -> reported.complete(e))) {
            single.execute(() -> {
                throw failure;
            });
            threadOfTask(single);
        }

        assertThat(reported).isCompletedWithValue(failure);
    }

    private static Thread threadOfTask(WorkerPool workers) throws Exception {
        var thread = new CompletableFuture<Thread>();
        workers.execute(() -> thread.complete(Thread.currentThread()));
        return thread.get(30, TimeUnit.SECONDS);
    }

    private static void awaitIdle(Thread thread) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (thread.getState() != Thread.State.TIMED_WAITING) {
            assertThat(deadline - System.nanoTime()).as("time left").isPositive();
            LockSupport.parkNanos(100_000);
        }
    }
}
