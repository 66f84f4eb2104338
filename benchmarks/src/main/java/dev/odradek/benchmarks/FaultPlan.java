package dev.odradek.benchmarks;

import dev.odradek.benchmarks.result.Goal;
import dev.odradek.benchmarks.work.LeakingClient;
import dev.odradek.benchmarks.work.LeakingClient.Leak;
import dev.odradek.benchmarks.work.NodeFault;
import dev.odradek.benchmarks.work.SickNode;
import dev.odradek.benchmarks.work.SickNode.Victim;
import dev.odradek.benchmarks.work.Stage;
import java.time.Duration;
import java.util.List;

/// The part of the [BenchmarkPlan] in which one node fails, or one client leaks state.
final class FaultPlan {
    /// Longer than a broker's session, with time for the clients to recover.
    private static final Duration SHORT = Duration.ofSeconds(20);

    /// Longer than the clients' request timeout.
    private static final Duration LONG = Duration.ofMinutes(1);

    private static final int LEAKED = 1_000_000;

    private FaultPlan() {}

    static List<Stage> stages() {
        return List.of(
                new SickNode("isolated-leader", NodeFault.ISOLATED, Victim.LEADER, LONG),
                new SickNode("isolated-controller", NodeFault.ISOLATED, Victim.CONTROLLER, LONG),
                new SickNode("frozen-follower", NodeFault.FROZEN, Victim.FOLLOWER, SHORT),
                new SickNode("slow-follower", NodeFault.SLOW, Victim.FOLLOWER, SHORT),
                new SickNode("killed-leader", NodeFault.KILLED, Victim.LEADER, SHORT),
                new SickNode("killed-controller", NodeFault.KILLED, Victim.CONTROLLER, SHORT),
                new SickNode("killed-follower", NodeFault.KILLED, Victim.FOLLOWER, SHORT),
                new SickNode("stopped-leader", NodeFault.STOPPED, Victim.LEADER, SHORT),
                new LeakingClient("leaked-producers", Leak.PRODUCERS, LEAKED),
                new LeakingClient("leaked-offsets", Leak.OFFSETS, LEAKED));
    }

    static List<Goal> goals() {
        return List.of(
                Goal.atMost("isolated leader: pause", "isolated-leader/java-pause", 15),
                Goal.atMost("isolated leader: acks=1 records lost", "isolated-leader/java-lost", 6),
                Goal.atMost("frozen follower: pause", "frozen-follower/java-pause", 3),
                Goal.atMost("slow follower: added latency", "slow-follower/java-added", 5),
                Goal.atLeast("leaked producers on 96 MiB", "leaked-producers/entries", LEAKED),
                Goal.atLeast("leaked offsets on 96 MiB", "leaked-offsets/entries", LEAKED));
    }
}
