package dev.odradek.sim.mutation;

import static java.util.stream.Collectors.joining;

import dev.odradek.sim.mutation.Detection.Detector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Counts the results of a [MutationRun], and lists the mutants that nothing has detected.
public final class MutationReport {
    private record Row(int number, Mutant mutant, Detection detection) {}

    private final MutationScope scope;
    private final List<Row> rows = new ArrayList<>();

    MutationReport(MutationScope scope) {
        this.scope = scope;
    }

    static String line(int number, Mutant mutant, Detection detection) {
        return String.format(Locale.ROOT, "%3d %s: %s", number, mutant, detection);
    }

    void add(int number, Mutant mutant, Detection detection) {
        rows.add(new Row(number, mutant, detection));
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(columns("", Stream.of(Detector.values()).map(detector -> detector.label)));
        for (MutationScope.Part part : scope.parts()) {
            lines.add(
                    counts(
                            part.name(),
                            rows.stream()
                                    .filter(row -> scope.partOf(row.mutant()).equals(part))
                                    .toList()));
        }
        lines.add(counts("all", rows));
        List<Row> missed = rows.stream().filter(row -> !row.detection().isDetected()).toList();
        lines.add(
                String.format(
                        Locale.ROOT,
                        "Detected %d of %d mutants. A timeout counts as detected: it is an endless"
                                + " loop, a blocked check, or a lack of memory.",
                        rows.size() - missed.size(),
                        rows.size()));
        missed.forEach(row -> lines.add(line(row.number(), row.mutant(), row.detection())));
        return lines;
    }

    private static String counts(String name, List<Row> counted) {
        List<Detector> detectors = counted.stream().map(it -> it.detection().detector()).toList();
        return columns(
                name, Stream.of(Detector.values()).map(it -> Collections.frequency(detectors, it)));
    }

    private static String columns(String name, Stream<?> values) {
        return "%-14s".formatted(name) + values.map(it -> "%13s".formatted(it)).collect(joining());
    }
}
