package dev.odradek.base.disk;

import dev.odradek.base.task.LoopGuard;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Calls `syncfs(2)`, which the JDK does not expose, on a long-lived descriptor.
///
/// | since | what `syncfs` reports |
/// | --- | --- |
/// | Linux 5.8 | a failed write-back of any file, to each descriptor that was open before |
/// | Linux 5.17 | also the file system's own failed writes, such as to its journal |
///
/// A file system that has shut itself down is read-only, and `syncfs` succeeds on it because there
/// is nothing to write. `fsync` is therefore called on the same descriptor too.
///
/// Overlayfs does not propagate the errors of the underlying file system. The behavior of unlisted
/// file systems is unknown.
final class LinuxSync implements FileSystemFlush {
    private static final Logger log = LoggerFactory.getLogger(LinuxSync.class);
    private static final int O_RDONLY = 0;
    private static final int NOT_OPEN = -1;
    // tmpfs has no device that could fail a write.
    private static final Set<String> REPORTING_FILE_SYSTEMS =
            Set.of("ext2", "ext3", "ext4", "xfs", "btrfs", "tmpfs");
    private static final Pattern RELEASE = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})");
    private static final int REPORTING_MAJOR = 5;
    private static final int REPORTING_MINOR = 17;

    private static final class Calls {
        static final @Nullable MethodHandle SYNCFS = find("syncfs");
        static final @Nullable MethodHandle FSYNC = find("fsync");

        private static @Nullable MethodHandle find(String name) {
            return LinuxCalls.find(
                    name,
                    FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT),
                    LinuxCalls.CAPTURE_ERRNO);
        }
    }

    private final Path directory;
    private int descriptor = NOT_OPEN;
    private boolean closed;
    // Whether `syncfs` reports every write error here. Null until the first flush has determined
    // it.
    private @Nullable Boolean reportsAllErrors;

    private LinuxSync(Path directory) {
        this.directory = directory;
    }

    static FileSystemFlush of(Path directory) {
        return LinuxCalls.isLinux() ? new LinuxSync(directory) : NONE;
    }

    @Override
    public synchronized void watch() {
        if (descriptor != NOT_OPEN || closed) {
            return;
        }
        int opened = LinuxCalls.open(directory, O_RDONLY);
        if (opened >= 0) {
            descriptor = opened;
        } else {
            log.debug("Failed to open {}, errno {}", directory, -opened);
        }
    }

    @Override
    public synchronized boolean flush() {
        LoopGuard.checkForce(directory);
        MethodHandle syncfs = Calls.SYNCFS;
        MethodHandle fsync = Calls.FSYNC;
        boolean watched = descriptor != NOT_OPEN;
        watch();
        if (syncfs == null || fsync == null || descriptor == NOT_OPEN) {
            return false;
        }
        if (reportsAllErrors == null) {
            reportsAllErrors =
                    reportsAllErrors(System.getProperty("os.version", ""), type(directory));
        }
        int error = call("syncfs", syncfs);
        if (error == 0 && reportsAllErrors) {
            error = call("fsync", fsync);
        }
        if (error != 0) {
            if (reportsAllErrors) {
                log.warn(
                        "A write to the file system of {} failed (errno {}). Until the next"
                                + " restart, files are flushed individually to detect whether any"
                                + " of this node's files are affected",
                        directory,
                        error);
            }
            // The error is reported only once and does not identify the file, so later calls to
            // `syncfs` cannot be trusted.
            reportsAllErrors = false;
        }
        return watched && reportsAllErrors;
    }

    /// @return the error number, or 0 on success
    private int call(String name, MethodHandle call) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(LinuxCalls.STATE);
            int status = (int) call.invokeExact(state, descriptor);
            return status == 0 ? 0 : LinuxCalls.errno(state);
        } catch (Throwable e) {
            throw LinuxCalls.callFailed(name, e);
        }
    }

    /// @param kernel the kernel release, such as `6.1.0-28-amd64`
    /// @param fileSystem the file system type, as in `/proc/mounts`
    static boolean reportsAllErrors(String kernel, String fileSystem) {
        Matcher release = RELEASE.matcher(kernel);
        if (!REPORTING_FILE_SYSTEMS.contains(fileSystem) || !release.lookingAt()) {
            return false;
        }
        int major = Integer.parseInt(release.group(1));
        int minor = Integer.parseInt(release.group(2));
        return major > REPORTING_MAJOR || (major == REPORTING_MAJOR && minor >= REPORTING_MINOR);
    }

    private static String type(Path directory) {
        try {
            return Files.getFileStore(directory).type();
        } catch (IOException e) {
            log.debug(
                    "Failed to determine the file system type of {}: {}", directory, e.toString());
            return "unknown";
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (descriptor != NOT_OPEN) {
            LinuxCalls.close(descriptor);
            descriptor = NOT_OPEN;
        }
    }
}
