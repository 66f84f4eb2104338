package dev.odradek.balance;

import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ClusterImage;
import java.util.List;
import java.util.SortedMap;

/// Everything that a plan depends on.
///
/// @param loads the figures by broker ID; goals that need missing figures go by replica counts, or
///   wait
/// @param memory [Plan#memory()] of the previous plan, or [PlannerMemory#EMPTY]
/// @param nowMs the controller's monotonic time
public record PlanInput(
        ClusterImage image,
        SortedMap<Integer, BrokerLoad> loads,
        BrokerConditions conditions,
        List<RunningDirectoryMove> directoryMoves,
        StuckMoves stuck,
        BalancerSettings settings,
        PlannerMemory memory,
        long nowMs) {

    public PlanInput with(PlannerMemory newMemory, StuckMoves newStuck) {
        return new PlanInput(
                image, loads, conditions, directoryMoves, newStuck, settings, newMemory, nowMs);
    }
}
