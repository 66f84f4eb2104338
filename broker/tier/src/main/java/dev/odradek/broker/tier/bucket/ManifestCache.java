package dev.odradek.broker.tier.bucket;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.wire.codec.Uuid;
import org.jspecify.annotations.Nullable;

/// The manifests of recently used segments, in at most about 20 MB for chunks of the default size.
/// Thread-safe.
final class ManifestCache {
    private static final int ENTRIES_MAX = 4096;

    /// Compressed segments with more chunks have large manifests, of which fewer are kept.
    private static final int SMALL_CHUNKS_MAX = 512;

    private static final int LARGE_ENTRIES_MAX = 16;

    private final BoundedCache<Uuid, Manifest> small = new BoundedCache<>(ENTRIES_MAX);
    private final BoundedCache<Uuid, Manifest> large = new BoundedCache<>(LARGE_ENTRIES_MAX);

    @Nullable Manifest get(Uuid segmentId) {
        Manifest manifest = small.get(segmentId);
        return manifest != null ? manifest : large.get(segmentId);
    }

    void put(Uuid segmentId, Manifest manifest) {
        boolean isLarge = manifest.isCompressed() && manifest.chunks().count() > SMALL_CHUNKS_MAX;
        (isLarge ? large : small).putIfAbsent(segmentId, manifest);
    }

    void remove(Uuid segmentId) {
        small.remove(segmentId);
        large.remove(segmentId);
    }
}
