package dev.odradek.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.WriteLane;
import dev.odradek.base.task.BlockingCall;
import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Tests where writes to a log directory run, and when they are rejected. The test thread acts as
/// both the event loop and the worker threads.
class WriteLaneTest {
    private static final int LIMIT = 1000;

    private final SimClock time = new SimClock();
    private final SimTasks tasks = new SimTasks(time, new Random(1));
    private final ArrayDeque<BlockingCall> calls = new ArrayDeque<>();
    private final ArrayDeque<Runnable> workers = new ArrayDeque<>();
    private final TaskQueue loop = new Loop(tasks.queue("loop", 100), calls);
    private long spentNanos;
    private final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return time.wallMs();
                }

                @Override
                public long nanoTime() {
                    return time.nanoTime() + spentNanos;
                }
            };
    private final WriteLane lane = new WriteLane(clock, workers::add, LIMIT);

    private record Loop(TaskQueue queue, ArrayDeque<BlockingCall> calls) implements TaskQueue {
        @Override
        public void runDetached(BlockingCall call) {
            calls.add(call);
        }

        @Override
        public String name() {
            return queue.name();
        }

        @Override
        public boolean offer(Runnable task) {
            return queue.offer(task);
        }

        @Override
        public void execute(Runnable task) {
            queue.execute(task);
        }

        @Override
        public ScheduledTask schedule(long delayMs, Runnable task) {
            return queue.schedule(delayMs, task);
        }

        @Override
        public boolean isOwner() {
            return queue.isOwner();
        }

        @Override
        public void close() {
            queue.close();
        }
    }

    private final class Write implements WriteLane.Write {
        final List<String> events = new ArrayList<>();
        private final int sizeBytes;
        private final int durationMs;
        private final boolean isCostly;
        long computedNanos;

        Write(int sizeBytes, int durationMs, boolean isCostly) {
            this.sizeBytes = sizeBytes;
            this.durationMs = durationMs;
            this.isCostly = isCostly;
        }

        @Override
        public int sizeBytes() {
            return sizeBytes;
        }

        @Override
        public long computedNanos() {
            return computedNanos;
        }

        @Override
        public boolean isCostly() {
            return isCostly;
        }

        @Override
        public void run() {
            spentNanos += durationMs * 1_000_000L;
            events.add("run");
        }

        @Override
        public void delayed() {
            events.add("delayed");
        }

        @Override
        public void complete() {
            events.add("complete");
        }

        @Override
        public void reject() {
            events.add("reject");
        }
    }

    private Write submit(int sizeBytes, int durationMs, boolean isCostly) {
        var write = new Write(sizeBytes, durationMs, isCostly);
        lane.submit(loop, write);
        return write;
    }

    private void runCall() {
        BlockingCall call = calls.remove();
        call.run();
        call.complete();
    }

    private void runWorker() {
        workers.remove().run();
        tasks.runDue();
    }

    private void write(int durationMs) {
        submit(1, durationMs, false);
        runCall();
    }

    @Test
    void isolatedSlowWritesStayOnEventLoop() {
        for (int durationMs : List.of(0, 5, 5, 0, 5, 5)) {
            write(durationMs);
        }
        Write write = submit(1, 0, false);
        runCall();

        assertThat(write.events).containsExactly("run", "complete");
        assertThat(workers).isEmpty();
    }

    @Test
    void consecutiveSlowWritesMoveWritesToWorkersForOneSecond() {
        write(5);
        write(5);
        write(5);

        Write write = submit(1, 0, false);
        runWorker();
        assertThat(write.events).containsExactly("delayed", "run", "complete");

        tasks.runForMs(1000);
        assertThat(lane.isSlow()).isFalse();
    }

    @Test
    void blockedWriteKeepsOtherWritesOffLoopUntilItReturns() {
        Write blocked = submit(1, 0, false);
        Write sameTurn = submit(1, 0, false);
        BlockingCall call = calls.remove();
        call.run();
        call.overdue();
        runCall();
        tasks.runForMs(60_000);

        assertThat(sameTurn.events).containsExactly("delayed");
        assertThat(lane.isSlow()).isTrue();

        call.complete();
        tasks.runForMs(1000);
        assertThat(blocked.events).containsExactly("run", "delayed", "complete");
        assertThat(lane.isSlow()).isFalse();
    }

    @Test
    void decompressionIsNotASlowDisk() {
        for (int i = 0; i < 5; i++) {
            submit(1, 50, false).computedNanos = 50_000_000;
            BlockingCall call = calls.remove();
            call.run();
            call.overdue();
            call.complete();
        }
        assertThat(lane.isSlow()).isFalse();
    }

    @Test
    void pauseOfAllThreadsIsNotASlowDisk() {
        for (int i = 0; i < 5; i++) {
            spentNanos = 0;
            write(50);
        }
        assertThat(lane.isSlow()).isFalse();
    }

    @Test
    void costlyWritesUseWorkersWithoutMarkingDirectorySlow() {
        for (int i = 0; i < 5; i++) {
            submit(1, 50, true);
            runWorker();
        }

        assertThat(calls).isEmpty();
        assertThat(lane.isSlow()).isFalse();
    }

    @Test
    void stalledQueueRejectsWritesAboveLimit() {
        Write within = submit(LIMIT, 0, true);
        Write above = submit(1, 0, true);
        tasks.runForMs(1000);
        Write later = submit(1, 0, true);

        assertThat(above.events).containsExactly("delayed", "reject");
        assertThat(later.events).containsExactly("reject");
        assertThat(lane.queuedBytes()).isEqualTo(LIMIT);

        runWorker();
        runWorker();
        assertThat(within.events).containsExactly("delayed", "run", "complete");
        assertThat(above.events).doesNotContain("run");
    }

    @Test
    void writesAboveLimitWaitFiveSecondsInProgressingQueue() {
        var writes = new ArrayList<Write>();
        for (int i = 0; i < 20; i++) {
            writes.add(submit(LIMIT, 0, true));
        }
        for (int i = 0; i < 9; i++) {
            tasks.runForMs(500);
            runWorker();
        }
        tasks.runForMs(500);

        assertThat(writes.subList(0, 9)).allMatch(write -> write.events.contains("complete"));
        assertThat(writes.subList(9, 20)).allMatch(write -> write.events.contains("reject"));
    }

    @Test
    void rejectsWriteIfWorkerCannotStart() {
        var withoutThreads =
                new WriteLane(
                        clock,
                        _ -> {
                            throw new OutOfMemoryError("unable to create native thread");
                        },
                        LIMIT);
        var write = new Write(1, 0, true);

        withoutThreads.submit(loop, write);

        assertThat(write.events).endsWith("reject");
        assertThat(withoutThreads.queuedBytes()).isZero();
    }

    @Test
    void closedLaneRejectsWritesThatNeedWorker() {
        var closed =
                new WriteLane(
                        clock,
                        _ -> {
                            throw new QueueClosedException("workers");
                        },
                        LIMIT);
        var write = new Write(1, 0, true);

        closed.submit(loop, write);

        assertThat(write.events).endsWith("reject");
        assertThat(closed.queuedBytes()).isZero();
    }
}
