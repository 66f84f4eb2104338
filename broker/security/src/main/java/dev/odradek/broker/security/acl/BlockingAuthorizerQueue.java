package dev.odradek.broker.security.acl;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.ConnectionState;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Uses worker threads to call an authorizer that may block. The requests of a connection are
/// authorized one at a time, so that records are appended in the order of their arrival.
final class BlockingAuthorizerQueue {
    private final WorkerPool workers;

    /// Checks queued behind the running check, by connection. Each queue is accessed only on its
    /// connection's event loop.
    private final Map<ConnectionState, ArrayDeque<Runnable>> waiting = new ConcurrentHashMap<>();

    BlockingAuthorizerQueue(WorkerPool workers) {
        this.workers = workers;
    }

    /// Runs `check` on a worker thread after the checks of earlier requests have completed, then
    /// runs `onComplete` on the connection's event loop. Must be called on that loop. Neither task
    /// may throw.
    void submit(ConnectionState connection, Runnable check, Runnable onComplete) {
        ArrayDeque<Runnable> queue = waiting.get(connection);
        if (queue == null) {
            waiting.put(connection, new ArrayDeque<>());
            start(connection, check, onComplete);
        } else {
            queue.add(() -> start(connection, check, onComplete));
        }
    }

    private void start(ConnectionState connection, Runnable check, Runnable onComplete) {
        run(() -> {
            check.run();
            boolean isAccepted =
                    connection
                            .loop()
                            .tryExecute(() -> {
                                onComplete.run();
                                next(connection);
                            });
            if (!isAccepted) {
                // The node is shutting down and the connection is closed.
                waiting.remove(connection);
            }
        });
    }

    private void next(ConnectionState connection) {
        ArrayDeque<Runnable> queue = waiting.get(connection);
        Runnable next = queue == null ? null : queue.poll();
        if (next == null) {
            waiting.remove(connection);
        } else {
            next.run();
        }
    }

    /// Runs `task` on a worker thread, or drops it if the node is shutting down.
    void run(Runnable task) {
        workers.tryExecute(task);
    }
}
