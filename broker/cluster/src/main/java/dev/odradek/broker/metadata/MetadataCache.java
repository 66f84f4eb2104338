package dev.odradek.broker.metadata;

import dev.odradek.metadata.ClusterImage;

/// Holds this broker's view of the cluster: an immutable metadata image that is replaced
/// atomically.
public final class MetadataCache {
    private volatile ClusterImage image = ClusterImage.EMPTY;

    /// The latest image. May be called on any thread.
    public ClusterImage image() {
        return image;
    }

    void publish(ClusterImage newer) {
        image = newer;
    }
}
