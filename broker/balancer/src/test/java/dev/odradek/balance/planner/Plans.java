package dev.odradek.balance.planner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Move;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.Plan;
import java.util.List;
import java.util.stream.Stream;

/// Extracts the parts of a plan that tests compare.
final class Plans {
    private Plans() {}

    static List<Move> all(Plan plan) {
        return Stream.concat(plan.ready().stream(), plan.later().stream()).toList();
    }

    static List<Integer> target(Move move) {
        return ((Move.Replicas) move.change()).to();
    }

    /// Returns the brokers that get a new replica.
    static List<Integer> added(Move move) {
        return move.change() instanceof Move.Replicas change
                ? change.to().stream().filter(id -> !change.from().contains(id)).toList()
                : List.of();
    }

    /// Returns the only obstacle of `goal`.
    static Obstacle obstacle(Plan plan, Goal goal) {
        var obstacles = plan.obstacles().stream().filter(each -> each.goal() == goal).toList();
        assertThat(obstacles).hasSize(1);
        return obstacles.getFirst();
    }
}
