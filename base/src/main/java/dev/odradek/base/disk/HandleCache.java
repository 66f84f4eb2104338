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

/// Open files, bounded in number whatever the number of partitions. Whoever needs a file leases it;
/// a file that falls out of the cache is closed when its last lease ends, so at most the capacity
/// plus the leases held at one moment are open.
///
/// Where the process runs out of descriptors all the same, files that nobody leases are closed and
/// the call is made once more.
///
/// No lock is held while a file is opened or closed, and a lease of an open file takes none. A
/// directory that stalls therefore blocks only callers that need one of its files.
public final class HandleCache implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HandleCache.class);
    // Of the files that it keeps, the cache gives up one in so many to go on.
    private static final int SHARE_GIVEN_UP = 4;

    private final Disk disk;
    private final Cache<Path, FileLease> leases;
    // A token for each file that is being opened. Its removal keeps the handle out of the cache.
    private final ConcurrentHashMap<Path, Object> opening = new ConcurrentHashMap<>();
    private final List<FileCloser> closers = new CopyOnWriteArrayList<>();
    private final FileCloser closerOfOthers = new FileCloser(Path.of(""), Runnable::run);
    private final RateLimitedLog warnOnce = RateLimitedLog.once(log);

    /// @param filesMax files kept open while nobody leases them; at least 1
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

    /// From now on `workers` close the files below `directory` where the caller must not wait for
    /// that directory. Call it before its files are leased.
    public void closeWith(Path directory, TaskExecutor workers) {
        closers.removeIf(closer -> closer.directory().equals(directory));
        closers.add(new FileCloser(directory, workers));
        // Deepest first, because one directory may be mounted inside another.
        closers.sort(Comparator.comparing(FileCloser::directory).reversed());
    }

    /// Leases the file for reading and writing, opened (and made when missing) if it is not open
    /// already.
    ///
    /// @return a lease with one reference that the caller releases
    public FileLease lease(Path path) throws IOException {
        return lease(path, Disk.Access.WRITE);
    }

    /// As [#lease(Path)], but a missing file is not made: for readers that may race with a
    /// deletion.
    ///
    /// @throws java.nio.file.NoSuchFileException when the file is missing
    public FileLease leaseExisting(Path path) throws IOException {
        return lease(path, Disk.Access.UPDATE);
    }

    private FileLease lease(Path path, Disk.Access access) throws IOException {
        FileLease cached = leases.getIfPresent(path);
        if (cached != null && cached.tryRetain()) {
            return cached;
        }
        ResidentReads.checkWaiting();
        FileCloser closer = closerOf(path);
        Object token = opening.computeIfAbsent(path, _ -> new Object());
        FileLease lease;
        try {
            lease = new FileLease(open(path, access), closer);
            keep(path, token, lease);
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
                if (DiskTrouble.of(e) != DiskTrouble.NO_DESCRIPTORS) {
                    throw e;
                }
                if (isRetry) {
                    throw new OutOfHandlesException(path, e);
                }
                giveUpSome();
            }
        }
    }

    /// Caches a handle, unless its file was forgotten while it was opened or another thread was
    /// faster. Then the handle is closed with the caller's lease.
    private void keep(Path path, Object token, FileLease lease) {
        opening.compute(
                path,
                (_, current) -> {
                    lease.retain();
                    boolean isKept =
                            token.equals(current)
                                    && leases.asMap().putIfAbsent(path, lease) == null;
                    if (!isKept) {
                        lease.file().losesName();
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
        return closerOfOthers;
    }

    /// The caller closes those of the directory that it waits for anyway, which keeps a directory
    /// from opening files faster than they are closed.
    private void closeEvicted(FileCloser own) {
        own.closeQueued();
        closerOfOthers.closeQueued();
        closers.forEach(FileCloser::closeQueuedSoon);
    }

    private void giveUpSome() {
        warnOnce.warn(
                "The process has run out of file descriptors and closes files that it would"
                        + " have kept open: raise the limit of open files (ulimit -n, LimitNOFILE),"
                        + " or lower odradek.open.files.max (logged once)");
        int count = (int) (leases.estimatedSize() / SHARE_GIVEN_UP) + 1;
        leases.policy()
                .eviction()
                .ifPresent(bound -> leases.invalidateAll(bound.coldest(count).keySet()));
    }

    /// Forgets the file: its handle is closed when the last lease ends. For files that were
    /// renamed, deleted or replaced.
    public void forget(Path path) {
        opening.remove(path);
        leases.invalidate(path);
    }

    /// Open files that the cache knows of.
    public long size() {
        return leases.estimatedSize();
    }

    /// Forgets all files.
    @Override
    public void close() {
        leases.invalidateAll();
        leases.cleanUp();
        closerOfOthers.closeQueued();
        closers.forEach(FileCloser::closeQueued);
    }

    private static void onRemoval(
            @Nullable Path path, @Nullable FileLease lease, RemovalCause cause) {
        if (lease == null) {
            return;
        }
        lease.file().losesName();
        if (cause.wasEvicted()) {
            // Under the cache's eviction lock, on the thread of any caller.
            lease.releaseWithoutClosing();
        } else {
            lease.release();
        }
    }
}
