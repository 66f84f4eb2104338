package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A file in the partition directory that lists the log's closed, flushed segments. It lets
/// [LostRecords] distinguish a lost segment from an offset gap that compaction or mirroring has
/// left, after any kind of shutdown or crash. Immutable.
///
/// The file may lag behind the log, but never lists more than the log has: an entry is durably
/// reduced or removed before its segment is shortened or deleted. Brokers that do not maintain the
/// file delete it; see [SegmentFiles#INVENTORY].
///
/// ```
/// version int8 | entries | crc uint32, CRC32C of all preceding bytes
/// entry: base offset int64 | size int32 | aborted transactions int32
/// ```
///
/// @param entries the segments by base offset. The last entry has size 0, and only records the base
///   offset of the segment that follows the flushed ones
public record SegmentInventory(NavigableMap<Long, Entry> entries) {
    public static final SegmentInventory EMPTY =
            new SegmentInventory(Collections.emptyNavigableMap());

    private static final Logger log = LoggerFactory.getLogger(SegmentInventory.class);
    private static final byte VERSION = 0;
    private static final int ENTRY_BYTES = Long.BYTES + 2 * Integer.BYTES;
    private static final int FRAME_BYTES = Byte.BYTES + Integer.BYTES;

    /// The file size and number of aborted transactions that were recorded for a flushed segment. A
    /// segment that now has less has lost data.
    public record Entry(int sizeBytes, int abortedTransactions) {
        private static final Entry NONE = new Entry(0, 0);

        private static Entry of(Segment segment) {
            return new Entry(segment.sizeBytes(), segment.transactionIndex().count());
        }

        private Entry min(Entry other) {
            return new Entry(
                    Math.min(sizeBytes, other.sizeBytes),
                    Math.min(abortedTransactions, other.abortedTransactions));
        }
    }

    /// Returns an inventory of those `segments` that are closed and flushed.
    ///
    /// @param segments consecutive segments; the last counts as active
    /// @param flushedOffset the segments that end at or before this offset are durable, with their
    ///   indexes
    public static SegmentInventory of(List<Segment> segments, long flushedOffset) {
        var entries = new TreeMap<Long, Entry>();
        for (int i = 1; i < segments.size() && segments.get(i).baseOffset() <= flushedOffset; i++) {
            entries.put(segments.get(i - 1).baseOffset(), Entry.of(segments.get(i - 1)));
            entries.put(segments.get(i).baseOffset(), Entry.NONE);
        }
        return entries.isEmpty() ? EMPTY : new SegmentInventory(entries);
    }

    /// Returns the base offset of the segment after the last one that is recorded as flushed, or -1
    /// if none is recorded.
    public long endOffset() {
        return entries.isEmpty() ? -1 : entries.lastKey();
    }

    /// Returns the recorded sizes of the segment at `baseOffset`, or an entry of size 0 if this
    /// inventory of flushed segments lacks it.
    public Entry entry(long baseOffset) {
        return entries.getOrDefault(baseOffset, Entry.NONE);
    }

    /// Whether the segment at `baseOffset` is recorded as flushed and not empty, so that its `.log`
    /// file must exist.
    public boolean expects(long baseOffset) {
        return entry(baseOffset).sizeBytes() > 0;
    }

    /// Returns this list of flushed segments reduced to a log that consists of `segments`: without
    /// entries outside their offset range, and with no entry larger than its segment.
    public SegmentInventory limitedTo(List<Segment> segments) {
        SegmentInventory other = of(segments, endOffset());
        if (other.entries.isEmpty()) {
            return EMPTY;
        }
        var common =
                new TreeMap<>(
                        entries.subMap(other.entries.firstKey(), true, other.endOffset(), true));
        common.replaceAll((baseOffset, entry) -> entry.min(other.entry(baseOffset)));
        return new SegmentInventory(common);
    }

    /// Returns this list of flushed segments, or [#EMPTY] if its offset range contains a `.log`
    /// file that it does not list, as when an operator has replaced the files with those of another
    /// replica.
    ///
    /// @param found the base offsets of the `.log` files
    public SegmentInventory ifDescribes(NavigableSet<Long> found) {
        return entries.isEmpty()
                        || entries.keySet()
                                .containsAll(found.subSet(entries.firstKey(), endOffset()))
                ? this
                : EMPTY;
    }

    public static Path file(Path directory) {
        return directory.resolve(SegmentFiles.INVENTORY);
    }

    /// Reads the file that lists the flushed segments of a partition directory. The file must
    /// exist.
    ///
    /// @return [#EMPTY] if the file is corrupt
    public static SegmentInventory read(Disk disk, Path directory) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(disk.read(file(directory)));
        if (bytes.limit() % ENTRY_BYTES != FRAME_BYTES
                || bytes.get() != VERSION
                || bytes.getInt(bytes.limit() - Integer.BYTES) != crc(bytes.array())) {
            log.info(
                    "Ignoring the incomplete or corrupt segment inventory {}. It will be written again",
                    file(directory));
            return EMPTY;
        }
        var entries = new TreeMap<Long, Entry>();
        while (bytes.remaining() >= ENTRY_BYTES) {
            entries.put(bytes.getLong(), new Entry(bytes.getInt(), bytes.getInt()));
        }
        return new SegmentInventory(entries);
    }

    /// Durably overwrites the file that lists the flushed segments, as is required before one of
    /// them is shortened or deleted. If the disk is full, deletes the file instead, because a full
    /// disk must not prevent the removal of segments.
    ///
    /// @return the inventory that is now stored
    public SegmentInventory writeOrDelete(Disk disk, Path directory) throws IOException {
        Path file = file(directory);
        try {
            disk.writeAtomically(file, encode());
            return this;
        } catch (IOException e) {
            if (!DiskFailureKind.of(e).isTransient()) {
                throw e;
            }
            log.debug("Failed to write {}, deleting it instead: {}", file, e.toString());
            disk.delete(Disk.staged(file));
            disk.delete(file);
            disk.syncDirectory(directory);
            return EMPTY;
        }
    }

    public byte[] encode() {
        var bytes = ByteBuffer.allocate(FRAME_BYTES + ENTRY_BYTES * entries.size()).put(VERSION);
        entries.forEach((baseOffset, entry) ->
                bytes.putLong(baseOffset)
                        .putInt(entry.sizeBytes)
                        .putInt(entry.abortedTransactions));
        return bytes.putInt(crc(bytes.array())).array();
    }

    private static int crc(byte[] content) {
        var crc = new CRC32C();
        crc.update(content, 0, content.length - Integer.BYTES);
        return (int) crc.getValue();
    }
}
