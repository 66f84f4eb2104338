package dev.odradek.broker.simulation;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Counts how often runs have reached certain paths, so that a test can tell a correct run from one
/// in which nothing happened.
abstract class EventCounts<E extends Enum<E>> {
    private final Map<E, Long> counts = new TreeMap<>();

    void count(E event) {
        count(event, 1);
    }

    void count(E event, long times) {
        if (times > 0) {
            counts.merge(event, times, Long::sum);
        }
    }

    /// May be called by the threads of several runs.
    synchronized void add(EventCounts<E> other) {
        other.counts.forEach(this::count);
    }

    /// Returns the events that have occurred.
    Set<E> reached() {
        return counts.keySet();
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
