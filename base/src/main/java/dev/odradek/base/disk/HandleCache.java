package dev.odradek.base.disk;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.TaskExecutor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A cache of open files whose size is independent of the number of partitions. Callers lease
/// files. An evicted file is closed when its last lease is released, so the number of open files is
/// at most the capacity plus the current leases.
///
/// Eviction favors frequently used files, so a pass over more partitions than fit still finds some
/// open. Caffeine breaks ties at random, so a simulation needs a capacity that it never reaches.
///
/// If the process still runs out of descriptors, some files without leases are closed and the open
/// is retried once.
///
/// No lock is held while a file is opened or closed, and leasing an open file takes no lock. A
/// stalled directory therefore blocks only callers that need one of its files.
public final class HandleCache implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HandleCache.class);
    // When descriptors run out, the cache evicts this fraction of its files (1 / EVICTION_DIVISOR).
    private static final int EVICTION_DIVISOR = 4;

    private final Disk disk;
    private final Cache<Path, FileLease> leases;
    // A token for each file that is being opened. invalidate() removes the token, which prevents
    // the new handle from being cached.
    private final ConcurrentHashMap<Path, Object> opening = new ConcurrentHashMap<>();
    private final List<FileCloser> closers = new CopyOnWriteArrayList<>();
    private final FileCloser defaultCloser = new FileCloser(Path.of(""), Runnable::run);
    private final RateLimitedLog warnOnce = RateLimitedLog.once(log);

    /// @param filesMax the number of files kept open without a lease; at least 1
    public HandleCache(Disk disk, int filesMax) {
        this.disk = disk;
        this.leases =
                Caffeine.newBuilder()
                        .maximumSize(filesMax)
                        .executor(Runnable::run)
                        .removalListener(HandleCache::onRemoval)
                        .build();
    }

    public Disk disk() {
        return disk;
    }

    /// Registers the `workers` that close files below `directory` when the caller must not block on
    /// that directory. Call this before leasing its files.
    public void closeWith(Path directory, TaskExecutor workers) {
        closers.removeIf(closer -> closer.directory().equals(directory));
        closers.add(new FileCloser(directory, workers));
        // Deepest first, because one directory may be mounted inside another.
        closers.sort(Comparator.comparing(FileCloser::directory).reversed());
    }

    /// Leases the file for reading and writing. Opens the file if necessary, and creates it if it
    /// is missing.
    ///
    /// @return a lease with one reference, which the caller must release
    public FileLease lease(Path path) throws IOException {
        return lease(path, Disk.Access.WRITE);
    }

    /// Like [#lease(Path)], but does not create a missing file. For readers that may race with a
    /// deletion.
    ///
    /// @throws java.nio.file.NoSuchFileException if the file is missing
    public FileLease leaseExisting(Path path) throws IOException {
        return lease(path, Disk.Access.UPDATE);
    }

    private FileLease lease(Path path, Disk.Access access) throws IOException {
        FileLease cached = leases.getIfPresent(path);
        if (cached != null && cached.tryRetain()) {
            return cached;
        }
        ResidentReads.checkMayBlock();
        FileCloser closer = closerOf(path);
        Object token = opening.computeIfAbsent(path, _ -> new Object());
        FileLease lease;
        try {
            lease = new FileLease(open(path, access), closer);
            cacheHandle(path, token, lease);
        } finally {
            opening.remove(path, token);
        }
        closeEvicted(closer);
        return lease;
    }

    private DiskFile open(Path path, Disk.Access access) throws IOException {
        for (boolean isRetry = false; ; isRetry = true) {
            try {
                return disk.open(path, access);
            } catch (IOException e) {
                if (DiskFailureKind.of(e) != DiskFailureKind.NO_DESCRIPTORS) {
                    throw e;
                }
                if (isRetry) {
                    throw new OutOfHandlesException(path, e);
                }
                evictColdest();
            }
        }
    }

    /// Caches a handle, unless the path was invalidated during the open or another thread cached a
    /// handle first. In those cases the handle is closed when the caller releases its lease.
    private void cacheHandle(Path path, Object token, FileLease lease) {
        opening.compute(
                path,
                (_, current) -> {
                    lease.retain();
                    boolean isKept =
                            token.equals(current)
                                    && leases.asMap().putIfAbsent(path, lease) == null;
                    if (!isKept) {
                        lease.file().invalidatePath();
                        lease.release();
                    }
                    return current;
                });
    }

    private FileCloser closerOf(Path path) {
        for (FileCloser closer : closers) {
            if (path.startsWith(closer.directory())) {
                return closer;
            }
        }
        return defaultCloser;
    }

    /// Closes evicted files. The caller itself closes the files of the directory in which it has
    /// just opened a file, so that a directory cannot open files faster than it closes them. Files
    /// of other directories are closed by their workers.
    private void closeEvicted(FileCloser own) {
        own.closeQueued();
        defaultCloser.closeQueued();
        closers.forEach(FileCloser::closeQueuedSoon);
    }

    private void evictColdest() {
        warnOnce.warn(
                "The process ran out of file descriptors, so cached files are being closed."
                        + " Raise the open files limit (ulimit -n, LimitNOFILE) or lower"
                        + " odradek.open.files.max (logged once)");
        int count = (int) (leases.estimatedSize() / EVICTION_DIVISOR) + 1;
        leases.policy()
                .eviction()
                .ifPresent(bound -> leases.invalidateAll(bound.coldest(count).keySet()));
    }

    /// Removes a renamed, deleted or replaced file from the cache. Its handle is closed when the
    /// last lease is released.
    public void invalidate(Path path) {
        opening.remove(path);
        leases.invalidate(path);
    }

    /// Returns the number of cached open files.
    public long size() {
        return leases.estimatedSize();
    }

    /// Removes all files from the cache.
    @Override
    public void close() {
        leases.invalidateAll();
        leases.cleanUp();
        defaultCloser.closeQueued();
        closers.forEach(FileCloser::closeQueued);
    }

    private static void onRemoval(
            @Nullable Path path, @Nullable FileLease lease, RemovalCause cause) {
        if (lease == null) {
            return;
        }
        lease.file().invalidatePath();
        if (cause.wasEvicted()) {
            // Only queue the close, because this runs under the cache's eviction lock, on the
            // thread of an arbitrary caller.
            lease.releaseWithoutClosing();
        } else {
            lease.release();
        }
    }
}
