package dev.odradek.balance;

import java.util.Map;

/// The timers that one plan passes to the next. They are never stored, so a new controller starts
/// with [#EMPTY], which can only delay a move.
///
/// @param unevenSinceMs the time since which each goal has been outside its tolerance
/// @param movedMs the time at which each partition was last moved, within the past hour
public record PlannerMemory(Map<Goal, Long> unevenSinceMs, Map<PartitionId, Long> movedMs) {
    public static final PlannerMemory EMPTY = new PlannerMemory(Map.of(), Map.of());
}
