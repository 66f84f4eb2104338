package dev.odradek.compat.scale;

import static java.util.stream.Collectors.joining;

import dev.odradek.compat.harness.Vitals;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// The CPU time of a node's threads, without the JVM's compilers and collectors.
record ThreadTimes(Map<ThreadId, Double> ms) {
    private static final Pattern THREAD =
            Pattern.compile(
                    "(?m)^\"(?!C\\d Compiler|Attach Listener)(.+)\" #(\\d+) .* cpu=([\\d.]+)ms");
    private static final int THREADS_SHOWN = 5;

    record ThreadId(String name, String number) {}

    static ThreadTimes of(Vitals process) {
        var ms = new HashMap<ThreadId, Double>();
        THREAD.matcher(process.jcmd("Thread.print"))
                .results()
                .forEach(line ->
                        ms.put(
                                new ThreadId(line.group(1), line.group(2)),
                                Double.valueOf(line.group(3))));
        return new ThreadTimes(ms);
    }

    ThreadTimes since(ThreadTimes before) {
        var used = new HashMap<>(ms);
        used.replaceAll((thread, now) -> now - before.ms.getOrDefault(thread, 0.0));
        return new ThreadTimes(used);
    }

    /// The number of processors that are in use when the busiest thread saturates one.
    double parallelism() {
        return totalMs() / Collections.max(byName().values());
    }

    private double totalMs() {
        return ms.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    /// The thread that takes over a blocked event loop has the name of its predecessor.
    private Map<String, Double> byName() {
        var byName = new HashMap<String, Double>();
        ms.forEach((thread, used) -> byName.merge(thread.name(), used, Double::sum));
        return byName;
    }

    @Override
    public String toString() {
        String busiest =
                byName().entrySet().stream()
                        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                        .limit(THREADS_SHOWN)
                        .map(each -> "%s %.0f".formatted(each.getKey(), each.getValue()))
                        .collect(joining(", "));
        return "at most %.1f processors; %.0f ms, of which %s"
                .formatted(parallelism(), totalMs(), busiest);
    }
}
