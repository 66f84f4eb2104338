package dev.odradek.compat.disk;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Commands that mount and unmount.
final class Mounts {
    private Mounts() {}

    /// Skips the test unless it runs as root.
    static void requireRoot() {
        if (!isRoot()) {
            Requirement.notAllowed("mounting a file system needs root");
        }
    }

    /// Runs a command that some machines do not allow.
    ///
    /// @param cleanUp runs before the test is skipped
    static void orSkip(Runnable cleanUp, String... command) {
        if (!Requirement.isOnPath(command[0])) {
            cleanUp.run();
            Requirement.missing(command[0], "apt-get install util-linux mount e2fsprogs xfsprogs");
        }
        Child.Ended ended = run(command);
        if (ended.status() != 0) {
            cleanUp.run();
            Requirement.notAllowed(String.join(" ", command) + ": " + ended.lines());
        }
    }

    static void runOrFail(String... command) {
        Child.Ended ended = run(command);
        if (ended.status() != 0) {
            throw new AssertionError(String.join(" ", command) + ": " + ended.lines());
        }
    }

    /// Unmounts everything that is mounted at `mountPoint`.
    static void unmount(Path mountPoint) {
        while (isMounted(mountPoint)) {
            if (run("umount", mountPoint.toString()).status() != 0) {
                // A file is still open. The loop device is released when the last one is closed.
                runOrFail("umount", "-l", mountPoint.toString());
            }
        }
    }

    private static boolean isMounted(Path mountPoint) {
        try (var mounts = Files.lines(Path.of("/proc/self/mounts"))) {
            return mounts.anyMatch(mount -> mount.contains(" " + mountPoint + " "));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Child.Ended run(String... command) {
        return Child.run(Home.work(), Map.of(), List.of(command));
    }

    private static boolean isRoot() {
        try {
            return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }
}
