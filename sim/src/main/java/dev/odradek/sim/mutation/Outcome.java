package dev.odradek.sim.mutation;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import java.util.Set;
import java.util.stream.Stream;

/// The result of running a [Check] once.
///
/// @param cpuMs the processor time of the whole JVM
/// @param hits the numbers of the probes that were hit
/// @param reason one line that says why the check did not pass, or empty
record Outcome(Status status, long cpuMs, long wallMs, Set<Integer> hits, String reason) {
    private static final int REASON_LENGTH_MAX = 200;

    enum Status {
        PASSED,
        FAILED,
        /// The check exceeded a limit, or its JVM exited.
        UNFINISHED
    }

    static Outcome passed(Set<Integer> hits) {
        return new Outcome(Status.PASSED, 0, 0, hits, "");
    }

    static Outcome failed(Throwable failure) {
        String line = failure.toString().replaceAll("[\\s\\p{Cntrl}]+", " ");
        String reason = line.substring(0, Math.min(line.length(), REASON_LENGTH_MAX));
        return new Outcome(Status.FAILED, 0, 0, Set.of(), reason);
    }

    static Outcome unfinished(String reason) {
        return new Outcome(Status.UNFINISHED, 0, 0, Set.of(), reason);
    }

    Outcome withTimes(long tookCpuMs, long tookWallMs) {
        return new Outcome(status, tookCpuMs, tookWallMs, hits, reason);
    }

    boolean hasPassed() {
        return status == Status.PASSED;
    }

    /// Returns one line, for [#decode].
    String encode() {
        String numbers = hits.stream().sorted().map(String::valueOf).collect(joining(","));
        return status + "\t" + cpuMs + "\t" + wallMs + "\t" + numbers + "\t" + reason;
    }

    static Outcome decode(String text) {
        String[] fields = text.split("\t", 5);
        return new Outcome(
                Status.valueOf(fields[0]),
                Long.parseLong(fields[1]),
                Long.parseLong(fields[2]),
                Stream.of(fields[3].split(",", -1))
                        .filter(number -> !number.isEmpty())
                        .map(Integer::valueOf)
                        .collect(toSet()),
                fields[4]);
    }
}
