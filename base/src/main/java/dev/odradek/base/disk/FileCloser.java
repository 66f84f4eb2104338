package dev.odradek.base.disk;

import dev.odradek.base.task.LoopThread;
import dev.odradek.base.task.TaskExecutor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes the cached files of one directory. Closing a file can block like any other disk call, so
/// it never runs on an event loop or on a thread that works for another directory. Thread-safe.
final class FileCloser {
    private static final Logger log = LoggerFactory.getLogger(FileCloser.class);

    private final Path directory;
    private final TaskExecutor workers;
    private final Queue<DiskFile> queued = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /// @param workers the workers of this directory
    FileCloser(Path directory, TaskExecutor workers) {
        this.directory = directory;
        this.workers = workers;
    }

    Path directory() {
        return directory;
    }

    /// Closes a file that the caller has used: immediately, or on a worker if the caller is an
    /// event loop thread.
    void close(DiskFile file) {
        if (LoopThread.isOwner()) {
            enqueue(file);
            closeQueuedSoon();
        } else {
            closeNow(file);
        }
    }

    /// Queues the file for the next [#closeQueued] or [#closeQueuedSoon].
    void enqueue(DiskFile file) {
        queued.add(file);
    }

    /// Closes the queued files on the caller's thread.
    void closeQueued() {
        for (DiskFile file = queued.poll(); file != null; file = queued.poll()) {
            closeNow(file);
        }
    }

    /// Closes the queued files on a worker.
    void closeQueuedSoon() {
        if (queued.isEmpty() || !isScheduled.compareAndSet(false, true)) {
            return;
        }
        Runnable task =
                () -> {
                    isScheduled.set(false);
                    closeQueued();
                };
        if (!workers.tryExecute(task)) {
            task.run();
        }
    }

    private static void closeNow(DiskFile file) {
        try {
            file.close();
        } catch (IOException e) {
            // Nothing depends on the close, because data that must be durable has already been
            // flushed.
            log.warn("Failed to close {}: {}", file.path(), e.toString());
        }
    }
}
