package dev.odradek.broker.tier.bucket;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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

    private final Map<Uuid, CompletableFuture<@Nullable StoreException>> downloads =
            new ConcurrentHashMap<>();
    private final boolean sharesDownloads;

    interface Download {
        Manifest run() throws StoreException;
    }

    /// @param sharesDownloads whether a caller waits for another's download of the same manifest.
    ///   False in a simulation, which cannot suspend a thread that waits for a future
    ManifestCache(boolean sharesDownloads) {
        this.sharesDownloads = sharesDownloads;
    }

    /// Returns the cached manifest, or downloads it.
    Manifest get(Uuid segmentId, Download download) throws StoreException {
        Manifest manifest = cached(segmentId);
        while (manifest == null) {
            var own = new CompletableFuture<@Nullable StoreException>();
            var other = sharesDownloads ? downloads.putIfAbsent(segmentId, own) : null;
            if (other == null) {
                return load(segmentId, download, own);
            }
            StoreException failure = other.join();
            if (failure != null) {
                throw new StoreException(
                        failure.kind(), String.valueOf(failure.getMessage()), failure);
            }
            manifest = cached(segmentId);
        }
        return manifest;
    }

    private Manifest load(
            Uuid segmentId, Download download, CompletableFuture<@Nullable StoreException> outcome)
            throws StoreException {
        StoreException failure = null;
        try {
            // Another download may have finished since the caller looked.
            Manifest manifest = cached(segmentId);
            if (manifest == null) {
                manifest = download.run();
                put(segmentId, manifest);
            }
            return manifest;
        } catch (StoreException e) {
            failure = e;
            throw e;
        } finally {
            downloads.remove(segmentId, outcome);
            outcome.complete(failure);
        }
    }

    private @Nullable Manifest cached(Uuid segmentId) {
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
