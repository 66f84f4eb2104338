package dev.odradek.broker.dispatch;

import java.util.List;

/// The features of the node and its cluster, as returned by ApiVersions.
///
/// @param supported the level ranges that this node supports
/// @param finalized the levels finalized for the cluster
/// @param finalizedEpoch metadata offset at which `finalized` was read; -1 if unknown
public record FeatureView(
        List<Supported> supported, List<Finalized> finalized, long finalizedEpoch) {

    /// The epoch of a node that has not yet read a finalized `metadata.version`.
    public static final long UNKNOWN_EPOCH = -1;

    /// No supported features and no known finalized features.
    public static final FeatureView NONE = new FeatureView(List.of(), List.of(), UNKNOWN_EPOCH);

    public FeatureView {
        supported = List.copyOf(supported);
        finalized = List.copyOf(finalized);
    }

    /// The inclusive range of levels of a feature that the node supports.
    public record Supported(String name, short lowest, short highest) {}

    /// The finalized level of a feature. Level 0 means disabled and is not reported to clients.
    public record Finalized(String name, short level) {}
}
