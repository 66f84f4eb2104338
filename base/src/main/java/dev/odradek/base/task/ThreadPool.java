package dev.odradek.base.task;

import dev.odradek.base.time.Clock;
import java.util.Deque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A pool that has only as many threads as it has concurrent tasks.
///
/// A task goes to the thread that became idle last, so the extra threads of a past burst stay idle
/// and exit after a minute. A new thread starts only if no thread is idle. `ThreadPoolExecutor`
/// does neither: it starts a thread for every task until it is full, and then uses all of them in
/// turn.
///
/// Submitting a task takes no lock, because all event loops may submit to one pool. No wakeup is
/// lost: a submitter queues its task and then looks for a thread, while a thread first marks itself
/// as idle or exited and then checks the queue.
final class ThreadPool implements WorkerPool {
    private static final Logger log = LoggerFactory.getLogger(ThreadPool.class);
    static final long IDLE_MS = 60_000;

    private final String name;
    private final IntSupplier threadsMax;
    private final long idleMs;
    private final BiConsumer<String, Throwable> onFailure;

    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final Deque<Worker> idle = new ConcurrentLinkedDeque<>();
    private final Set<Worker> workers = ConcurrentHashMap.newKeySet();

    /// The number of threads that are running or starting.
    private final AtomicInteger threadCount = new AtomicInteger();

    private final AtomicInteger startedCount = new AtomicInteger();
    private final CountDownLatch allExited = new CountDownLatch(1);
    private volatile boolean closed;

    ThreadPool(String name, int threads, BiConsumer<String, Throwable> onFailure) {
        this(name, () -> threads, IDLE_MS, onFailure);
    }

    ThreadPool(
            String name,
            IntSupplier threads,
            long idleMs,
            BiConsumer<String, Throwable> onFailure) {
        if (threads.getAsInt() < 1) {
            throw new IllegalArgumentException(
                    "Pool " + name + " needs at least 1 thread, not " + threads.getAsInt());
        }
        this.name = name;
        this.threadsMax = threads;
        this.idleMs = idleMs;
        this.onFailure = onFailure;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void execute(Runnable task) {
        if (closed) {
            throw new QueueClosedException(name);
        }
        waiting.add(task);
        if (closed && withdraw(task)) {
            throw new QueueClosedException(name);
        }
        try {
            findThread();
        } catch (OutOfMemoryError noThread) {
            if (withdraw(task)) {
                throw noThread;
            }
        }
    }

    @Override
    public void executeLogging(Runnable task) {
        if (!tryExecute(task)) {
            task.run();
        }
    }

    @Override
    public boolean runAndWait(Runnable task, long intervalMs, BooleanSupplier keepsWaiting) {
        var ended = new CompletableFuture<@Nullable Void>();
        execute(() -> {
            try {
                task.run();
                ended.complete(null);
            } catch (RuntimeException | Error failure) {
                if (!ended.completeExceptionally(failure)) {
                    throw failure;
                }
            }
        });
        boolean waits = true;
        while (waits && !ended.isDone()) {
            try {
                ended.get(intervalMs, TimeUnit.MILLISECONDS);
            } catch (TimeoutException | ExecutionException _) {
                waits = keepsWaiting.getAsBoolean();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                waits = false;
            }
        }
        if (ended.cancel(false)) {
            return false;
        }
        if (ended.isCompletedExceptionally()) {
            if (ended.exceptionNow() instanceof RuntimeException failure) {
                throw failure;
            }
            throw (Error) ended.exceptionNow();
        }
        return true;
    }

    @Override
    public void close() {
        if (!awaitExit(Long.MAX_VALUE)) {
            interruptAll();
            // The caller was interrupted. Restore its interrupt status after the threads have
            // exited.
            do {
                Thread.interrupted();
            } while (!awaitExit(Long.MAX_VALUE));
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close(long timeoutMs) {
        if (!awaitExit(timeoutMs)) {
            log.warn(
                    "Interrupting {} tasks of pool {} that did not complete within {} ms",
                    threadCount.get(),
                    name,
                    timeoutMs);
            interruptAll();
        }
    }

    /// Wakes or starts one more thread to check the queue, unless all threads are busy.
    private void findThread() {
        Worker worker = idle.pollFirst();
        if (worker != null) {
            worker.wake();
            return;
        }
        int max = threadsMax.getAsInt();
        for (int count = threadCount.get(); count < max; count = threadCount.get()) {
            if (threadCount.compareAndSet(count, count + 1)) {
                startThread();
                return;
            }
        }
    }

    private void startThread() {
        var worker = new Worker(name + "-" + startedCount.getAndIncrement());
        workers.add(worker);
        try {
            worker.thread.start();
        } catch (OutOfMemoryError e) {
            remove(worker);
            throw e;
        }
    }

    private void remove(Worker worker) {
        workers.remove(worker);
        threadCount.decrementAndGet();
        checkExit();
    }

    /// @return false if a thread has taken the task
    private boolean withdraw(Runnable task) {
        boolean wasWaiting = waiting.remove(task);
        checkExit();
        return wasWaiting;
    }

    private void checkExit() {
        // Check the queue before the thread count, because a task that has left the queue is
        // visible only through the thread that runs it.
        if (closed && waiting.isEmpty() && threadCount.get() == 0) {
            allExited.countDown();
        }
    }

    /// Rejects further tasks and waits for the accepted ones.
    ///
    /// @return false after the timeout, or if the caller was interrupted
    private boolean awaitExit(long timeoutMs) {
        closed = true;
        idle.forEach(Worker::wake);
        checkExit();
        try {
            return allExited.await(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return allExited.getCount() == 0;
        }
    }

    private void interruptAll() {
        waiting.clear();
        workers.forEach(worker -> worker.thread.interrupt());
        checkExit();
    }

    private final class Worker implements Runnable {
        private final Thread thread;
        private volatile boolean isWoken;

        Worker(String threadName) {
            this.thread = new Thread(this, threadName);
        }

        void wake() {
            isWoken = true;
            LockSupport.unpark(thread);
        }

        @Override
        public void run() {
            while (!isSurplus() && (runNext() || awaitTask())) {
                // Clear any interrupt that was meant for the completed task.
                Thread.interrupted();
            }
            remove(this);
            if (!waiting.isEmpty()) {
                // The submitter of the queued task may have relied on this thread.
                findThread();
            }
        }

        /// Whether the limit has been lowered below the number of threads.
        private boolean isSurplus() {
            return threadCount.get() > threadsMax.getAsInt();
        }

        /// Runs the next task in a separate stack frame, so that an idle thread does not keep its
        /// last task reachable.
        private boolean runNext() {
            Runnable next = waiting.poll();
            if (next == null) {
                return false;
            }
            try {
                next.run();
            } catch (Throwable failure) {
                report(failure);
            }
            return true;
        }

        private void report(Throwable failure) {
            try {
                onFailure.accept(name, failure);
            } catch (Throwable rethrown) {
                Thread self = Thread.currentThread();
                self.getUncaughtExceptionHandler().uncaughtException(self, rethrown);
            }
        }

        /// @return false if the thread should exit, because it was idle for too long or the pool is
        ///   closed
        private boolean awaitTask() {
            isWoken = false;
            idle.addFirst(this);
            long startNanos = Clock.system().nanoTime();
            long idleNanos = TimeUnit.MILLISECONDS.toNanos(idleMs);
            long leftNanos = idleNanos;
            while (leftNanos > 0
                    && !isWoken
                    && !closed
                    && waiting.isEmpty()
                    && !thread.isInterrupted()) {
                LockSupport.parkNanos(this, leftNanos);
                leftNanos = idleNanos - (Clock.system().nanoTime() - startNanos);
            }
            idle.remove(this);
            return !waiting.isEmpty() || (leftNanos > 0 && !closed);
        }
    }
}
