package dev.odradek.balance;

import java.util.List;

/// The result of planning.
///
/// @param ready the moves to start now; together with the reassignments in progress they respect
///   every limit, in whichever order they complete
/// @param later the moves that would follow them; a partition appears at most once in both lists
/// @param obstacles the reasons why the goals are still not reached after all these moves
/// @param memory the input of the next plan
public record Plan(
        List<Move> ready, List<Move> later, List<Obstacle> obstacles, PlannerMemory memory) {
    public static final Plan EMPTY = new Plan(List.of(), List.of(), List.of(), PlannerMemory.EMPTY);

    public Plan {
        ready = List.copyOf(ready);
        later = List.copyOf(later);
        obstacles = List.copyOf(obstacles);
    }
}
