package dev.odradek.log.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.log.LogTimers;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Queue;
import java.util.Set;
import org.slf4j.LoggerFactory;

/// Runs the steps of replica moves. At most one log per thread is copied at a time, and the others
/// wait. Moves that have caught up do not count toward the limit. Neither do moves from or to a
/// stalled directory, so moves between healthy directories can proceed in their place.
///
/// Thread-safe. The monitor is not held while a step runs, and is a leaf lock.
final class MoveQueue {
    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(MoveQueue.class));
    private static final long STALL_CHECK_MS = 1_000;

    private final LogTimers timers;
    // Unbounded, because this class limits the number of concurrent steps and the pool starts
    // threads only on demand.
    private final WorkerPool pool;

    @GuardedBy("this")
    private final Queue<LogMove> waitingForTurn = new ArrayDeque<>();

    @GuardedBy("this")
    private final Set<LogMove> copying = new HashSet<>();

    @GuardedBy("this")
    private final Queue<LogMove> waitingForThread = new ArrayDeque<>();

    @GuardedBy("this")
    private final Set<LogMove> running = new HashSet<>();

    @GuardedBy("this")
    private int threads;

    @GuardedBy("this")
    private boolean isCheckScheduled;

    @GuardedBy("this")
    private boolean closed;

    /// @param threads the initial limit; see [#threads]
    MoveQueue(Tasks tasks, LogTimers timers, int threads) {
        this.pool = tasks.pool("log-move", Integer.MAX_VALUE);
        this.timers = timers;
        this.threads = threads;
    }

    /// Sets how many logs are copied at a time.
    synchronized void threads(int count) {
        threads = count;
    }

    /// Queues a move. Once its turn comes, its steps run until it ends.
    synchronized void add(LogMove move) {
        waitingForTurn.add(move);
        dispatch();
    }

    /// Stops counting a move toward the copy limit, so that the next waiting move can start. If the
    /// move has started, its steps continue until it ends.
    synchronized void remove(LogMove move) {
        waitingForTurn.remove(move);
        copying.remove(move);
        dispatch();
    }

    private synchronized void stepIsDue(LogMove move) {
        waitingForThread.add(move);
        dispatch();
    }

    private synchronized void stepEnded(LogMove move) {
        running.remove(move);
        dispatch();
    }

    private synchronized void checkForStalls() {
        isCheckScheduled = false;
        dispatch();
    }

    @GuardedBy("this")
    private void dispatch() {
        if (closed) {
            return;
        }
        for (Iterator<LogMove> turns = waitingForTurn.iterator();
                turns.hasNext() && hasRoom(copying); ) {
            LogMove next = turns.next();
            if (!next.isStalled()) {
                turns.remove();
                copying.add(next);
                waitingForThread.add(next);
            }
        }
        while (!waitingForThread.isEmpty() && hasRoom(running)) {
            LogMove next = waitingForThread.remove();
            running.add(next);
            pool.execute(() -> run(next));
        }
        if (!isCheckScheduled && !(waitingForTurn.isEmpty() && waitingForThread.isEmpty())) {
            isCheckScheduled = true;
            timers.queue().schedule(STALL_CHECK_MS, this::checkForStalls);
        }
    }

    @GuardedBy("this")
    private boolean hasRoom(Collection<LogMove> moves) {
        return moves.stream().filter(move -> !move.isStalled()).count() < threads;
    }

    private void run(LogMove move) {
        long nextMs = -1;
        try {
            nextMs = move.step();
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            bugs.report("moving " + move.original(), bug);
        } finally {
            stepEnded(move);
        }
        if (nextMs < 0) {
            remove(move);
        } else if (nextMs == 0) {
            stepIsDue(move);
        } else {
            timers.queue().schedule(nextMs, () -> stepIsDue(move));
        }
    }

    /// Stops starting new steps. The moves resume after the next startup.
    synchronized void stopDispatching() {
        closed = true;
    }

    /// Waits for the running steps. Call [#stopDispatching] first.
    void close() {
        pool.close();
    }
}
