package dev.odradek.broker.simulation.planted;

import dev.odradek.balance.Goal;
import dev.odradek.broker.replica.local.StrayLog;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.LeaderFitness;
import dev.odradek.controller.decision.PartitionChange;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import java.util.List;

/// The faulty replacement methods that [PlantedBalancerBugs] plant.
public final class PlantedBalancer {
    private PlantedBalancer() {}

    public static PartitionChange replaceAtOnce(
            ClusterView view,
            TopicImage topic,
            int index,
            PartitionRegistration partition,
            List<Integer> target) {
        return view.change(topic, index, partition)
                .isr(partition.isr().stream().filter(target::contains).toList())
                .replicas(target, List.of(), List.of());
    }

    public static int wholeDisk(BalancerSettings settings) {
        return 100;
    }

    public static boolean actsUnlessOff(BalancerMode mode) {
        return mode != BalancerMode.OFF;
    }

    public static boolean plansEverything(Goal goal, BalancerMode mode) {
        return true;
    }

    public static LeaderFitness.Ratings allHealthy(ClusterView view) {
        return (_, _, _, _) -> LeaderFitness.HEALTHY;
    }

    public static long wholeLog(StrayLog stray, int epoch, long epochEnd) {
        return stray.endOffset();
    }

    public static int countAllReplicas(PartitionRegistration partition) {
        return partition.replicas().size();
    }
}
