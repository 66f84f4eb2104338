package dev.odradek.broker.simulation.sweep;

import dev.odradek.base.check.Moment;
import dev.odradek.broker.simulation.ClusterRun;
import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.fault.MomentCounts;
import dev.odradek.broker.simulation.fault.Moments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/// Collects the events, moments, traits and faults that a sweep has covered. Thread-safe.
final class SweepReport {
    private final EventCounts events = new EventCounts();
    private final MomentCounts moments = new MomentCounts();
    private final PairCoverage pairs = new PairCoverage();

    synchronized void add(ClusterRun run) {
        events.add(run.events());
        moments.add(run.moments());
        pairs.add(run.scenario().traits(), run.faults());
    }

    /// Returns the moments with the fewest faults last, where a reader of a long output looks.
    synchronized List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("Reached: " + events);
        lines.add("Never drawn: " + pairs.absent());
        pairs.missing().forEach(line -> lines.add("Never together: " + line));
        Moments.ALL.stream()
                .sorted(Comparator.comparingLong(moments::strikes).reversed())
                .forEach(moment ->
                        lines.add(
                                String.format(
                                        Locale.ROOT,
                                        "Moment %s: %d hits, %d faults",
                                        moment.name(),
                                        moments.hits(moment),
                                        moments.strikes(moment))));
        return lines;
    }

    /// Returns the names of the moments that were followed by fewer faults than `minimum`.
    synchronized List<String> struckLessThan(int minimum) {
        return Moments.ALL.stream()
                .filter(moment -> moments.strikes(moment) < minimum)
                .map(Moment::name)
                .toList();
    }
}
