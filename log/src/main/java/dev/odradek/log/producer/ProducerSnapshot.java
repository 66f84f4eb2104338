package dev.odradek.log.producer;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.wire.record.BatchLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The content of a `.snapshot` file: the state of all producers as of an offset. This
/// implementation writes one entry for each retained batch of a producer, oldest first, so that a
/// batch retried after a crash is still detected as a duplicate. Kafka writes only the newest
/// batch, and keeps the last entry when it reads several for one producer.
///
/// ```
/// version int16 (1) | crc uint32, CRC32C of what follows | count int32 | count times:
///   producer id int64 | epoch int16 | last sequence int32 | last offset int64 | offset delta int32
///   | timestamp int64 | coordinator epoch int32 | transaction's first offset int64
/// ```
///
/// Source: Kafka 4.3.1 ProducerSnapshot.json, ProducerStateManager.
public final class ProducerSnapshot {
    private static final short VERSION = 1;
    private static final int CRC_AT = Short.BYTES;
    private static final int ENTRIES_AT = CRC_AT + Integer.BYTES;
    private static final int ENTRY_BYTES = 8 + 2 + 4 + 8 + 4 + 8 + 4 + 8;
    private static final int HEADER_BYTES = ENTRIES_AT + Integer.BYTES;

    /// The number of entries that are read from a file at a time.
    private static final int CHUNK_ENTRIES = 4_096;

    private static final int CHUNK_BYTES = CHUNK_ENTRIES * ENTRY_BYTES;

    private ProducerSnapshot() {}

    public static byte[] encode(Collection<ProducerEntry> entries) {
        int count = 0;
        for (ProducerEntry entry : entries) {
            count += Math.max(1, entry.batchCount());
        }
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + count * ENTRY_BYTES);
        bytes.putShort(VERSION).putInt(0).putInt(count);
        for (ProducerEntry entry : entries) {
            for (int i = 0; i < entry.batchCount() - 1; i++) {
                SequenceRange batch = entry.batch(i);
                // Cap the timestamp of an older batch: Kafka expires snapshot entries individually,
                // and an older entry must not outlive the producer's newest entry.
                put(bytes, entry, batch, Math.min(batch.timestampMs(), entry.lastTimestampMs()));
            }
            put(bytes, entry, entry.newestBatch(), entry.lastTimestampMs());
        }
        bytes.putInt(CRC_AT, crc(bytes.array()));
        return bytes.array();
    }

    private static void put(
            ByteBuffer bytes,
            ProducerEntry entry,
            @Nullable SequenceRange batch,
            long timestampMs) {
        bytes.putLong(entry.producerId())
                .putShort(entry.epoch())
                .putInt(batch == null ? BatchLayout.NO_SEQUENCE : batch.lastSequence())
                .putLong(batch == null ? -1 : batch.lastOffset())
                .putInt(batch == null ? 0 : batch.offsetDelta())
                .putLong(timestampMs)
                .putInt(entry.coordinatorEpoch())
                .putLong(entry.transactionFirstOffset());
    }

    /// Whether `content` is a complete snapshot with a matching CRC.
    public static boolean isValid(byte[] content) {
        return decode(content, _ -> {});
    }

    /// Decodes a snapshot, or returns null if the content is corrupt.
    public static @Nullable List<ProducerEntry> decode(byte[] content) {
        var entries = new ArrayList<ProducerEntry>();
        return decode(content, entries::add) ? entries : null;
    }

    /// Decodes a snapshot one producer at a time.
    ///
    /// @return false if the content is corrupt; the caller must then discard what it has received
    static boolean decode(byte[] content, Consumer<ProducerEntry> onEntry) {
        return decodeChunks(
                (at, bytes) ->
                        ByteBuffer.wrap(
                                content, (int) at, Math.min(bytes, content.length - (int) at)),
                onEntry);
    }

    /// Like [#decode(byte[], Consumer)], for a file that may be larger than the heap.
    public static boolean decode(DiskFile file, Consumer<ProducerEntry> onEntry)
            throws IOException {
        return decodeChunks(
                (at, bytes) -> {
                    ByteBuffer chunk = ByteBuffer.allocate(bytes);
                    file.read(chunk, at);
                    return chunk.flip();
                },
                onEntry);
    }

    /// Like [#decode(DiskFile, Consumer)], for the snapshot as of `offset`.
    public static boolean read(Disk disk, Path path, long offset, Consumer<ProducerEntry> onEntry)
            throws IOException {
        // Each entry stands for a batch, so a snapshot at a low offset is small.
        if (offset <= CHUNK_ENTRIES) {
            return decode(disk.read(path), onEntry);
        }
        try (DiskFile file = disk.open(path, Disk.Access.READ)) {
            return decode(file, onEntry);
        }
    }

    private interface Chunks<X extends Exception> {
        /// Returns fewer bytes only at the end of the content.
        ByteBuffer read(long position, int bytes) throws X;
    }

    private static <X extends Exception> boolean decodeChunks(
            Chunks<X> chunks, Consumer<ProducerEntry> onEntry) throws X {
        ByteBuffer header = chunks.read(0, HEADER_BYTES);
        if (header.remaining() < HEADER_BYTES || header.getShort() != VERSION) {
            return false;
        }
        int storedCrc = header.getInt();
        var crc = new CRC32C();
        crc.update(header.duplicate());
        int remaining = header.getInt();
        ProducerEntry previous = null;
        boolean hasMore = true;
        for (long at = HEADER_BYTES; hasMore; at += CHUNK_BYTES) {
            ByteBuffer chunk = chunks.read(at, CHUNK_BYTES);
            hasMore = chunk.remaining() == CHUNK_BYTES;
            crc.update(chunk.duplicate());
            for (; remaining > 0 && chunk.remaining() >= ENTRY_BYTES; remaining--) {
                ProducerEntry entry = entry(chunk);
                if (previous != null && previous.producerId() == entry.producerId()) {
                    entry.prependBatches(previous);
                } else if (previous != null) {
                    onEntry.accept(previous);
                }
                previous = entry;
            }
        }
        if (previous != null) {
            onEntry.accept(previous);
        }
        return remaining == 0 && (int) crc.getValue() == storedCrc;
    }

    private static ProducerEntry entry(ByteBuffer bytes) {
        long producerId = bytes.getLong();
        short epoch = bytes.getShort();
        int lastSequence = bytes.getInt();
        long lastOffset = bytes.getLong();
        int offsetDelta = bytes.getInt();
        long timestampMs = bytes.getLong();
        int coordinatorEpoch = bytes.getInt();
        long transactionFirstOffset = bytes.getLong();
        var entry =
                new ProducerEntry(
                        producerId,
                        epoch,
                        coordinatorEpoch,
                        timestampMs,
                        Math.max(-1, transactionFirstOffset));
        if (lastOffset >= 0 && epoch != BatchLayout.NO_PRODUCER_EPOCH) {
            entry.addBatch(
                    epoch, new SequenceRange(lastSequence, lastOffset, offsetDelta, timestampMs));
        }
        return entry;
    }

    private static int crc(byte[] content) {
        var crc = new CRC32C();
        crc.update(content, ENTRIES_AT, content.length - ENTRIES_AT);
        return (int) crc.getValue();
    }
}
