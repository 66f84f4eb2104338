package dev.odradek.groups.streams;

import java.util.Comparator;

/// Identifies a task: one partition of the input topics of a subtopology.
public record TaskId(String subtopologyId, int partition) implements Comparable<TaskId> {
    private static final Comparator<TaskId> ORDER =
            Comparator.comparing(TaskId::subtopologyId).thenComparingInt(TaskId::partition);

    @Override
    public int compareTo(TaskId other) {
        return ORDER.compare(this, other);
    }

    /// Returns the form in which Kafka Streams logs a task, such as `1_0`.
    @Override
    public String toString() {
        return subtopologyId + "_" + partition;
    }
}
