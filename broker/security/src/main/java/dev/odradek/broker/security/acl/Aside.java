package dev.odradek.broker.security.acl;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.ConnectionState;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Has an authorizer that may block asked on threads of its own. Of one connection one request
/// after the other is looked at, so that records are appended in the order in which they came.
final class Aside {
    private final WorkerPool workers;

    /// What waits behind a question, by connection; each on the loop of its connection.
    private final Map<ConnectionState, ArrayDeque<Runnable>> waiting = new ConcurrentHashMap<>();

    Aside(WorkerPool workers) {
        this.workers = workers;
    }

    /// Runs `question` on a worker when those of earlier requests are through, then `onAnswer` on
    /// the connection's loop, where this is called. Neither must throw.
    void ask(ConnectionState connection, Runnable question, Runnable onAnswer) {
        ArrayDeque<Runnable> before = waiting.get(connection);
        if (before == null) {
            waiting.put(connection, new ArrayDeque<>());
            begin(connection, question, onAnswer);
        } else {
            before.add(() -> begin(connection, question, onAnswer));
        }
    }

    private void begin(ConnectionState connection, Runnable question, Runnable onAnswer) {
        run(() -> {
            question.run();
            boolean isAccepted =
                    connection
                            .loop()
                            .tryExecute(() -> {
                                onAnswer.run();
                                next(connection);
                            });
            if (!isAccepted) {
                // The node stops, and the connection has ended.
                waiting.remove(connection);
            }
        });
    }

    private void next(ConnectionState connection) {
        ArrayDeque<Runnable> left = waiting.get(connection);
        Runnable next = left == null ? null : left.poll();
        if (next == null) {
            waiting.remove(connection);
        } else {
            next.run();
        }
    }

    /// Runs `task` on a worker; not at all when the node stops.
    void run(Runnable task) {
        workers.tryExecute(task);
    }
}
