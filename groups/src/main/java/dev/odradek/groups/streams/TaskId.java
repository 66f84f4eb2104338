package dev.odradek.groups.streams;

import java.util.Comparator;

/// Identifies a task: one partition of the input topics of a subtopology.
record TaskId(String subtopologyId, int partition) implements Comparable<TaskId> {
    private static final Comparator<TaskId> ORDER =
            Comparator.comparing(TaskId::subtopologyId).thenComparingInt(TaskId::partition);

    @Override
    public int compareTo(TaskId other) {
        return ORDER.compare(this, other);
    }
}
