package dev.odradek.controller.balance;

import static dev.odradek.controller.balance.BalancerLog.LOG;

import dev.odradek.balance.Move;
import dev.odradek.balance.RunningDirectoryMove;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.PartitionId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Logs and counts the moves that this controller starts, and follows them to their end. It serves
/// only the operator: decisions rely on the metadata image, which a new controller has too.
@OwnedBy("the controller's queue")
final class MoveLedger {
    record Entry(Move move, long startedMs) {}

    private final SortedMap<PartitionId, Entry> running = new TreeMap<>();
    private long plans;
    private long failures;
    private long started;
    private long finished;
    private long abandoned;
    private long dropped;
    private long movedBytes;
    private long elections;

    static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    void onStarted(Move move, long nowMs) {
        LOG.info(
                "The balancer started {} (goal {}): {}",
                describe(move),
                lowerCase(move.goal()),
                move.reason());
        started++;
        if (running.put(move.partition(), new Entry(move, nowMs)) != null) {
            abandoned++;
        }
    }

    /// Closes the entries of the moves that have ended.
    void settle(ClusterImage image, List<RunningDirectoryMove> directoryMoves) {
        running.values().removeIf(entry -> settle(entry.move(), image, directoryMoves));
    }

    private boolean settle(
            Move move, ClusterImage image, List<RunningDirectoryMove> directoryMoves) {
        PartitionRegistration partition = image.topics().partition(move.partition());
        if (partition == null) {
            abandoned++;
            return true;
        }
        boolean isRunning;
        boolean hasArrived;
        switch (move.change()) {
            case Move.Replicas replicas -> {
                hasArrived = partition.targetReplicas().equals(replicas.to());
                isRunning = hasArrived && partition.isReassigning();
            }
            case Move.Directory directory -> {
                hasArrived = directory.to().equals(partition.directory(directory.brokerId()));
                isRunning =
                        !hasArrived
                                && directoryMoves.stream()
                                        .anyMatch(
                                                each -> each.partition().equals(move.partition()));
            }
        }
        if (isRunning) {
            return false;
        }
        if (hasArrived) {
            LOG.debug("The balancer finished {}", describe(move));
            finished++;
            movedBytes += Math.max(0, move.bytes());
        } else {
            LOG.info("The balancer did not finish {}: it was canceled or replaced", describe(move));
            abandoned++;
        }
        return true;
    }

    private static String describe(Move move) {
        String name = move.topic() + "-" + move.partition().partition();
        return switch (move.change()) {
            case Move.Replicas replicas ->
                    "the reassignment of "
                            + name
                            + " from "
                            + replicas.from()
                            + " to "
                            + replicas.to();
            case Move.Directory(int brokerId, var from, var to) ->
                    "the move of "
                            + name
                            + " on broker "
                            + brokerId
                            + " from directory "
                            + from
                            + " to "
                            + to;
        };
    }

    /// Returns a copy of the entries of the running moves.
    Map<PartitionId, Entry> snapshot() {
        return new TreeMap<>(running);
    }

    /// Forgets the running moves, and keeps the counters.
    void clear() {
        running.clear();
    }

    void countPlan() {
        plans++;
    }

    void countFailure() {
        failures++;
    }

    void countDropped(int moves) {
        dropped += moves;
    }

    void countElection() {
        elections++;
    }

    BalancerStatus.Counters counters() {
        return new BalancerStatus.Counters(
                plans, failures, started, finished, abandoned, dropped, movedBytes, elections);
    }
}
