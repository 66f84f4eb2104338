package dev.odradek.log;

import dev.odradek.base.check.BrokenInvariantException;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.disk.ResidentReads;
import dev.odradek.base.logging.BugLog;
import dev.odradek.log.index.CorruptIndexException;
import dev.odradek.log.segment.DamagedSegmentException;
import dev.odradek.log.segment.Segment;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks whether a log is writable, and decides how a failure affects the log and its log
/// directory:
///
/// | failure | consequence |
/// | --- | --- |
/// | disk full or out of file descriptors | the call fails; the next may succeed |
/// | the same, partway through a truncation | this log rejects writes until it is reopened |
/// | a damaged segment | the call fails; partway through a truncation, as above |
/// | the flush offsets are out of order, which is a bug | this log rejects writes until it is reopened |
/// | any other failure, or a failed fsync | the log directory fails, see [DirectoryHealth] |
///
/// Thread-safe.
final class LogHealth {
    private static final Logger log = LoggerFactory.getLogger(LogHealth.class);
    private static final BugLog bugs = new BugLog(log);

    private final Path directory;
    private final DirectoryHealth directoryHealth;
    private final Runnable onDamage;
    private volatile @Nullable String failure;
    private volatile boolean closed;
    private volatile boolean frozen;

    /// @param directory the partition directory
    LogHealth(Path directory, DirectoryHealth directoryHealth, Runnable onDamage) {
        this.onDamage = onDamage;
        this.directory = directory;
        this.directoryHealth = directoryHealth;
    }

    /// Returns the reason why appends are rejected until the log is reopened, or null if the log is
    /// healthy.
    @Nullable String failure() {
        String own = failure;
        return own != null ? own : directoryHealth.failure();
    }

    boolean isStalled() {
        return directoryHealth.isStalled();
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
    }

    /// Records that everything in the log directory is flushed and nothing more will be written.
    /// Does nothing if the log has failed.
    void markFlushed() {
        if (failure() == null) {
            directoryHealth.markPageCache(true);
        }
    }

    boolean isFrozen() {
        return frozen;
    }

    void freeze(boolean frozenNow) {
        frozen = frozenNow;
    }

    /// @throws LogFailureException if another log is about to replace this one
    void checkNotFrozen() {
        if (frozen) {
            throw new LogFailureException(
                    directory, "the log is being moved to another log directory", null);
        }
    }

    /// @throws LogFailureException if the log may not be modified
    void checkWritable() {
        checkNotFrozen();
        checkOpen();
        checkNotFailed();
    }

    /// @throws LogFailureException if the log is closed
    void checkOpen() {
        if (closed) {
            throw new LogFailureException(directory, "the log is closed", null);
        }
    }

    /// @throws LogFailureException if the log or its log directory has failed
    void checkNotFailed() {
        String reason = failure();
        if (reason != null) {
            throw new LogFailureException(
                    directory, "appends are rejected after an earlier failure: " + reason, null);
        }
    }

    /// @throws LogFailureException if appends are currently rejected
    void checkAppendable() {
        checkWritable();
        if (!directoryHealth.mayHaveSpace()) {
            throw new LogFailureException(
                    directory, "appends are rejected because the disk is full", null);
        }
    }

    /// Guards an operation that cannot be undone if the disk is full. Blocking after it has been.
    ///
    /// @throws LogFailureException if the disk is still full
    void checkSpace(Disk disk) {
        if (!directoryHealth.isFull()) {
            return;
        }
        try {
            var space = new DiskSpace(disk.totalBytes(directory), disk.usableBytes(directory));
            if (space.isKnown() && directoryHealth.lacksSpace(() -> space)) {
                throw new LogFailureException(directory, "the disk is full", null);
            }
        } catch (IOException e) {
            throw failedToRead("measuring the free space", e);
        }
    }

    /// Guards optional writes, which must leave 1 % of the file system to appends. Blocking.
    ///
    /// @throws IOException if `bytes` more would not
    void checkSpareBytes(Disk disk, long bytes) throws IOException {
        long totalBytes = disk.totalBytes(directory);
        long missingBytes = bytes + totalBytes / 100 - disk.usableBytes(directory);
        if (totalBytes > 0 && missingBytes > 0) {
            throw new RepairException("the disk needs " + missingBytes + " more free bytes");
        }
    }

    void appended() {
        directoryHealth.markNotFull();
    }

    /// Handles a failed operation whose partial work was undone or will be completed by the next
    /// call. A flush that fails because the disk is full or file descriptors ran out loses no
    /// records: at most the leader epochs were not written.
    LogFailureException failed(String operation, IOException cause) {
        switch (DiskFailureKind.of(cause)) {
            case FULL -> directoryHealth.markFull(directory + ": " + operation);
            case NO_DESCRIPTORS ->
                    log.warn(
                            "{}: {} failed because the process is out of file descriptors: {}",
                            directory,
                            operation,
                            cause.toString());
            case MISSING, BROKEN -> handleDiskError(operation, cause);
        }
        return new LogFailureException(directory, operation, cause);
    }

    /// Handles an operation that failed partway, so that the state in memory may not match the
    /// disk.
    LogFailureException failedPartway(String operation, IOException cause) {
        if (reportIfDamage(cause) || DiskFailureKind.of(cause).isTransient()) {
            failLog(operation, cause);
        } else {
            handleDiskError(operation, cause);
        }
        return new LogFailureException(directory, operation, cause);
    }

    /// Handles a failed assertion about the state of this log. The other logs are not affected.
    LogFailureException failedByBug(String operation, BrokenInvariantException cause) {
        if (failure == null) {
            bugs.report("flushing or truncating " + directory, cause);
        }
        failLog(operation, cause);
        return new LogFailureException(directory, operation, cause);
    }

    /// Handles a failed read. A missing file or an invalid index may be caused by a concurrent
    /// change to the log.
    LogFailureException failedToRead(String operation, IOException cause) {
        boolean corrupt = reportIfDamage(cause) || cause instanceof CorruptIndexException;
        if (!closed && !corrupt && DiskFailureKind.of(cause) == DiskFailureKind.BROKEN) {
            // Marking the directory as failed writes a file, which may block. On an event loop this
            // call throws, so that the read is retried on a worker thread.
            ResidentReads.checkMayBlock();
            handleDiskError(operation, cause);
        }
        return new LogFailureException(directory, operation, cause);
    }

    private void handleDiskError(String operation, IOException cause) {
        if (closed) {
            // The directory may now belong to another log.
            return;
        }
        if (cause instanceof CorruptIndexException) {
            failLog(operation, cause);
        } else if (!reportIfDamage(cause)) {
            directoryHealth.failed(directory + ": " + operation + " failed: " + text(cause));
        }
    }

    /// See [DamagedSegmentException#report].
    void report(DamagedSegmentException damage) {
        damage.report();
        onDamage.run();
    }

    /// Has a segment inspected, on evidence that may have another cause. A retired segment lacks
    /// its files on purpose, and stays listed if the log has failed while removing it.
    void suspect(Segment segment, String problem) {
        if (segment.isRetired()) {
            return;
        }
        if (!segment.isDamaged()) {
            segment.suspect(problem);
        }
        onDamage.run();
    }

    /// @return whether the cause is a damaged segment
    private boolean reportIfDamage(IOException cause) {
        if (cause instanceof DamagedSegmentException damage) {
            report(damage);
            return true;
        }
        return false;
    }

    private void failLog(String operation, Exception cause) {
        if (failure == null) {
            failure = operation + " failed: " + text(cause);
            log.error("Log {} rejects appends until the node is restarted: {}", directory, failure);
        }
    }

    private static String text(Exception cause) {
        var text = new StringBuilder(cause.toString());
        for (Throwable suppressed : cause.getSuppressed()) {
            text.append(", then ").append(suppressed);
        }
        return text.toString();
    }
}
