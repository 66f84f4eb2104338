package dev.odradek.metadata;

import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The features other than `metadata.version` that an Apache Kafka 4.4.0 cluster can finalize. Each
/// level has its dependencies, and the metadata version from which it is the default for new
/// clusters. Source: Kafka 4.4.0 Feature and the classes that implement FeatureVersion.
public enum Feature {
    KRAFT_VERSION(
            "kraft.version",
            Level.of(0, MetadataVersion.MINIMUM),
            Level.of(1, MetadataVersion.V3_9_IV0)),
    TRANSACTION_VERSION(
            "transaction.version",
            Level.of(0, MetadataVersion.MINIMUM),
            Level.of(1, MetadataVersion.V4_0_IV2),
            Level.of(2, MetadataVersion.V4_0_IV2)),
    GROUP_VERSION(
            "group.version",
            Level.of(0, MetadataVersion.MINIMUM),
            Level.of(1, MetadataVersion.V4_0_IV0)),
    ELIGIBLE_LEADER_REPLICAS_VERSION(
            "eligible.leader.replicas.version",
            Level.of(0, MetadataVersion.MINIMUM),
            new Level(
                    (short) 1,
                    MetadataVersion.V4_1_IV0,
                    Map.of(MetadataVersion.FEATURE_NAME, MetadataVersion.V4_0_IV1.level()))),
    SHARE_VERSION(
            "share.version",
            Level.of(0, MetadataVersion.MINIMUM),
            Level.of(1, MetadataVersion.V4_2_IV0),
            Level.of(2, MetadataVersion.V4_4_IV0)),
    STREAMS_VERSION(
            "streams.version",
            Level.of(0, MetadataVersion.MINIMUM),
            Level.of(1, MetadataVersion.V4_2_IV1));

    /// One level of a feature.
    ///
    /// @param level 0 or more; 0 means disabled
    /// @param bootstrapVersion the metadata version from which new clusters get this level
    /// @param dependencies the minimum required level of other features, by feature name
    public record Level(
            short level, MetadataVersion bootstrapVersion, Map<String, Short> dependencies) {
        public Level {
            dependencies = Map.copyOf(dependencies);
        }

        static Level of(int level, MetadataVersion bootstrapVersion) {
            return new Level((short) level, bootstrapVersion, Map.of());
        }
    }

    private final String featureName;
    private final List<Level> levels;

    Feature(String featureName, Level... levels) {
        this.featureName = featureName;
        this.levels = List.of(levels);
    }

    /// Returns the name, such as `group.version`.
    public String featureName() {
        return featureName;
    }

    public short latestProduction() {
        return levels.getLast().level();
    }

    /// Returns the level with that number, or empty if it does not exist.
    public Optional<Level> level(int level) {
        return level < 0 || level >= levels.size()
                ? Optional.empty()
                : Optional.of(levels.get(level));
    }

    /// Returns the level of a new cluster that is formatted at `version`.
    public short defaultLevel(MetadataVersion version) {
        short found = levels.getFirst().level();
        for (var level : levels) {
            if (version.isAtLeast(level.bootstrapVersion())) {
                found = level.level();
            }
        }
        return found;
    }

    /// Returns the feature with that name, or empty for an unknown name and for `metadata.version`.
    public static Optional<Feature> named(String name) {
        return Arrays.stream(values()).filter(f -> f.featureName.equals(name)).findFirst();
    }

    /// Returns the ranges that a node of this release supports, with `metadata.version` first.
    ///
    /// @param unstableAllowed `unstable.feature.versions.enable`
    public static Map<String, VersionRange> supported(boolean unstableAllowed) {
        var ranges = new LinkedHashMap<String, VersionRange>();
        ranges.put(
                MetadataVersion.FEATURE_NAME,
                new VersionRange(
                        MetadataVersion.MINIMUM.level(),
                        unstableAllowed
                                ? MetadataVersion.LATEST_TESTING.level()
                                : MetadataVersion.LATEST_PRODUCTION.level()));
        for (var feature : values()) {
            ranges.put(
                    feature.featureName, new VersionRange((short) 0, feature.latestProduction()));
        }
        return ranges;
    }

    /// Describes the first of `levels` that is not supported, as in `share.version=2 (supported:
    /// 0-1)`; empty if all are supported.
    public static Optional<String> firstUnsupported(
            Map<String, Short> levels, Map<String, VersionRange> supported) {
        for (var level : levels.entrySet()) {
            VersionRange range = supported.getOrDefault(level.getKey(), VersionRange.DISABLED);
            if (!range.contains(level.getValue())) {
                return Optional.of(
                        level.getKey() + "=" + level.getValue() + " (supported: " + range + ")");
            }
        }
        return Optional.empty();
    }

    /// Returns the feature levels that `records` set, by feature name.
    public static Map<String, Short> levelsIn(List<VersionedRecord> records) {
        var levels = new LinkedHashMap<String, Short>();
        for (var record : records) {
            if (record.message() instanceof FeatureLevelRecord feature) {
                levels.put(feature.name(), feature.featureLevel());
            }
        }
        return levels;
    }

    /// Returns Kafka's error message if `others` do not meet the dependencies of `level`, otherwise
    /// empty. Source: Kafka 4.4.0 Feature.validateVersion.
    ///
    /// @param others all finalized or proposed feature levels, including `metadata.version`
    public Optional<String> unmetDependency(int level, Map<String, Short> others) {
        Short metadataLevel = others.get(MetadataVersion.FEATURE_NAME);
        if (level >= 1
                && (metadataLevel == null || metadataLevel < MetadataVersion.MINIMUM.level())) {
            return Optional.of(
                    featureName
                            + " could not be set to "
                            + level
                            + " because it depends on metadata.version="
                            + MetadataVersion.MINIMUM.level()
                            + " ("
                            + MetadataVersion.MINIMUM
                            + ")");
        }
        return level(level).stream()
                .flatMap(l -> l.dependencies().entrySet().stream())
                .filter(d -> others.getOrDefault(d.getKey(), (short) -1) < d.getValue())
                .map(d ->
                        featureName
                                + " could not be set to "
                                + level
                                + " because it depends on "
                                + d.getKey()
                                + " level "
                                + d.getValue())
                .findFirst();
    }
}
