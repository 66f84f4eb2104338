package dev.odradek.broker.simulation;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.sim.SimVolume;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.BatchLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

/// A segment with damage that a broker keeps until it or an operator repairs it, and its backup.
final class DamagedSegment {
    final ClusterNode node;
    final TopicPartition partition;
    private final StoredBatch batch;
    private final Kind kind;
    private final byte[] backup;
    private final byte[] header;

    enum Kind {
        WRONG_CHECKSUM,
        ZEROED_HEADER,
        /// A closed segment ends before the batch, or is missing if that is its first one.
        SHORTENED
    }

    DamagedSegment(ClusterNode node, TopicPartition partition, StoredBatch batch, Kind kind) {
        this.node = node;
        this.partition = partition;
        this.batch = batch;
        this.kind = kind;
        this.backup = requireNonNull(node.machine.disk().peek(batch.file()));
        this.header =
                kind == Kind.ZEROED_HEADER ? new byte[BatchLayout.HEADER_BYTES] : headerIn(backup);
        if (kind == Kind.WRONG_CHECKSUM) {
            header[BatchLayout.CRC_AT] ^= 1;
        }
    }

    private byte[] headerIn(byte[] content) {
        return Arrays.copyOfRange(
                content, batch.position(), batch.position() + BatchLayout.HEADER_BYTES);
    }

    void inflict(Disk disk) throws IOException {
        if (kind != Kind.SHORTENED) {
            write(disk, header);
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

    long baseOffset() {
        return batch.baseOffset();
    }

    /// Whether the damage has outlasted recovery, truncations and deletions. The broker must have
    /// loaded the log.
    boolean remains() {
        byte[] content = node.machine.disk().peek(batch.file());
        if (content == null) {
            return false;
        }
        // A broker that notices a shortened segment at startup marks it with one more byte.
        return kind == Kind.SHORTENED
                ? content.length == batch.position() + 1
                        || (content.length == batch.position() && isFollowedByGap())
                : content.length >= batch.end() && Arrays.equals(header, headerIn(content));
    }

    private boolean isFollowedByGap() {
        return ReplicaFiles.segments(node.machine.disk(), requireNonNull(batch.file().getParent()))
                .stream()
                .filter(file -> file.compareTo(batch.file()) > 0)
                .limit(1)
                .anyMatch(next -> ReplicaFiles.baseOffset(next) > batch.baseOffset());
    }

    boolean isAccessible() {
        return !node.machine.disk().volumeOf(batch.file()).isBroken();
    }

    /// Whether the disk can hold the patch and the repaired segment, and keep 1 % free.
    boolean hasSpaceForCopy() {
        SimVolume volume = node.machine.disk().volumeOf(batch.file());
        byte[] content = node.machine.disk().peek(batch.file());
        long sizeBytes = Math.max(backup.length, content == null ? 0 : content.length);
        return volume.freeBytes() >= 2 * sizeBytes + volume.capacityBytes() / 100;
    }

    void restore(Disk disk) throws IOException {
        write(
                disk,
                kind == Kind.SHORTENED
                        ? Arrays.copyOfRange(backup, batch.position(), backup.length)
                        : headerIn(backup));
    }

    private void write(Disk disk, byte[] bytes) throws IOException {
        try (DiskFile file = disk.open(batch.file(), Disk.Access.UPDATE)) {
            file.write(ByteBuffer.wrap(bytes), batch.position());
        }
    }

    static void truncate(Disk disk, Path path, long sizeBytes) throws IOException {
        try (DiskFile file = disk.open(path, Disk.Access.UPDATE)) {
            file.truncate(sizeBytes);
        }
    }

    @Override
    public String toString() {
        return kind + " at " + batch + " of " + node;
    }
}
