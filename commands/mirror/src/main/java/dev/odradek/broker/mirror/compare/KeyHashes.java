package dev.odradek.broker.mirror.compare;

import dev.odradek.base.text.Sha256;
import dev.odradek.wire.record.RecordCursor;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.function.IntPredicate;

/// A set of record keys with bounded memory. It stores 64 bits of each key's SHA-256 hash, and
/// covers the hashes from `lowest` to [#highest]. When it is full, it lowers that bound and drops
/// the keys above it, which the caller collects in another pass.
///
/// Add keys first, then [#seal] the set, and then look them up.
final class KeyHashes {
    private final MessageDigest digest = Sha256.newDigest();
    private final long lowest;
    private final int sizeMax;
    private long highest = Long.MAX_VALUE;
    private long[] hashes = new long[0];
    private int size;

    KeyHashes(long lowest, int sizeMax) {
        this.lowest = lowest;
        this.sizeMax = sizeMax;
    }

    /// Adds the key of a record that has one.
    void add(RecordCursor record) {
        long hash = hash(record);
        if (hash < lowest || hash > highest) {
            return;
        }
        if (size == hashes.length) {
            // The spare third keeps the cost of sorting proportional to the added keys.
            int lengthMax = sizeMax + sizeMax / 3 + 1;
            if (size < lengthMax) {
                hashes = Arrays.copyOf(hashes, Math.min(2 * size + 16, lengthMax));
            } else {
                seal();
            }
        }
        if (hash <= highest) {
            hashes[size++] = hash;
        }
    }

    /// Sorts the keys, and removes duplicates and the excess.
    void seal() {
        Arrays.sort(hashes, 0, size);
        int distinct = 0;
        for (int i = 0; i < size; i++) {
            if (distinct == 0 || hashes[i] != hashes[distinct - 1]) {
                hashes[distinct++] = hashes[i];
            }
        }
        size = distinct;
        truncate(sizeMax);
    }

    /// Keeps at most the first `count` keys, at least 1, with their indexes.
    void truncate(int count) {
        if (size > count) {
            size = count;
            highest = hashes[size - 1];
        }
    }

    /// Keeps the keys whose indexes match, and renumbers them.
    void retain(IntPredicate indexes) {
        int kept = 0;
        for (int i = 0; i < size; i++) {
            if (indexes.test(i)) {
                hashes[kept++] = hashes[i];
            }
        }
        size = kept;
    }

    /// Returns the index of the record's key, or a negative number if the set lacks it.
    int indexOf(RecordCursor record) {
        return record.hasKey() ? Arrays.binarySearch(hashes, 0, size, hash(record)) : -1;
    }

    int size() {
        return size;
    }

    int sizeMax() {
        return sizeMax;
    }

    long highest() {
        return highest;
    }

    boolean hasDropped() {
        return highest < Long.MAX_VALUE;
    }

    private long hash(RecordCursor record) {
        digest.update(record.buffer().nioBuffer(record.keyAt(), record.keySizeBytes()));
        return ByteBuffer.wrap(digest.digest()).getLong();
    }
}
