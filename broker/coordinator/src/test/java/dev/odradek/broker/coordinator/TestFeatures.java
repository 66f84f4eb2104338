package dev.odradek.broker.coordinator;

import dev.odradek.metadata.Feature;
import dev.odradek.metadata.FeaturesImage;
import dev.odradek.metadata.MetadataVersion;

/// Feature levels for tests of coordinators.
public final class TestFeatures {
    private TestFeatures() {}

    /// Returns the levels of a cluster that was formatted with the defaults.
    public static FeaturesImage latest() {
        return formattedAt(MetadataVersion.LATEST_PRODUCTION);
    }

    /// Returns the levels of a cluster that was formatted at `version`.
    static FeaturesImage formattedAt(MetadataVersion version) {
        var levels = FeaturesImage.EMPTY.levels();
        for (Feature feature : Feature.values()) {
            if (feature.defaultLevel(version) > 0) {
                levels = levels.plus(feature.featureName(), feature.defaultLevel(version));
            }
        }
        return new FeaturesImage(version, levels);
    }
}
