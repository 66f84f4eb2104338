package dev.odradek.compat.scale;

import dev.odradek.compat.harness.Vitals;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import jdk.jfr.consumer.RecordedClass;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/// Records with JFR each time that an event loop of a process waits for a monitor or a lock.
public final class LockWaits {
    private static final String MONITOR = "jdk.JavaMonitorEnter";
    private static final String PARK = "jdk.ThreadPark";
    private static final Pattern LOOP = Pattern.compile("network-.*");

    /// Work that a JVM does once: loading classes and linking call sites.
    private static final Pattern WARM_UP =
            Pattern.compile("ClassLoader\\.|MethodHandleNatives\\.|LambdaFormEditor\\.|<clinit>");

    private static final int FRAMES_SHOWN = 12;

    private final Vitals process;
    private final Path file;

    /// A contended monitor or lock.
    ///
    /// @param loops the names of the event loops that waited for it
    /// @param stack the stack trace of one of the waits
    public record Contention(
            String type, Set<String> loops, int waits, Duration total, String stack) {
        Contention plus(Contention other) {
            var both = new TreeSet<>(loops);
            both.addAll(other.loops);
            return new Contention(type, both, waits + other.waits, total.plus(other.total), stack);
        }

        @Override
        public String toString() {
            return "%s: %d waits of %d loops, %d ms, at %s"
                    .formatted(type, waits, loops.size(), total.toMillis(), stack);
        }
    }

    private LockWaits(Vitals process, Path file) {
        this.process = process;
        this.file = file;
    }

    /// Starts a recording of all waits, however short.
    public static LockWaits record(Vitals process, Path file) {
        var command = new StringBuilder("JFR.start name=locks settings=none");
        for (String event : List.of(MONITOR, PARK)) {
            for (String setting : List.of("enabled=true", "threshold=0ms", "stackTrace=true")) {
                command.append(" +").append(event).append('#').append(setting);
            }
        }
        if (!process.jcmd(command.toString()).contains("Started recording")) {
            throw new AssertionError("JFR did not start: " + command);
        }
        return new LockWaits(process, file);
    }

    /// Stops the recording.
    ///
    /// @return the contended monitors and locks, those with the most loops first
    public List<Contention> stop() throws IOException {
        process.jcmd("JFR.stop name=locks filename=" + file.toAbsolutePath());
        Map<String, Contention> byObject = new HashMap<>();
        for (RecordedEvent event : RecordingFile.readAllEvents(file)) {
            String type = lockType(event);
            if (type.isEmpty() || event.getThread() == null || event.getStackTrace() == null) {
                continue;
            }
            String thread = event.getThread().getJavaName();
            List<String> frames = frames(event);
            if (LOOP.matcher(thread).matches()
                    && frames.stream().noneMatch(frame -> WARM_UP.matcher(frame).find())) {
                String stack =
                        frames.stream().limit(FRAMES_SHOWN).collect(Collectors.joining(" < "));
                byObject.merge(
                        type + "@" + event.getLong("address"),
                        new Contention(type, Set.of(thread), 1, event.getDuration(), stack),
                        Contention::plus);
            }
        }
        return byObject.values().stream()
                .sorted(Comparator.comparingInt(each -> -each.loops().size()))
                .toList();
    }

    /// The class of the monitor or lock; empty if the thread waited for something else.
    private static String lockType(RecordedEvent event) {
        String name = event.getEventType().getName();
        if (name.equals(MONITOR)) {
            return event.getClass("monitorClass").getName();
        }
        RecordedClass blocker = name.equals(PARK) ? event.getClass("parkedClass") : null;
        return blocker != null && blocker.getName().matches(".*Lock(\\$\\w*Sync)?")
                ? blocker.getName()
                : "";
    }

    private static List<String> frames(RecordedEvent event) {
        return event.getStackTrace().getFrames().stream()
                .map(frame -> {
                    String type = frame.getMethod().getType().getName();
                    return type.substring(type.lastIndexOf('.') + 1)
                            + "."
                            + frame.getMethod().getName();
                })
                .toList();
    }
}
