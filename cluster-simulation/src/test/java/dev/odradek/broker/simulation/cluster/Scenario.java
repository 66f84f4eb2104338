package dev.odradek.broker.simulation.cluster;

import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.metadata.Feature;
import dev.odradek.sim.FaultKind;
import dev.odradek.sim.MetadataOrder;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// The traits and the layout that a seed has drawn.
public record Scenario(Set<Trait> traits, ClusterPlan layout, Preset preset) {
    /// The brokers of a cluster with [Trait#IMPAIRMENT].
    public static final List<Integer> IMPAIRED_BROKERS = List.of(2, 3, 4, 5);

    private static final int DEFAULT_LAG_MS = 30_000;
    private static final int EXTRA_TIME_FACTOR = 4;
    private static final int SHORT_RUN_SPEEDUP = 2;
    private static final int SHORT_LAG_MS = 1_500;

    private static final Map<String, String> SHORT_TIMEOUTS =
            Map.ofEntries(
                    Map.entry("broker.heartbeat.interval.ms", "400"),
                    Map.entry("broker.session.timeout.ms", "1200"),
                    Map.entry("replica.fetch.backoff.ms", "200"),
                    Map.entry("replica.socket.timeout.ms", "3000"),
                    Map.entry("odradek.flush.window.ms", "300"));

    private static final Map<String, String> SHORT_RUN =
            Map.ofEntries(
                    Map.entry("controller.quorum.election.timeout.ms", "250"),
                    Map.entry("controller.quorum.election.backoff.max.ms", "250"),
                    Map.entry("controller.quorum.fetch.timeout.ms", "700"),
                    Map.entry("controller.quorum.request.timeout.ms", "700"),
                    Map.entry("group.initial.rebalance.delay.ms", "100"),
                    Map.entry("offsets.commit.timeout.ms", "1000"),
                    Map.entry("share.coordinator.write.timeout.ms", "1000"),
                    Map.entry("log.initial.task.delay.ms", "200"));
    private static final Map<String, String> METADATA_SNAPSHOTS =
            Map.ofEntries(
                    Map.entry("metadata.log.segment.ms", "3000"),
                    Map.entry("metadata.max.retention.ms", "2000"),
                    Map.entry("metadata.log.max.record.bytes.between.snapshots", "1024"),
                    Map.entry("metadata.max.retention.bytes", "2048"));

    /// Returns the scenario that a run of this recipe has.
    public static Scenario of(Recipe recipe) {
        return draw(recipe, recipe.newIngredients());
    }

    /// Draws the scenario of a recipe. Some workloads ignore its limit on the number of brokers.
    public static Scenario draw(Recipe recipe, Ingredients ingredients) {
        var random = new SplittableRandom(~recipe.seed());
        Preset preset = recipe.preset();
        int maxBrokers = recipe.maxBrokers();
        Set<Trait> traits = preset.drawTraits(ingredients, random);
        int brokers = drawBrokers(traits, maxBrokers, random);
        boolean isCombined =
                !traits.contains(Trait.IMPAIRMENT)
                        && traits.stream().noneMatch(Trait::directsReplicas)
                        && (maxBrokers == 1
                                || traits.contains(Trait.SLOWDOWN)
                                || random.nextBoolean());
        int controllers =
                traits.contains(Trait.ONE_CONTROLLER)
                        ? 1
                        : random.nextInt(3) > 0 ? 3 : random.nextInt(2, 6);
        int replicas =
                Math.min(
                        brokers,
                        traits.contains(Trait.ONE_REPLICA)
                                ? 1
                                : traits.contains(Trait.TWO_REPLICAS) ? 2 : 3);
        int minIsr =
                Math.min(
                        replicas,
                        traits.contains(Trait.MIN_ISR_ONE)
                                ? 1
                                : traits.contains(Trait.MIN_ISR_ALL) ? 3 : 2);
        int maxLagMs =
                traits.contains(Trait.SHORT_TIMEOUTS)
                        ? SHORT_LAG_MS
                        : random.nextInt(3) == 0 ? DEFAULT_LAG_MS : random.nextInt(2_000, 10_000);
        var layout =
                new ClusterPlan(
                        isCombined ? Math.min(controllers, brokers) : controllers,
                        isCombined,
                        brokers,
                        replicas,
                        minIsr,
                        traits.contains(Trait.FLUSHES),
                        maxLagMs);

        // A small cluster cannot have all that was drawn.
        set(traits, Trait.ONE_CONTROLLER, layout.controllers() == 1);
        set(traits, Trait.ONE_REPLICA, replicas == 1);
        set(traits, Trait.TWO_REPLICAS, replicas == 2);
        set(traits, Trait.MIN_ISR_ONE, minIsr == 1 && replicas > 1);
        set(traits, Trait.MIN_ISR_ALL, minIsr == replicas);
        if (traits.contains(Trait.CALM)) {
            traits.remove(Trait.DISTANT_BROKERS);
        }
        return new Scenario(traits, layout, preset);
    }

    private static int drawBrokers(Set<Trait> traits, int maxBrokers, SplittableRandom random) {
        if (traits.contains(Trait.IMPAIRMENT)) {
            return IMPAIRED_BROKERS.size();
        }
        if (traits.contains(Trait.BALANCER)) {
            return random.nextInt(3, 6);
        }
        if (traits.contains(Trait.SLOWDOWN)) {
            return random.nextInt(4) == 0 ? 3 : 2;
        }
        return traits.stream().anyMatch(Trait::directsReplicas) || random.nextBoolean()
                ? Math.min(3, maxBrokers)
                : 1 + random.nextInt(maxBrokers);
    }

    private static void set(Set<Trait> traits, Trait trait, boolean isPresent) {
        if (isPresent) {
            traits.add(trait);
        } else {
            traits.remove(trait);
        }
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    public boolean hasAny(Trait... some) {
        return Stream.of(some).anyMatch(this::has);
    }

    /// Whether only the faults of one workload disturb the cluster.
    public boolean isDisturbedOnlyBy(Trait workload) {
        return has(Trait.CALM)
                && Stream.of(
                                Trait.TOPIC_CHANGES,
                                Trait.QUOTAS,
                                Trait.STALE_FOLLOWERS,
                                Trait.UNCLEAN_ELECTIONS,
                                Trait.UPGRADE,
                                Trait.BALANCER,
                                Trait.TIERING,
                                Trait.IMPAIRMENT)
                        .noneMatch(other -> other != workload && has(other));
    }

    /// Returns the setup before the workloads have added to it.
    public ClusterSetup newSetup(SplittableRandom random) {
        var setup = new ClusterSetup(layout);
        setup.faultsMs = preset.faultsMs * (has(Trait.EXTRA_TIME) ? EXTRA_TIME_FACTOR : 1);
        setup.hasClientChurn = has(Trait.CLIENT_CHURN);
        setup.metadataOrder = random.nextInt(4) == 0 ? MetadataOrder.ANY : MetadataOrder.JOURNALLED;
        if (!has(Trait.CALM)) {
            setup.faults.addAll(EnumSet.allOf(FaultKind.class));
            if (!hasAny(Trait.DATA_LOSS, Trait.FLUSHES)) {
                setup.faults.remove(FaultKind.POWER_CUT_OF_ALL);
            }
        }
        if (has(Trait.TWO_LOG_DIRS)) {
            setup.settings.put("log.dirs", "/disk0,/disk1");
        }
        if (has(Trait.NO_ELR)) {
            setup.levels.remove(Feature.ELIGIBLE_LEADER_REPLICAS_VERSION.featureName());
        }
        if (has(Trait.SMALL_SEGMENTS)) {
            setup.topicConfigs.put("internal.segment.bytes", has(Trait.SHORT_RUN) ? "700" : "1500");
        }
        if (has(Trait.SHORT_TIMEOUTS) && !has(Trait.CALM)) {
            setup.settings.put("log.dir.failure.timeout.ms", "3000");
        }
        if (has(Trait.METADATA_DIR)) {
            setup.settings.put("metadata.log.dir", ClusterSetup.METADATA_DIR.toString());
        }
        if (has(Trait.SHORT_TIMEOUTS)) {
            setup.settings.putAll(SHORT_TIMEOUTS);
        }
        if (has(Trait.SHORT_RUN)) {
            setup.settings.putAll(SHORT_RUN);
            setup.speedup = SHORT_RUN_SPEEDUP;
            setup.settings.replace("log.dir.failure.timeout.ms", "1000");
        }
        if (has(Trait.NO_FLUSH_WINDOW)) {
            setup.settings.put("odradek.flush.window.ms", "0");
        }
        if (has(Trait.METADATA_SNAPSHOTS)) {
            setup.settings.putAll(METADATA_SNAPSHOTS);
        }
        return setup;
    }
}
