package dev.odradek.metadata;

/// Compares cluster images.
public final class ImageContents {
    private ImageContents() {}

    /// Returns whether both images have the same content, ignoring their provenance.
    public static boolean hasSameContent(ClusterImage one, ClusterImage other) {
        return one.withProvenance(Provenance.NONE).equals(other.withProvenance(Provenance.NONE));
    }
}
