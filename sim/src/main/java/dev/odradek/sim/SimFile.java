package dev.odradek.sim;

import dev.odradek.base.check.Invariant;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.random.RandomGenerator;

/// The content of a file, both in the page cache and on the device.
///
/// The device writes whole sectors independently. After a power cut, each sector therefore holds
/// its state at the last sync or after any later write, regardless of its neighbors, and the file
/// length is that of any of those moments. Bytes that were never written read as zero.
final class SimFile extends SimNode {
    static final int SECTOR_BYTES = 512;
    static final int PAGE_BYTES = 4096;

    /// A change since the last sync: either a write of `bytes` at `position`, or a truncation at
    /// `position`.
    private record Change(int position, byte[] bytes, boolean isTruncation) {}

    // Both arrays hold only zeros after their content.
    private byte[] live = new byte[0];
    private int liveBytes;
    private byte[] durable = new byte[0];
    private int durableBytes;
    private final List<Change> changes = new ArrayList<>();
    // Pages that are not in the page cache.
    private final BitSet evictedPages = new BitSet();
    // The ranges that were sent with zero copy, and have not been read yet.
    final List<SharedPages> sharedPages = new ArrayList<>();
    final FailedWrites failedWrites = new FailedWrites();
    final SimVolume volume;
    long modifiedMs;
    // The number of live directory entries for this file: 0 or 1.
    int links;

    SimFile(long id, SimVolume volume) {
        super(id);
        this.volume = volume;
    }

    int sizeBytes() {
        return liveBytes;
    }

    byte[] durableContent() {
        return Arrays.copyOf(durable, durableBytes);
    }

    byte[] liveContent() {
        return Arrays.copyOf(live, liveBytes);
    }

    boolean holds(int position, ByteBuf bytes) {
        return position + bytes.readableBytes() <= liveBytes
                && bytes.equals(Unpooled.wrappedBuffer(live, position, bytes.readableBytes()));
    }

    boolean isDirty() {
        return !changes.isEmpty();
    }

    /// Evicts all pages from the page cache.
    void evict() {
        evictedPages.set(0, (liveBytes + PAGE_BYTES - 1) / PAGE_BYTES);
    }

    boolean isResident(long position, long sizeBytes) {
        if (position + sizeBytes > liveBytes) {
            return false;
        }
        int page = evictedPages.nextSetBit((int) (position / PAGE_BYTES));
        return page < 0 || page > (position + sizeBytes - 1) / PAGE_BYTES;
    }

    /// Returns whether reading the range, up to the end of the file, needs the device.
    boolean isCold(long position, long sizeBytes) {
        long end = Math.min(position + sizeBytes, liveBytes);
        return position < end && !isResident(position, end - position);
    }

    /// Loads the pages of the range into memory.
    ///
    /// @return whether any page was missing
    boolean load(long position, long sizeBytes) {
        if (!isCold(position, sizeBytes)) {
            return false;
        }
        long end = Math.min(position + sizeBytes, liveBytes);
        evictedPages.clear((int) (position / PAGE_BYTES), (int) ((end - 1) / PAGE_BYTES) + 1);
        return true;
    }

    int read(ByteBuffer target, long position) {
        int count = (int) Math.max(0, Math.min(target.remaining(), liveBytes - position));
        if (count > 0) {
            target.put(live, (int) position, count);
        }
        return count;
    }

    void write(byte[] bytes, long position) {
        Invariant.check(
                position + bytes.length <= Integer.MAX_VALUE / 2,
                "a simulated file of %d bytes is too large",
                position + bytes.length);
        if (bytes.length == 0) {
            return;
        }
        var change = new Change((int) position, bytes, false);
        changes.add(change);
        version++;
        live = ensureCapacity(live, change.position + bytes.length);
        System.arraycopy(bytes, 0, live, change.position, bytes.length);
        liveBytes = Math.max(liveBytes, change.position + bytes.length);
        // A write goes through the page cache.
        sharedPages.forEach(pages -> pages.onWrite(change.position, bytes));
        load(position, bytes.length);
    }

    void truncate(long sizeBytes) {
        if (sizeBytes < liveBytes) {
            changes.add(new Change((int) sizeBytes, new byte[0], true));
            version++;
            Arrays.fill(live, (int) sizeBytes, liveBytes, (byte) 0);
            liveBytes = (int) sizeBytes;
            sharedPages.forEach(pages -> pages.onTruncation(liveBytes));
        }
    }

    void flip(long bit) {
        int at = (int) (bit / 8);
        byte mask = (byte) (1 << (bit % 8));
        live[at] ^= mask;
        if (at < durableBytes) {
            durable[at] ^= mask;
        }
    }

    /// Makes all changes durable. Data that a failed sync dropped stays lost, unless it shares a
    /// sector with a change.
    void force() {
        if (!changes.isEmpty()) {
            durable = ensureCapacity(durable, liveBytes);
            BitSet touched = touchedSectors();
            for (int s = touched.nextSetBit(0); s >= 0; s = touched.nextSetBit(s + 1)) {
                copySector(s, live, liveBytes);
            }
            if (liveBytes < durableBytes) {
                Arrays.fill(durable, liveBytes, durableBytes, (byte) 0);
            }
            durableBytes = liveBytes;
            changes.clear();
        }
    }

    /// Simulates a failed sync: any subset of the sectors is persisted and, as on Linux, the others
    /// are marked as clean.
    void failForce(RandomGenerator random) {
        persistRandomly(random);
        changes.clear();
        failedWrites.add();
    }

    /// Simulates a power cut.
    void crash(RandomGenerator random) {
        persistRandomly(random);
        version += changes.isEmpty() ? 0 : 1;
        changes.clear();
        sharedPages.clear();
        live = durable.clone();
        liveBytes = durableBytes;
    }

    private void persistRandomly(RandomGenerator random) {
        if (changes.isEmpty()) {
            return;
        }
        int count = changes.size();
        int style = random.nextInt(4);
        int common = style == 0 ? 0 : style == 1 ? count : random.nextInt(count + 1);
        byte[] before = durable;
        int size = sizeAfter(moment(style, common, count, random));
        durable = ensureCapacity(durable.clone(), size);
        BitSet touched = touchedSectors();
        for (int s = touched.nextSetBit(0); s >= 0; s = touched.nextSetBit(s + 1)) {
            byte[] sector = sectorAfter(s, before, moment(style, common, count, random));
            int from = s * SECTOR_BYTES;
            if (from < durable.length) {
                int bytes = Math.min(SECTOR_BYTES, durable.length - from);
                System.arraycopy(sector, 0, durable, from, bytes);
            }
        }
        durableBytes = size;
        Arrays.fill(durable, durableBytes, durable.length, (byte) 0);
    }

    /// Returns how many of the changes reached a sector: none, all, about as many as the other
    /// sectors, or any number.
    private static int moment(int style, int common, int count, RandomGenerator random) {
        return switch (style) {
            case 0, 1 -> common;
            case 2 -> Math.min(count, common + random.nextInt(2));
            default -> random.nextInt(count + 1);
        };
    }

    private int sizeAfter(int changeCount) {
        int size = durableBytes;
        for (Change change : changes.subList(0, changeCount)) {
            size =
                    change.isTruncation
                            ? Math.min(size, change.position)
                            : Math.max(size, change.position + change.bytes.length);
        }
        return size;
    }

    private byte[] sectorAfter(int number, byte[] before, int changeCount) {
        byte[] sector = new byte[SECTOR_BYTES];
        int from = number * SECTOR_BYTES;
        if (from < before.length) {
            System.arraycopy(before, from, sector, 0, Math.min(SECTOR_BYTES, before.length - from));
        }
        for (Change change : changes.subList(0, changeCount)) {
            int first = Math.max(change.position, from);
            int end =
                    change.isTruncation
                            ? from + SECTOR_BYTES
                            : Math.min(change.position + change.bytes.length, from + SECTOR_BYTES);
            if (first >= end) {
                continue;
            }
            if (change.isTruncation) {
                Arrays.fill(sector, first - from, end - from, (byte) 0);
            } else {
                System.arraycopy(
                        change.bytes, first - change.position, sector, first - from, end - first);
            }
        }
        return sector;
    }

    private BitSet touchedSectors() {
        var touched = new BitSet();
        int end = Math.max(durableBytes, liveBytes);
        for (Change change : changes) {
            end = Math.max(end, change.position + change.bytes.length);
        }
        for (Change change : changes) {
            int until = change.isTruncation ? end : change.position + change.bytes.length;
            if (until > change.position) {
                touched.set(change.position / SECTOR_BYTES, (until - 1) / SECTOR_BYTES + 1);
            }
        }
        return touched;
    }

    private void copySector(int number, byte[] source, int sourceBytes) {
        int from = number * SECTOR_BYTES;
        int bytes = Math.min(SECTOR_BYTES, sourceBytes - from);
        if (bytes > 0) {
            System.arraycopy(source, from, durable, from, bytes);
        }
    }

    private static byte[] ensureCapacity(byte[] bytes, int size) {
        return bytes.length >= size ? bytes : Arrays.copyOf(bytes, Math.max(size, size * 3 / 2));
    }
}
