package dev.odradek.broker.console.usage;

import dev.odradek.broker.node.NodeReport;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.VersionRange;
import dev.odradek.wire.json.JsonObject;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The software and the problems of a broker or controller that has responded.
///
/// @param report null if the node sends none, as Apache Kafka and Odradek 1.0.0 do
record NodeStatus(Software software, @Nullable NodeReport report) {
    enum Software {
        ODRADEK,
        KAFKA,
        UNKNOWN
    }

    /// Describes the software, or returns null if it is unknown.
    ///
    /// @param features the supported features in the node's registration
    @Nullable JsonObject describe(Map<String, VersionRange> features) {
        return switch (software) {
            case ODRADEK ->
                    new JsonObject()
                            .with("name", "Odradek")
                            .with("version", report == null ? "1.0.0 or earlier" : report.version())
                            .with("commit", report == null ? null : report.commit());
            case KAFKA ->
                    new JsonObject()
                            .with("name", "Apache Kafka")
                            .with(
                                    "version",
                                    kafkaRelease(features.get(MetadataVersion.FEATURE_NAME)));
            case UNKNOWN -> null;
        };
    }

    /// No request returns Kafka's version, but each minor release adds a `metadata.version`.
    private static @Nullable String kafkaRelease(@Nullable VersionRange levels) {
        if (levels == null) {
            return null;
        }
        return levels.max() > MetadataVersion.LATEST_TESTING.level()
                ? MetadataVersion.LATEST_TESTING.shortRelease() + " or later"
                : MetadataVersion.ofLevel(levels.max())
                        .map(MetadataVersion::shortRelease)
                        .orElse(null);
    }
}
