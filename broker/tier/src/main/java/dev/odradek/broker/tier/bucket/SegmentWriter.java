package dev.odradek.broker.tier.bucket;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentSource;
import dev.odradek.wire.record.BatchLayout;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Uploads the objects of segments. Thread-safe.
final class SegmentWriter {
    /// Keeps the manifest small however small `chunk.size` is.
    private static final int CHUNKS_MAX = 1 << 16;

    /// The position of the attributes in a message of magic 0 or 1.
    private static final int LEGACY_ATTRIBUTES_AT = BatchLayout.MAGIC_AT + 1;

    /// @param storedBytes the total size of the three objects
    record Written(Manifest manifest, long storedBytes) {}

    private final VerifiedUploads uploads;
    private final BucketSettings settings;
    private final KeyRing keyRing;
    private final RandomGenerator random;
    private final @Nullable UploadThrottle throttle;

    SegmentWriter(
            ObjectStore objects,
            BucketSettings settings,
            KeyRing keyRing,
            NodeEnvironment environment) {
        this.uploads = new VerifiedUploads(objects, settings);
        this.settings = settings;
        this.keyRing = keyRing;
        this.random = environment.random();
        Integer rate = settings.uploadBytesPerSecond();
        this.throttle = rate == null ? null : new UploadThrottle(rate, environment.clock());
    }

    /// Uploads the manifest last, so that its presence proves that the other objects are complete.
    Written write(SegmentKeys keys, RemoteSegment segment, SegmentSource source)
            throws StoreException, IOException {
        String keyPair = settings.activeKeyPair();
        SegmentCipher cipher =
                keyPair == null ? null : SegmentCipher.create(keyRing, keyPair, random);
        boolean compresses =
                settings.compresses()
                        && !(settings.skipsCompressed() && startsCompressed(source.records()));
        var ranges = new EnumMap<IndexType, Manifest.Range>(IndexType.class);
        try {
            ChunkIndex chunks =
                    putLog(keys.log(), source.records(), segment.sizeBytes(), compresses, cipher);
            byte[] indexes = joinIndexes(source, cipher, ranges);
            put(keys.indexes(), ObjectStore.Content.of(indexes));
            var manifest = new Manifest(chunks, ranges, compresses, cipher);
            byte[] json = ManifestJson.write(manifest, segment);
            put(keys.manifest(), ObjectStore.Content.of(json));
            return new Written(manifest, chunks.objectBytes() + indexes.length + json.length);
        } catch (UploadThrottle.Cancelled e) {
            throw new StoreException(
                    Kind.UNAVAILABLE,
                    "The upload of " + segment + " was cancelled by a shutdown",
                    e);
        }
    }

    private static boolean startsCompressed(DiskFile file) throws IOException {
        var header = ByteBuffer.allocate(BatchLayout.LAST_OFFSET_DELTA_AT);
        file.read(header, 0);
        int attributes =
                header.get(BatchLayout.MAGIC_AT) < BatchLayout.MAGIC
                        ? header.get(LEGACY_ATTRIBUTES_AT)
                        : header.getShort(BatchLayout.ATTRIBUTES_AT);
        return (attributes & BatchLayout.COMPRESSION_MASK) != 0;
    }

    private ChunkIndex putLog(
            String key,
            DiskFile file,
            int sizeBytes,
            boolean compresses,
            @Nullable SegmentCipher cipher)
            throws StoreException, IOException {
        int chunkBytes = Math.max(settings.chunkBytes(), Math.ceilDiv(sizeBytes, CHUNKS_MAX));
        var chunks =
                new ChunkIndex.Fixed(
                        chunkBytes, sizeBytes, cipher == null ? 0 : SegmentCipher.OVERHEAD_BYTES);
        var encryptedBlocks = new EncryptedBlocks(file.path());
        if (!compresses) {
            put(key, new UncompressedContent(file, chunks, cipher, encryptedBlocks));
            return chunks;
        }
        try (var encoder = new ChunkEncoder(file, chunks, 0, true, cipher, encryptedBlocks)) {
            uploads.put(key, throttle == null ? encoder : throttle.limit(encoder));
            return encoder.encodedChunks();
        }
    }

    /// A throttled upload is passed as a stream, which the store buffers. Waiting in the middle of
    /// a request would make it time out.
    private void put(String key, ObjectStore.Content content) throws StoreException, IOException {
        if (throttle == null) {
            uploads.put(key, content);
            return;
        }
        try (InputStream in = content.open(0, content.sizeBytes())) {
            uploads.put(key, throttle.limit(in));
        }
    }

    /// Returns the content of the `.indexes` object, and adds the range of each index to `ranges`.
    private static byte[] joinIndexes(
            SegmentSource source,
            @Nullable SegmentCipher cipher,
            Map<IndexType, Manifest.Range> ranges)
            throws IOException {
        var stored = new EnumMap<IndexType, byte[]>(IndexType.class);
        int sizeBytes = 0;
        for (IndexType type : IndexType.values()) {
            byte[] index = source.index(type);
            if (index != null) {
                byte[] bytes =
                        cipher == null || index.length == 0 ? index : cipher.encrypt(type, index);
                stored.put(type, bytes);
                ranges.put(type, new Manifest.Range(sizeBytes, bytes.length));
                sizeBytes += bytes.length;
            } else {
                Invariant.check(
                        type == IndexType.TRANSACTION, "only the transaction index may be absent");
            }
        }
        ByteBuffer joined = ByteBuffer.allocate(sizeBytes);
        stored.values().forEach(joined::put);
        return joined.array();
    }

    void close() {
        if (throttle != null) {
            throttle.close();
        }
    }
}
