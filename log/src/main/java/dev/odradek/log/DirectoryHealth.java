package dev.odradek.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskActivity;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.time.Clock;
import dev.odradek.log.checkpoint.PageCacheMark;
import dev.odradek.log.moment.LogMoment;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The health of a log directory, shared by all logs in it.
///
/// ```
///              no space for an append               an append succeeded
///   HEALTHY ---------------------------> FULL ---------------------------> HEALTHY
///     |                                    |  one append is attempted per 100 ms
///     |  a write, read or flush failed     |
///     +------------> FAILED <--------------+  until this process exits
/// ```
///
/// In any of these states the directory may also be stalled, until the disk responds again.
///
/// Thread-safe.
public final class DirectoryHealth {
    private static final Logger log = LoggerFactory.getLogger(DirectoryHealth.class);
    private static final long RETRY_MS = 100;
    private static final long WARNING_INTERVAL_MS = 60_000;
    private static final int MIN_FREE_DIVISOR = 100;

    private final Clock clock;
    private final Disk disk;
    private final Path path;
    private final Path markDirectory;
    private final DiskActivity activity;
    // Guards the [PageCacheMark] file. No other lock is taken while this one is held.
    private final Object markLock = new Object();

    @GuardedBy("markLock")
    private boolean distrusted;

    private volatile @Nullable String failure;
    private volatile boolean full;
    private volatile boolean lacksSpace;
    private final AtomicLong retryAtMs = new AtomicLong();
    private final RateLimitedLog fullWarnings;

    @GuardedBy("this")
    private @Nullable Consumer<String> onFailure;

    /// @param path the log directory
    /// @param markDirectory the directory that holds the [PageCacheMark] file, which the next
    ///   startup reads
    DirectoryHealth(Clock clock, Disk disk, Path path, Path markDirectory) {
        this.clock = clock;
        this.fullWarnings = RateLimitedLog.perInterval(log, clock, 1, WARNING_INTERVAL_MS);
        this.disk = disk;
        this.path = path;
        this.markDirectory = markDirectory;
        this.activity = disk.activity(path);
    }

    /// Returns the reason why the directory failed, or null if it has not. Nothing in a failed
    /// directory may be appended or acknowledged.
    public @Nullable String failure() {
        return failure;
    }

    /// Whether an I/O call in the directory has been blocked for several seconds. Costs one
    /// volatile read.
    public boolean isStalled() {
        return activity.stall() != null;
    }

    /// Returns the I/O calls in flight in the directory, and its stall, if any.
    public DiskActivity activity() {
        return activity;
    }

    /// Sets the listener to notify when the directory fails, immediately if it has already failed.
    /// The listener runs on the thread that hit the failure, which may hold any locks.
    public void onFailure(Consumer<String> listener) {
        synchronized (this) {
            onFailure = listener;
        }
        notifyListener();
    }

    /// Marks the directory as failed after an I/O error. Only the first reason is kept.
    public void failed(String reason) {
        if (recordFailure(reason)) {
            // Record the failure in the PageCacheMark file first, because the listener may halt the
            // process.
            distrustPageCache();
            notifyListener();
        }
    }

    /// Marks the directory as failed without doing I/O in it. The caller must arrange for
    /// [#distrustPageCache] to run on a thread that may block.
    public void failStalled(String reason) {
        recordFailure(reason);
        // Notify even if the directory has already failed, because the thread that hit the earlier
        // error may be blocked writing the PageCacheMark file.
        notifyListener();
    }

    private boolean recordFailure(String reason) {
        synchronized (this) {
            if (failure != null) {
                return false;
            }
            failure = reason;
        }
        log.error(
                "Log directory {} failed and accepts no more writes until the node is"
                        + " restarted: {}",
                path,
                reason);
        LogMoment.DIRECTORY_FAILED.reach();
        return true;
    }

    /// Calls the listener, at most once, if the directory has failed.
    private void notifyListener() {
        Consumer<String> listener;
        String reason;
        synchronized (this) {
            listener = onFailure;
            reason = failure;
            if (listener == null || reason == null) {
                return;
            }
            onFailure = null;
        }
        listener.accept(reason);
    }

    /// Makes the next startup verify all unflushed data. Writes to the directory on the first call
    /// only.
    public void distrustPageCache() {
        synchronized (markLock) {
            if (distrusted) {
                return;
            }
            distrusted = true;
            try {
                PageCacheMark.writesFailed(disk, markDirectory);
            } catch (IOException e) {
                log.warn(
                        "Could not record the write failure in {} for the next startup: {}",
                        markDirectory,
                        e.toString());
            }
        }
    }

    /// Writes the [PageCacheMark], which shortens recovery if this process dies while the kernel
    /// keeps running. Does nothing once the directory has failed, so that the next startup sees the
    /// failure.
    ///
    /// @param allFlushed whether all data has been flushed and nothing more will be written
    public void markPageCache(boolean allFlushed) {
        synchronized (markLock) {
            if (failure != null) {
                return;
            }
            try {
                if (allFlushed) {
                    PageCacheMark.allFlushed(disk, markDirectory);
                } else {
                    PageCacheMark.write(disk, markDirectory);
                }
            } catch (IOException e) {
                log.warn(
                        "Failed to write the recovery hint file of {}; after a process crash,"
                                + " startup will verify all unflushed data and take longer: {}",
                        path,
                        e.toString());
            }
        }
    }

    /// Whether a write has found the disk full, and no append has succeeded since.
    boolean isFull() {
        return full;
    }

    /// Whether a write has found the disk full within the last minute, and none has succeeded
    /// since. This also detects a quota, which the free space does not show.
    public boolean wasRecentlyFull() {
        return full && clock.monotonicMs() - retryAtMs.get() < WARNING_INTERVAL_MS;
    }

    /// Whether an append may be attempted.
    boolean mayHaveSpace() {
        if (!full) {
            return true;
        }
        long nowMs = clock.monotonicMs();
        long next = retryAtMs.get();
        return nowMs >= next && retryAtMs.compareAndSet(next, nowMs + RETRY_MS);
    }

    /// Records that an operation failed because the disk is full.
    synchronized void markFull(String operation) {
        long nowMs = clock.monotonicMs();
        retryAtMs.set(nowMs + RETRY_MS);
        full = true;
        lacksSpace = true;
        fullWarnings.warn(() ->
                ("Log directory %s is full (%s). Appends are rejected until space is"
                                + " freed; no restart is needed, and reads continue")
                        .formatted(path, operation));
    }

    /// Whether the disk filled up and its free space has stayed below 1% of the file system since.
    /// Free space is measured because one small successful append does not mean that the next will
    /// succeed.
    ///
    /// @param space measures the file system; called only after the disk has been full
    public boolean lacksSpace(Supplier<DiskSpace> space) {
        if (lacksSpace) {
            DiskSpace now = space.get();
            lacksSpace = !now.isKnown() || now.usableBytes() < now.totalBytes() / MIN_FREE_DIVISOR;
        }
        return lacksSpace;
    }

    /// Records that an append succeeded.
    void markNotFull() {
        if (full) {
            full = false;
            log.info("Log directory {} has free space and accepts appends again", path);
        }
    }
}
