package dev.odradek.metadata;

/// Thrown if a committed metadata record is inconsistent with the image that it is applied to, or
/// is not supported by this release. The node must not serve the resulting image.
public final class MetadataReplayException extends RuntimeException {
    public MetadataReplayException(String message) {
        super(message);
    }
}
