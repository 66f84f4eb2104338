package dev.odradek.broker.audit;

import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.WorkerPool;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/// Writes on a thread of its own, so that a slow disk or appender blocks no event loop and no
/// controller.
///
/// No line is dropped. Instead, a request waits for its lines while the backlog is full, which
/// pauses its client.
///
/// Thread-safe.
final class AuditWriter {
    static final long BACKLOG_CHARS_MAX = 1024 * 1024;

    private static final BugLog bugs = new BugLog(LoggerFactory.getLogger(AuditWriter.class));

    private final WorkerPool thread;
    private final AtomicLong backlogChars = new AtomicLong();

    /// @param thread a pool of one thread, which keeps the lines in order
    AuditWriter(WorkerPool thread) {
        this.thread = thread;
    }

    /// Submits a task that writes `chars` characters, and runs `next` as soon as the backlog
    /// allows.
    void write(long chars, Runnable task, Runnable next) {
        Runnable counted =
                () -> {
                    backlogChars.addAndGet(-chars);
                    task.run();
                };
        if (backlogChars.addAndGet(chars) > BACKLOG_CHARS_MAX) {
            writeBefore(counted, next);
        } else {
            writeBefore(counted, () -> {});
            next.run();
        }
    }

    /// Runs `task` and then `next` on the writer's thread, after all earlier tasks.
    void writeBefore(Runnable task, Runnable next) {
        thread.executeLogging(() -> {
            bugs.run("writing the audit log", task);
            next.run();
        });
    }
}
