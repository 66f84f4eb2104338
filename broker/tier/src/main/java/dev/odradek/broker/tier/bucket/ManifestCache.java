package dev.odradek.broker.tier.bucket;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The manifests of recently used segments, in at most about 20 MB. Thread-safe.
final class ManifestCache {
    private static final int WEIGHT_MAX = 4096;

    /// The manifest of a compressed segment lists its chunks. Any other manifest has weight 1.
    private static final int CHUNKS_PER_WEIGHT = 512;

    private final BoundedCache<Uuid, Manifest> cache = new BoundedCache<>(WEIGHT_MAX);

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
        Manifest manifest = cache.get(segmentId);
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
            manifest = cache.get(segmentId);
        }
        return manifest;
    }

    private Manifest load(
            Uuid segmentId, Download download, CompletableFuture<@Nullable StoreException> outcome)
            throws StoreException {
        StoreException failure = null;
        try {
            // Another download may have finished since the caller looked.
            Manifest manifest = cache.get(segmentId);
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

    void put(Uuid segmentId, Manifest manifest) {
        int chunks = manifest.isCompressed() ? manifest.chunks().count() : 0;
        cache.put(segmentId, manifest, Math.max(1, Math.ceilDiv(chunks, CHUNKS_PER_WEIGHT)));
    }

    void remove(Uuid segmentId) {
        cache.remove(segmentId);
    }
}
