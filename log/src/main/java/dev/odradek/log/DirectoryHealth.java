package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskActivity;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.time.Clock;
import dev.odradek.log.checkpoint.PageCacheMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How a log directory fares, as all logs in it see it at once.
///
/// ```
///            no room for an append                an append succeeded
///   SOUND ---------------------------> FULL ---------------------------> SOUND
///     |                                  |  meanwhile one append in 100 ms may try
///     |  a write, read or flush failed   |
///     +------------> FAILED <------------+  for the life of this process
/// ```
///
/// In any of these states it may also be stalled, which ends when the disk responds again.
///
/// Threads: any.
public final class DirectoryHealth {
    private static final Logger log = LoggerFactory.getLogger(DirectoryHealth.class);
    private static final long RETRY_MS = 100;
    private static final long WARNING_INTERVAL_MS = 60_000;
    private static final int FREE_SHARE = 100;

    private final Clock clock;
    private final Disk disk;
    private final Path path;
    private final Path marked;
    private final DiskActivity activity;
    // For the mark's file; a leaf.
    private final Object markLock = new Object();
    private boolean distrusted;
    private volatile @Nullable String failure;
    private volatile boolean full;
    private volatile boolean lacksSpace;
    private final AtomicLong retryAtMs = new AtomicLong();
    private final RateLimitedLog fullWarnings;
    private @Nullable Consumer<String> onFailure;

    /// @param path the log directory
    public DirectoryHealth(Clock clock, Disk disk, Path path) {
        this(clock, disk, path, path);
    }

    /// @param marked where the next start finds what to think of the page cache
    DirectoryHealth(Clock clock, Disk disk, Path path, Path marked) {
        this.clock = clock;
        this.fullWarnings = RateLimitedLog.perInterval(log, clock, 1, WARNING_INTERVAL_MS);
        this.disk = disk;
        this.path = path;
        this.marked = marked;
        this.activity = disk.activity(path);
    }

    /// Why nothing in the directory may be appended or acknowledged; null when it has not failed.
    public @Nullable String failure() {
        return failure;
    }

    /// Whether a call in the directory has been blocked for several seconds. One volatile read.
    public boolean isStalled() {
        return activity.stall() != null;
    }

    /// The calls in flight in the directory, and its stall if there is one.
    public DiskActivity activity() {
        return activity;
    }

    /// From now on `listener` is told when the directory fails, at once when it has; by whoever met
    /// the failure, with any locks held.
    public void onFailure(Consumer<String> listener) {
        synchronized (this) {
            onFailure = listener;
        }
        notifyListener();
    }

    /// Fails the directory after an I/O error. The first reason counts.
    public void failed(String reason) {
        if (recordFailure(reason)) {
            // First, because the listener may end the process.
            distrustPageCache();
            notifyListener();
        }
    }

    /// Fails the directory without touching it. The caller has [#distrustPageCache] called where it
    /// may block.
    public void failStalled(String reason) {
        recordFailure(reason);
        // Also after an earlier error, whose thread may be blocked in writing the mark.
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
                "Log directory {} has failed, nothing more is written there until a restart: {}",
                path,
                reason);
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

    /// Makes the next start check everything that was not flushed. Writes to the directory, once.
    public void distrustPageCache() {
        synchronized (markLock) {
            if (distrusted) {
                return;
            }
            distrusted = true;
            try {
                PageCacheMark.writesFailed(disk, marked);
            } catch (IOException e) {
                log.warn("{} cannot be told of this for the next start: {}", marked, e.toString());
            }
        }
    }

    /// Leaves word for the next start, in case that this process dies and the kernel does not. Not
    /// once the directory has failed, which the next start is to know.
    ///
    /// @param allFlushed whether everything is on the device, and nothing more will be written
    public void markPageCache(boolean allFlushed) {
        synchronized (markLock) {
            if (failure != null) {
                return;
            }
            try {
                if (allFlushed) {
                    PageCacheMark.allFlushed(disk, marked);
                } else {
                    PageCacheMark.write(disk, marked);
                }
            } catch (IOException e) {
                log.warn("After a crash all of {} will be checked: {}", path, e.toString());
            }
        }
    }

    /// Whether an append may be tried.
    boolean mayHaveRoom() {
        if (!full) {
            return true;
        }
        long nowMs = clock.monotonicMs();
        long next = retryAtMs.get();
        return nowMs >= next && retryAtMs.compareAndSet(next, nowMs + RETRY_MS);
    }

    /// There was no room for something.
    synchronized void isFull(String what) {
        long nowMs = clock.monotonicMs();
        retryAtMs.set(nowMs + RETRY_MS);
        full = true;
        lacksSpace = true;
        fullWarnings.warn(() ->
                ("Log directory %s is full: appends are refused until there is space, which is"
                                + " noticed without a restart; reads go on (%s)")
                        .formatted(path, what));
    }

    /// Whether there was no room for something, and less than a hundredth of the file system has
    /// become free since: that a small append succeeds does not mean that the next one does.
    ///
    /// @param space measures the file system; called only after there was no room
    public boolean lacksSpace(Supplier<DiskSpace> space) {
        if (lacksSpace) {
            DiskSpace now = space.get();
            lacksSpace = !now.isKnown() || now.usableBytes() < now.totalBytes() / FREE_SHARE;
        }
        return lacksSpace;
    }

    /// Something was appended.
    void hasRoom() {
        if (full) {
            full = false;
            log.info("Log directory {} takes appends again", path);
        }
    }
}
