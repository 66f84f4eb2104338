package dev.odradek.broker.simulation.node;

import static java.util.Objects.requireNonNull;

import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.sim.release.ReleaseProfile;
import dev.odradek.sim.release.ReleaseProfile.Kind;
import java.util.Map;
import java.util.TreeMap;

/// The feature levels of Kafka's releases.
public final class ReleaseLevels {
    private ReleaseLevels() {}

    /// Returns the levels with which a release formats a cluster with static voters.
    public static Map<String, Short> defaultsOf(ReleaseProfile release) {
        short latest =
                requireNonNull(release.ranges(Kind.FEATURE).get(MetadataVersion.FEATURE_NAME))
                        .highest();
        MetadataVersion version = MetadataVersion.ofLevel(latest).orElseThrow();
        Map<String, Short> levels = new TreeMap<>(Map.of(MetadataVersion.FEATURE_NAME, latest));
        for (Feature feature : Feature.values()) {
            if (feature != Feature.KRAFT_VERSION && feature.defaultLevel(version) > 0) {
                levels.put(feature.featureName(), feature.defaultLevel(version));
            }
        }
        return levels;
    }
}
