package dev.odradek.metadata;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The finalized features, except `kraft.version`, which the quorum stores.
///
/// @param version the finalized `metadata.version`; null in a log that has not been bootstrapped
/// @param levels the other features by name, excluding those at level 0
public record FeaturesImage(@Nullable MetadataVersion version, PSortedMap<String, Short> levels) {
    public static final FeaturesImage EMPTY = new FeaturesImage(null, TreePMap.empty());

    /// The finalized `metadata.version`, or empty in a log that has not been bootstrapped.
    public Optional<MetadataVersion> metadataVersion() {
        return Optional.ofNullable(version);
    }

    /// Returns the version at which records are written: the finalized version, or else the
    /// minimum.
    public MetadataVersion metadataVersionOrMinimum() {
        return version == null ? MetadataVersion.MINIMUM : version;
    }

    /// Returns the finalized level of a feature, or 0 if it is not finalized.
    public short level(Feature feature) {
        return levels.getOrDefault(feature.featureName(), (short) 0);
    }

    public boolean isElrEnabled() {
        return level(Feature.ELIGIBLE_LEADER_REPLICAS_VERSION) >= 1;
    }

    /// Returns all finalized levels, including `metadata.version` if it is set.
    public Map<String, Short> finalizedLevels() {
        var all = new LinkedHashMap<String, Short>();
        if (version != null) {
            all.put(MetadataVersion.FEATURE_NAME, version.level());
        }
        all.putAll(levels);
        return all;
    }
}
