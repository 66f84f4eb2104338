package dev.odradek.broker.repair;

import static dev.odradek.wire.record.BatchLayout.CRC_AT;
import static dev.odradek.wire.record.BatchLayout.LEADER_EPOCH_AT;
import static dev.odradek.wire.record.BatchLayout.LENGTH_AT;
import static dev.odradek.wire.record.BatchLayout.MAGIC_AT;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// The kinds of damage to a segment. Each starts at a given batch.
enum Damage {
    PAYLOAD_BIT,
    LENGTH_BIT,
    MAGIC_BIT,
    BASE_OFFSET_BIT,
    EPOCH_BIT,
    ZEROS,
    SHORTENED,
    DELETED,
    OFFSET_INDEX_BIT,
    TIME_INDEX_BIT,
    TRANSACTION_INDEX_BIT,
    TRANSACTION_INDEX_DELETED;

    private static final int ZEROED_BYTES = 400;

    /// A batch in a `.log` file.
    record Batch(long baseOffset, long nextOffset, int position, int end) {}

    static List<Batch> batchesIn(byte[] content) {
        var batches = new ArrayList<Batch>();
        var scanner = new BatchScanner().over(Unpooled.wrappedBuffer(content));
        while (scanner.next()) {
            var batch = scanner.batch();
            batches.add(
                    new Batch(batch.baseOffset(), batch.nextOffset(), batch.at(), batch.endAt()));
        }
        return batches;
    }

    /// Returns the batches of a segment that this damage would destroy.
    List<Batch> victims(List<Batch> segment, Batch first) {
        return switch (this) {
            case PAYLOAD_BIT, LENGTH_BIT, MAGIC_BIT, BASE_OFFSET_BIT, EPOCH_BIT -> List.of(first);
            case ZEROS ->
                    segment.stream()
                            .filter(each ->
                                    each.end() > first.position()
                                            && each.position() < first.position() + ZEROED_BYTES)
                            .toList();
            case SHORTENED -> segment.subList(segment.indexOf(first), segment.size());
            case DELETED -> segment;
            case OFFSET_INDEX_BIT,
                    TIME_INDEX_BIT,
                    TRANSACTION_INDEX_BIT,
                    TRANSACTION_INDEX_DELETED ->
                    List.of();
        };
    }

    /// Inflicts the damage durably.
    void inflict(Replica replica, long segment, Batch batch, RandomGenerator random)
            throws IOException {
        Disk disk = replica.disk();
        Path log = Replica.file(segment, Kind.LOG);
        int at = batch.position();
        switch (this) {
            case PAYLOAD_BIT -> flip(replica, log, at + CRC_AT, batch.end(), random);
            case LENGTH_BIT -> flip(replica, log, at + LENGTH_AT, at + LEADER_EPOCH_AT, random);
            case MAGIC_BIT -> flip(replica, log, at + MAGIC_AT, at + CRC_AT, random);
            case BASE_OFFSET_BIT -> flip(replica, log, at, at + LENGTH_AT, random);
            // An epoch that changes to that of a neighbor goes unnoticed.
            case EPOCH_BIT -> flip(replica, log, at + LEADER_EPOCH_AT, at + MAGIC_AT - 1, random);
            case ZEROS, SHORTENED -> {
                try (DiskFile file = disk.open(log, Disk.Access.UPDATE)) {
                    if (this == ZEROS) {
                        file.write(
                                ByteBuffer.allocate(
                                        (int) Math.min(ZEROED_BYTES, file.sizeBytes() - at)),
                                at);
                    } else {
                        file.truncate(random.nextBoolean() ? at : random.nextInt(at, batch.end()));
                    }
                    file.force(true);
                }
            }
            case DELETED -> disk.delete(log);
            case OFFSET_INDEX_BIT ->
                    flipAny(replica, Replica.file(segment, Kind.OFFSET_INDEX), random);
            case TIME_INDEX_BIT -> flipAny(replica, Replica.file(segment, Kind.TIME_INDEX), random);
            case TRANSACTION_INDEX_BIT ->
                    flipAny(replica, Replica.file(segment, Kind.TRANSACTION_INDEX), random);
            case TRANSACTION_INDEX_DELETED ->
                    disk.delete(Replica.file(segment, Kind.TRANSACTION_INDEX));
        }
        disk.syncDirectory(Replica.DIRECTORY);
    }

    private static void flipAny(Replica replica, Path file, RandomGenerator random)
            throws IOException {
        if (replica.machine.disk().peek(file) instanceof byte[] content && content.length > 0) {
            flip(replica, file, 0, content.length, random);
        }
    }

    private static void flip(
            Replica replica, Path file, int from, int until, RandomGenerator random)
            throws IOException {
        replica.machine.disk().flipBit(file, random.nextLong(8L * from, 8L * until));
    }
}
