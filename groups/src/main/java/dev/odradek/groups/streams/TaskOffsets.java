package dev.odradek.groups.streams;

import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TaskOffset;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The progress that a member reports for the tasks whose state it has on disk. Each value is a sum
/// over the changelog partitions of a task. The offsets are not persisted.
///
/// @param offsets how far the member has restored each task, sorted by task
/// @param endOffsets where the changelogs of each task end, sorted by task
public record TaskOffsets(Map<TaskId, Long> offsets, Map<TaskId, Long> endOffsets) {
    static final TaskOffsets NONE = new TaskOffsets(Map.of(), Map.of());

    /// The most entries that a heartbeat may have in each of the two lists. This bounds the memory
    /// per member.
    static final int MAX_ENTRIES = 100_000;

    /// @return the error for the first task that is listed twice, or null if there is none
    static @Nullable String validationError(@Nullable List<TaskOffset> reported) {
        var seen = new HashSet<TaskId>();
        for (TaskOffset each : reported == null ? List.<TaskOffset>of() : reported) {
            if (!seen.add(new TaskId(each.subtopologyId(), each.partition()))) {
                return "Task offsets contain a duplicate entry for subtopology "
                        + each.subtopologyId()
                        + " and partition "
                        + each.partition()
                        + ".";
            }
        }
        return seen.size() > MAX_ENTRIES
                ? "Task offsets must not have more than " + MAX_ENTRIES + " entries."
                : null;
    }

    /// Replaces each list that the heartbeat contains. Offsets of subtopologies that are not in the
    /// topology are dropped; they come from the state directory of an earlier topology.
    TaskOffsets with(StreamsGroupHeartbeatRequest request, Topology topology) {
        return new TaskOffsets(
                updated(offsets, request.taskOffsets(), topology),
                updated(endOffsets, request.taskEndOffsets(), topology));
    }

    private static Map<TaskId, Long> updated(
            Map<TaskId, Long> before, @Nullable List<TaskOffset> reported, Topology topology) {
        if (reported == null) {
            return before;
        }
        var byTask = new TreeMap<TaskId, Long>();
        for (TaskOffset each : reported) {
            var subtopology = topology.subtopologies().get(each.subtopologyId());
            if (subtopology != null) {
                byTask.put(
                        new TaskId(subtopology.subtopologyId(), each.partition()), each.offset());
            }
        }
        return Collections.unmodifiableMap(byTask);
    }
}
