package dev.odradek.broker.simulation.cluster;

import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Counts how often runs have reached certain paths, so that a test can tell a correct run from one
/// in which nothing happened.
public final class EventCounts {
    private final Map<Enum<?>, Long> counts = new TreeMap<>(Comparator.comparing(Enum::name));

    public void count(Enum<?> event) {
        count(event, 1);
    }

    public void count(Enum<?> event, long times) {
        if (times > 0) {
            counts.merge(event, times, Long::sum);
        }
    }

    /// May be called by the threads of several runs.
    public synchronized void add(EventCounts other) {
        other.counts.forEach(this::count);
    }

    /// Returns the events that have occurred.
    public Set<Enum<?>> reached() {
        return counts.keySet();
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
