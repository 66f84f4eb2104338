package dev.odradek.balance;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The timers that one plan passes to the next. They are never stored, so a new controller starts
/// with [#EMPTY].
///
/// @param unevenSinceMs the time since which each goal has been outside its tolerance
/// @param movedMs the time at which each partition was last moved, within the past hour
public record PlannerMemory(Map<Goal, Long> unevenSinceMs, Map<PartitionId, Long> movedMs) {
    public static final PlannerMemory EMPTY = new PlannerMemory(Map.of(), Map.of());

    /// Returns this memory with the `moves` that the controller started at `nowMs`.
    public PlannerMemory started(List<Move> moves, long nowMs) {
        if (moves.isEmpty()) {
            return this;
        }
        var moved = new TreeMap<>(movedMs);
        moves.forEach(move -> moved.put(move.partition(), nowMs));
        return new PlannerMemory(unevenSinceMs, Collections.unmodifiableMap(moved));
    }
}
