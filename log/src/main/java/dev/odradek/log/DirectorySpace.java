package dev.odradek.log;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.TimedWorker;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures the total and usable space of a directory's file system. `statfs` can block on a
/// stalled disk, so the caller gets the previous result if the new measurement does not finish in
/// time.
///
/// Thread-safe.
public final class DirectorySpace {
    private static final Logger log = LoggerFactory.getLogger(DirectorySpace.class);
    private static final RateLimitedLog failures = RateLimitedLog.forFailures(log);

    private final Disk disk;
    private final Path path;
    private final TimedWorker worker;
    private volatile DiskVolume last = DiskVolume.UNKNOWN;

    public DirectorySpace(Clock clock, Disk disk, Tasks tasks, Path path) {
        this.disk = disk;
        this.path = path;
        // A frozen file system still reports its size, so the measurement also runs during a stall.
        this.worker = new TimedWorker(clock, tasks.pool("log-space", 1), () -> false);
    }

    public DiskSpace get() {
        if (!worker.isBlocked()) {
            worker.run(() -> measure(false));
        }
        DiskVolume volume = last;
        return new DiskSpace(volume.totalBytes(), volume.usableBytes());
    }

    /// Like [#get()], but takes two more system calls.
    public DiskVolume volume() {
        if (!worker.isBlocked()) {
            worker.run(() -> measure(true));
        }
        return last;
    }

    private void measure(boolean includesVolume) {
        try {
            long totalBytes = disk.totalBytes(path);
            long usableBytes = disk.usableBytes(path);
            last =
                    includesVolume
                            ? new DiskVolume(
                                    totalBytes,
                                    usableBytes,
                                    Math.max(0, disk.freeBytes(path) - usableBytes),
                                    disk.device(path))
                            : new DiskVolume(
                                    totalBytes, usableBytes, last.reservedBytes(), last.device());
        } catch (IOException e) {
            last = DiskVolume.UNKNOWN;
            failures.warn(() ->
                    "Failed to read the size of the file system of "
                            + path
                            + ", reporting it as unknown: "
                            + e);
        }
    }

    public void close() {
        worker.close();
    }
}
