package dev.odradek.broker.tier.bucket;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;

/// Downloads and decodes the objects of segments. Each method makes at most one request.
/// Thread-safe.
final class SegmentReader {
    /// A chunk is decoded as a whole, so larger ones are only read if `chunk.size` asks for them.
    private static final int CHUNK_BYTES_MAX = 64 * 1024 * 1024;

    /// Decodes a download. Throws `IllegalArgumentException` with the reason if it is invalid.
    private interface Decoder<T> {
        T decode(InputStream in) throws IOException, StoreException;
    }

    /// Converts the JSON of a manifest. Throws like [Decoder].
    interface ManifestParser<T> {
        T parse(JsonFields json, Manifest manifest);
    }

    private final ObjectStore objects;
    private final KeyRing keyRing;
    private final int chunkBytesMax;

    SegmentReader(ObjectStore objects, BucketSettings settings, KeyRing keyRing) {
        this.objects = objects;
        this.keyRing = keyRing;
        this.chunkBytesMax = Math.max(CHUNK_BYTES_MAX, settings.chunkBytes());
    }

    <T> T manifest(String key, ManifestParser<T> parser) throws StoreException {
        return decode(
                key,
                objects.get(key),
                in -> {
                    byte[] bytes = in.readNBytes(ManifestJson.BYTES_MAX + 1);
                    if (bytes.length > ManifestJson.BYTES_MAX) {
                        throw new IllegalArgumentException(
                                "it is larger than " + ManifestJson.BYTES_MAX + " bytes");
                    }
                    JsonFields json = JsonFields.parse(bytes);
                    try {
                        return parser.parse(json, ManifestJson.read(json, keyRing));
                    } catch (StoreException e) {
                        throw new StoreException(
                                e.kind(), "Reading " + key + " failed: " + e.getMessage(), e);
                    }
                });
    }

    byte[] index(String key, Manifest manifest, Manifest.Range range) throws StoreException {
        if (range.sizeBytes() == 0) {
            return new byte[0];
        }
        return decode(
                key,
                objects.get(key, range.position(), range.sizeBytes()),
                in -> {
                    // This allocates only as much as arrives.
                    byte[] stored = in.readNBytes(range.sizeBytes());
                    if (stored.length < range.sizeBytes()) {
                        throw truncated();
                    }
                    SegmentCipher cipher = manifest.cipher();
                    if (cipher == null) {
                        return stored;
                    }
                    ByteBuffer plain = cipher.decrypt(ByteBuffer.wrap(stored));
                    byte[] index = new byte[plain.remaining()];
                    plain.get(index);
                    return index;
                });
    }

    /// Appends a range of the segment to `target`, or nothing if it fails.
    void records(String key, Manifest manifest, int position, int sizeBytes, ByteBuf target)
            throws StoreException {
        target.ensureWritable(sizeBytes);
        int at = target.writerIndex();
        if (manifest.isPlain()) {
            decode(
                    key,
                    objects.get(key, position, sizeBytes),
                    in -> {
                        byte[] block = new byte[Math.min(sizeBytes, BulkInputStream.BLOCK_BYTES)];
                        for (int done = 0; done < sizeBytes; ) {
                            int count = readSome(in, block, sizeBytes - done);
                            target.setBytes(at + done, block, 0, count);
                            done += count;
                        }
                        return target;
                    });
        } else {
            chunks(key, manifest, position, sizeBytes, target);
        }
        target.writerIndex(at + sizeBytes);
    }

    private void chunks(String key, Manifest manifest, int position, int sizeBytes, ByteBuf target)
            throws StoreException {
        ChunkIndex chunks = manifest.chunks();
        if (chunks.originalBytes(0) > chunkBytesMax) {
            throw new StoreException(
                    Kind.DAMAGED,
                    key
                            + " has chunks of "
                            + chunks.chunkBytes()
                            + " bytes. If that is intended, raise "
                            + BucketSettings.CHUNK_SIZE
                            + " to read it");
        }
        int end = position + sizeBytes;
        int first = position / chunks.chunkBytes();
        int last = (end - 1) / chunks.chunkBytes();
        long from = chunks.storedPosition(first);
        decode(
                key,
                objects.get(key, from, chunks.storedPosition(last + 1) - from),
                in -> {
                    try (var decoder = new ChunkDecoder(manifest)) {
                        int at = target.writerIndex();
                        for (int chunk = first; chunk <= last; chunk++) {
                            int start = chunk * chunks.chunkBytes();
                            int skipBytes = Math.max(0, position - start);
                            int count =
                                    Math.min(chunks.originalBytes(chunk), end - start) - skipBytes;
                            decoder.decode(in, chunk, skipBytes, target.slice(at, count));
                            at += count;
                        }
                    }
                    return target;
                });
    }

    /// Reads at least one byte and at most `leftBytes` into the start of `block`.
    static int readSome(InputStream in, byte[] block, int leftBytes) throws IOException {
        int count = in.read(block, 0, Math.min(block.length, leftBytes));
        if (count < 0) {
            throw truncated();
        }
        return count;
    }

    private static IllegalArgumentException truncated() {
        return new IllegalArgumentException("it is shorter than its manifest says");
    }

    private static <T> T decode(String key, InputStream download, Decoder<T> decoder)
            throws StoreException {
        try (download) {
            return decoder.decode(download);
        } catch (IOException e) {
            throw new StoreException(
                    Kind.UNAVAILABLE,
                    LogText.line(
                            "Downloading "
                                    + key
                                    + " failed: "
                                    + Objects.toString(e.getMessage(), e.toString())),
                    e);
        } catch (IllegalArgumentException e) {
            throw new StoreException(
                    Kind.DAMAGED, LogText.line(key + " is damaged: " + e.getMessage()), e);
        }
    }
}
