package dev.odradek.broker.simulation;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.simulation.TierLedger.Replica;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// Provokes unclean leader elections, which random faults rarely cause. It keeps a follower down
/// while the leader copies further records, and then lets the two brokers swap their fates.
final class UncleanElections {
    // Longer than the session of a broker.
    private static final long DOWN_MS_MIN = 1_500;
    private static final long DOWN_MS_MAX = 3_500;
    private static final long GAP_MS_MAX = 2_000;

    private final TaskQueue operator;
    private final TierLedger ledger;
    private final SplittableRandom random;
    private Consumer<String> notes = _ -> {};
    private boolean isStopped;

    UncleanElections(TaskQueue operator, TierLedger ledger, SplittableRandom random) {
        this.operator = operator;
        this.ledger = ledger;
        this.random = random;
    }

    /// Sets the consumer that receives a trace line for each later step.
    void notes(Consumer<String> lines) {
        notes = lines;
    }

    void begin() {
        later(random.nextLong(GAP_MS_MAX), this::killFollower);
    }

    /// Leaves it to the healing of the cluster to restart the brokers.
    void end() {
        isStopped = true;
    }

    private void killFollower() {
        List<Replica> replicas = ledger.replicas();
        Collections.shuffle(replicas, random);
        for (Replica leader : replicas) {
            for (Replica follower : replicas) {
                if (leader.local().isLeader()
                        && !follower.local().isLeader()
                        && leader.partition().equals(follower.partition())) {
                    keepDown(follower.node(), () -> keepDown(leader.node(), this::begin));
                    return;
                }
            }
        }
        begin();
    }

    private void keepDown(ClusterNode node, Runnable next) {
        notes.accept("unclean election: KILL " + node);
        node.machine.kill();
        later(
                random.nextLong(DOWN_MS_MIN, DOWN_MS_MAX),
                () -> {
                    if (!node.machine.isRunning()) {
                        notes.accept("unclean election: start " + node);
                        node.start();
                    }
                    next.run();
                });
    }

    private void later(long delayMs, Runnable step) {
        operator.schedule(
                delayMs,
                () -> {
                    if (!isStopped) {
                        step.run();
                    }
                });
    }
}
