package dev.odradek.controller.balance;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Obstacle;
import dev.odradek.balance.StuckMoves;
import dev.odradek.balance.StuckMoves.Cause;
import dev.odradek.balance.StuckMoves.Stall;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/// Explains [StuckMoves] to the operator. Moves that are stuck on one broker for the same cause
/// form one obstacle.
final class StallObstacles {
    private static final String FETCH_REMEDY =
            "Check its log for fetch errors, and its inter-broker credentials, network, disks and replication throttles.";

    private record Key(int brokerId, Cause cause) {}

    private StallObstacles() {}

    static List<Obstacle> of(StuckMoves stuck, List<BalancerStatus.Running> running) {
        var groups = new LinkedHashMap<Key, List<BalancerStatus.Running>>();
        for (var move : running) {
            if (move.stall() instanceof Stall stall) {
                groups.computeIfAbsent(
                                new Key(stall.brokerId(), stall.cause()), _ -> new ArrayList<>())
                        .add(move);
            }
        }
        var obstacles = new ArrayList<Obstacle>();
        groups.forEach((key, moves) -> obstacles.add(explain(key, moves)));
        for (int id : stuck.suspects()) {
            if (!groups.containsKey(new Key(id, Cause.NOT_FETCHING))) {
                obstacles.add(
                        new Obstacle(
                                Goal.REBUILD,
                                id,
                                0,
                                true,
                                "Recent moves to broker %s were stuck, so other targets are preferred. %s"
                                        .formatted(id, FETCH_REMEDY)));
            }
        }
        return obstacles;
    }

    private static Obstacle explain(Key key, List<BalancerStatus.Running> moves) {
        var example = moves.getFirst();
        String name = example.topic() + "-" + example.partition().partition();
        String subject =
                moves.size() == 1
                        ? "The move of " + name + " is"
                        : moves.size() + " moves, such as that of " + name + ", are";
        String broker = "broker " + key.brokerId();
        String reason =
                switch (key.cause()) {
                    case NO_LEADER ->
                            broker
                                    + " has no leader to copy from. Start a broker that has an in-sync replica.";
                    case TARGET_FENCED ->
                            broker + " is down. Start it, or add it to odradek.balancer.drain.";
                    case NOT_FETCHING ->
                            broker + " copies nothing from the leader. " + FETCH_REMEDY;
                    case DIRECTORY_MOVE ->
                            "the copy between the log directories of "
                                    + broker
                                    + " does not catch up. Check its disks and replica.alter.log.dirs.io.max.bytes.per.second.";
                };
        return new Obstacle(
                Objects.requireNonNullElse(example.goal(), Goal.REPLICAS),
                key.brokerId(),
                moves.size(),
                key.cause() != Cause.TARGET_FENCED,
                subject + " stuck: " + reason);
    }
}
