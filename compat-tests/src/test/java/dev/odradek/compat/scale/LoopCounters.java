package dev.odradek.compat.scale;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The kernel's counters for the event loops that serve a node's clients and followers. Reading the
/// counts does not slow the node down, as tracing would. Source: proc(5).
///
/// @param reads calls of `read`, `pread`, `preadv2` and `sendfile`
/// @param writes calls of `write`, `pwrite`, `writev` and `sendfile`; a `write` wakes another loop
/// @param sleeps the times that a loop had to wait, for a socket or for another thread
record LoopCounters(long reads, long writes, long sleeps) {
    static final LoopCounters ZERO = new LoopCounters(0, 0, 0);

    // The kernel keeps 15 characters of a name.
    private static final Pattern LOOP = Pattern.compile("network-(\\d+|replica)\n");

    static LoopCounters of(long pid) {
        try (var tasks = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return tasks.map(LoopCounters::ofThread).reduce(ZERO, LoopCounters::plus);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static LoopCounters ofThread(Path task) {
        try {
            if (!LOOP.matcher(Files.readString(task.resolve("comm"))).matches()) {
                return ZERO;
            }
            String text =
                    Files.readString(task.resolve("io")) + Files.readString(task.resolve("status"));
            return new LoopCounters(
                    field(text, "syscr"),
                    field(text, "syscw"),
                    field(text, "voluntary_ctxt_switches"));
        } catch (IOException e) {
            if (Files.exists(task)) {
                throw new UncheckedIOException(e);
            }
            return ZERO;
        }
    }

    private static long field(String text, String name) {
        Matcher found = Pattern.compile("(?m)^" + name + ":\\s+(\\d+)").matcher(text);
        if (!found.find()) {
            throw new AssertionError("No " + name + " in\n" + text);
        }
        return Long.parseLong(found.group(1));
    }

    LoopCounters plus(LoopCounters other) {
        return new LoopCounters(reads + other.reads, writes + other.writes, sleeps + other.sleeps);
    }
}
