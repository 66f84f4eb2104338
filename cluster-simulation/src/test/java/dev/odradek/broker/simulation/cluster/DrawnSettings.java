package dev.odradek.broker.simulation.cluster;

import dev.odradek.broker.simulation.node.ClusterSetup;
import java.util.Map;
import java.util.SplittableRandom;

/// Draws broker settings for a seed.
public final class DrawnSettings {
    private DrawnSettings() {}

    public static Map<String, String> draw(
            Scenario scenario, ClusterSetup setup, SplittableRandom random) {
        return Map.of("log.flush.offset.checkpoint.interval.ms", "" + random.nextInt(100, 5_000));
    }
}
