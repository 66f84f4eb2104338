package dev.odradek.broker.simulation.fault;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.broker.simulation.node.StoredBatch;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.SimVolume;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/// A segment with damage that a broker keeps until it or an operator repairs it, and its backup.
public final class DamagedSegment {
    private static final int SECTOR_BYTES = 512;

    public final ClusterNode node;
    public final TopicPartition partition;
    private final StoredBatch batch;
    private final Kind kind;
    private final byte[] backup;
    private final byte[] damaged;
    private final boolean hadGaps;

    enum Kind {
        WRONG_CHECKSUM,
        WRONG_BASE_OFFSET,
        WRONG_LENGTH,
        ZEROED_HEADER,
        /// The zeros may reach into the following batches.
        ZEROED_SECTOR,
        /// A closed segment ends before the batch, or is missing if that is its first one.
        SHORTENED,
        /// Like [#SHORTENED], and the indexes of the segment are missing too.
        LOST;

        boolean shortens() {
            return this == SHORTENED || this == LOST;
        }
    }

    /// @param limit the position before which the damage ends
    DamagedSegment(
            ClusterNode node, TopicPartition partition, StoredBatch batch, int limit, Kind kind) {
        this.node = node;
        this.partition = partition;
        this.batch = batch;
        this.kind = kind;
        this.backup = requireNonNull(node.machine.disk().peek(batch.file()));
        this.hadGaps = hasGapsUntilNextSegment();
        int bytes = kind == Kind.ZEROED_SECTOR ? SECTOR_BYTES : BatchLayout.HEADER_BYTES;
        this.damaged =
                Arrays.copyOfRange(
                        backup, batch.position(), Math.min(limit, batch.position() + bytes));
        switch (kind) {
            case WRONG_CHECKSUM -> damaged[BatchLayout.CRC_AT] ^= 1;
            case WRONG_BASE_OFFSET -> damaged[BatchLayout.BASE_OFFSET_AT] ^= 1;
            case WRONG_LENGTH -> damaged[BatchLayout.LENGTH_AT] ^= 1;
            case ZEROED_HEADER, ZEROED_SECTOR -> Arrays.fill(damaged, (byte) 0);
            case SHORTENED, LOST -> {}
        }
    }

    private boolean hasGapsUntilNextSegment() {
        long offset = batch.gapOffset();
        BatchScanner scanner = scanBackup();
        while (scanner.next() && scanner.batch().baseOffset() == offset) {
            offset = scanner.batch().nextOffset();
        }
        return nextSegmentBeginsAfter(offset);
    }

    /// Whether the damage begins in a transaction marker after the offset.
    public boolean isInMarkerAfter(long offset) {
        BatchScanner scanner = scanBackup();
        return batch.baseOffset() > offset && scanner.next() && scanner.batch().isControl();
    }

    /// Scans the undamaged content, from the damaged batch on.
    private BatchScanner scanBackup() {
        return new BatchScanner().over(Unpooled.wrappedBuffer(backup).skipBytes(batch.position()));
    }

    private byte[] affectedIn(byte[] content) {
        return Arrays.copyOfRange(content, batch.position(), batch.position() + damaged.length);
    }

    void inflict(Disk disk) throws IOException {
        if (kind == Kind.LOST) {
            for (SegmentFiles.Kind index :
                    List.of(
                            SegmentFiles.Kind.OFFSET_INDEX,
                            SegmentFiles.Kind.TIME_INDEX,
                            SegmentFiles.Kind.TRANSACTION_INDEX)) {
                disk.delete(
                        batch.file()
                                .resolveSibling(
                                        SegmentFiles.name(
                                                ReplicaFiles.baseOffset(batch.file()), index)));
            }
        }
        if (!kind.shortens()) {
            write(disk, damaged);
        } else if (batch.position() > 0) {
            truncate(disk, batch.file(), batch.position());
        } else {
            disk.delete(batch.file());
        }
    }

    /// Inflicts [Kind#WRONG_CHECKSUM] without a disk call, which could fail or block.
    void flipChecksum() {
        try {
            node.machine.disk().flipBit(batch.file(), 8L * (batch.position() + BatchLayout.CRC_AT));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean hits(StoredBatch other) {
        return other.file().equals(batch.file())
                && other.position() >= batch.position()
                && (kind == Kind.LOST || other.position() < batch.position() + damaged.length);
    }

    /// Whether the damage has outlasted recovery, truncations and deletions. The broker must have
    /// loaded the log.
    public boolean remains() {
        byte[] content = node.machine.disk().peek(batch.file());
        if (content == null) {
            return false;
        }
        // A broker that notices a shortened segment at startup marks it with one more byte. Its
        // repair
        // adds nothing if the records are deleted.
        return kind.shortens()
                ? content.length == batch.position() + 1
                        || (content.length == batch.position()
                                && nextSegmentBeginsAfter(
                                        Math.max(batch.baseOffset(), logStartOn(node))))
                : content.length >= batch.end() && Arrays.equals(damaged, affectedIn(content));
    }

    /// Whether a mirror has lost a range with offset gaps. A broker does not fill a range of
    /// unknown size with such batches, because their replica may have lost records too.
    public boolean hasLostGaps() {
        return kind.shortens()
                && hadGaps
                && partition.topic().startsWith(ClusterPlan.MIRROR_PREFIX);
    }

    private boolean nextSegmentBeginsAfter(long offset) {
        return ReplicaFiles.segments(node.machine.disk(), requireNonNull(batch.file().getParent()))
                .stream()
                .filter(file -> file.compareTo(batch.file()) > 0)
                .limit(1)
                .anyMatch(next -> ReplicaFiles.baseOffset(next) > offset);
    }

    /// A replaced leader may have served a DeleteRecords request that its successor never got.
    public boolean isDeletedOnlyOn(ClusterNode other) {
        return isDeletedOn(other) && !isDeletedOn(node);
    }

    private boolean isDeletedOn(ClusterNode host) {
        return logStartOn(host) > batch.baseOffset();
    }

    private long logStartOn(ClusterNode host) {
        return host.partitions().stream()
                .filter(each -> each.topicPartition().equals(partition))
                .mapToLong(each -> each.log().logStartOffset())
                .max()
                .orElse(0);
    }

    boolean isAccessible() {
        return !node.machine.disk().volumeOf(batch.file()).isBroken();
    }

    /// Whether the disk can hold the patch and the repaired segment, and keep 1 % free.
    public boolean hasSpaceForCopy() {
        SimVolume volume = node.machine.disk().volumeOf(batch.file());
        byte[] content = node.machine.disk().peek(batch.file());
        long sizeBytes = Math.max(backup.length, content == null ? 0 : content.length);
        return volume.freeBytes() >= 2 * sizeBytes + volume.capacityBytes() / 100;
    }

    public void restore(Disk disk) throws IOException {
        write(
                disk,
                kind.shortens()
                        ? Arrays.copyOfRange(backup, batch.position(), backup.length)
                        : affectedIn(backup));
    }

    private void write(Disk disk, byte[] bytes) throws IOException {
        try (DiskFile file = disk.open(batch.file(), Disk.Access.UPDATE)) {
            file.write(ByteBuffer.wrap(bytes), batch.position());
        }
    }

    public static void truncate(Disk disk, Path path, long sizeBytes) throws IOException {
        try (DiskFile file = disk.open(path, Disk.Access.UPDATE)) {
            file.truncate(sizeBytes);
        }
    }

    @Override
    public String toString() {
        return kind + " at " + batch + " of " + node;
    }
}
