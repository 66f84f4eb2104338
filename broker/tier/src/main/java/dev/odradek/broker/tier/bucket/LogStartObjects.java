package dev.odradek.broker.tier.bucket;

import dev.odradek.base.text.LogText;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads and writes the optional object of a segment that has the start offset of its log.
/// Thread-safe.
record LogStartObjects(ObjectStore objects, BucketSettings settings) {
    private static final int SIZE_BYTES = Long.BYTES + Integer.BYTES;

    /// Stores `offset`, unless the object has at least that offset.
    void raise(SegmentKeys keys, long offset) throws StoreException {
        try {
            if (!hasReached(keys, offset)) {
                new VerifiedUploads(objects, settings)
                        .put(keys.logStart(), ObjectStore.Content.of(encode(offset)));
            }
            // A deletion begins with the manifest, and may have passed this object already.
            if (head(keys.manifest(), 1) == null) {
                objects.delete(List.of(keys.logStart()));
            }
        } catch (IOException e) {
            throw unavailable("Writing", keys.logStart(), e);
        }
    }

    private boolean hasReached(SegmentKeys keys, long offset) throws StoreException {
        try {
            return read(keys) >= offset;
        } catch (StoreException e) {
            if (e.kind() == Kind.UNAVAILABLE) {
                throw e;
            }
            // The object is damaged or absent: S3 denies the read of a missing object to a client
            // that may not list.
            return false;
        }
    }

    /// Returns the stored offset, or 0 if there is no object.
    long read(SegmentKeys keys) throws StoreException {
        byte[] content = head(keys.logStart(), SIZE_BYTES);
        if (content == null) {
            return 0;
        }
        long offset = content.length == SIZE_BYTES ? ByteBuffer.wrap(content).getLong() : 0;
        if (!Arrays.equals(content, encode(offset))) {
            throw new StoreException(
                    Kind.DAMAGED,
                    "The log start offset in "
                            + keys.logStart()
                            + " is invalid, so deleted records may reappear");
        }
        return offset;
    }

    /// Returns the first bytes of an object, or null if it does not exist.
    private byte @Nullable [] head(String key, int sizeBytes) throws StoreException {
        try (InputStream in = objects.get(key, 0, sizeBytes)) {
            return in.readNBytes(sizeBytes);
        } catch (IOException e) {
            throw unavailable("Reading", key, e);
        } catch (StoreException e) {
            if (e.kind() == Kind.NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    private static byte[] encode(long offset) {
        ByteBuffer content = ByteBuffer.allocate(SIZE_BYTES).putLong(offset);
        var checksum = new CRC32C();
        checksum.update(content.array(), 0, Long.BYTES);
        return content.putInt((int) checksum.getValue()).array();
    }

    private static StoreException unavailable(String action, String key, IOException cause) {
        return new StoreException(
                Kind.UNAVAILABLE, LogText.line(action + " " + key + " failed: " + cause), cause);
    }
}
