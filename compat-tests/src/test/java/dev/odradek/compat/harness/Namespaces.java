package dev.odradek.compat.harness;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Command prefixes that run a program in its own Linux namespaces. Each method tries to create the
/// namespace in the given directory, and skips the test if that fails.
public final class Namespaces {
    private Namespaces() {}

    /// A PID namespace that is destroyed when the program exits, and in which `ps` works.
    public static List<String> processes(Path directory) {
        Requirement.program("ps", "procps");
        return unshare(directory, "--pid", "--fork", "--kill-child", "--mount-proc");
    }

    /// A mount namespace in which the program may mount.
    public static List<String> mounts(Path directory) {
        Requirement.program("mount", "mount");
        return unshare(directory, "--mount");
    }

    /// A user namespace in which root appears as another user, but keeps its files. Other users
    /// need no prefix.
    public static List<String> withoutRoot(Path directory) {
        return isRoot() ? unshare(directory, "--map-user=65534", "--map-group=65534") : List.of();
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    private static List<String> unshare(Path directory, String... options) {
        Requirement.program("unshare", "util-linux");
        var command = new ArrayList<>(List.of("unshare"));
        if (!isRoot()) {
            command.addAll(List.of("--user", "--map-root-user"));
        }
        command.addAll(List.of(options));
        var trial = new ArrayList<>(command);
        trial.add("true");
        Child.Ended ended = Child.run(directory, Map.of(), trial);
        if (ended.status() != 0) {
            Requirement.skip(ended.err().strip() + "; run as root, or allow user namespaces");
        }
        return List.copyOf(command);
    }
}
