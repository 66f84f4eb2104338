package dev.odradek.groups.streams;

import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A topology resolved against the existing topics.
///
/// @param subtopologies the tasks of each subtopology, sorted by ID; empty if the topics are not
///   compatible with the topology
/// @param partitionCounts the actual or required partition counts of the internal topics
/// @param missing the internal topics that must be created first, by name
/// @param problem the reason that tasks cannot be assigned yet, or null if they can
record ConfiguredTopology(
        SortedMap<String, SubtopologyTasks> subtopologies,
        Map<String, Integer> partitionCounts,
        Map<String, CreatableTopic> missing,
        @Nullable Problem problem) {
    /// @param status null if the topology is invalid and the application must change it
    record Problem(@Nullable StatusCode status, String detail) {}

    static ConfiguredTopology failed(Problem problem) {
        return new ConfiguredTopology(new TreeMap<>(), Map.of(), Map.of(), problem);
    }

    boolean isReady() {
        return problem == null;
    }
}
