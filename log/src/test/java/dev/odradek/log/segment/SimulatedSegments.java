package dev.odradek.log.segment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.record.EmptiedBatch;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// Creates segments on a simulated disk, without a log. Closing checks that every file lease was
/// released.
public final class SimulatedSegments implements AutoCloseable {
    public static final Path DIRECTORY = Path.of("/orders-0");

    /// The index interval that gives every batch but the first an entry.
    public static final int DENSE = 0;

    /// The index interval that gives no batch an entry.
    public static final int UNINDEXED = Integer.MAX_VALUE;

    public final SimDisk disk;
    public final HandleCache handles;
    private int reads;

    public SimulatedSegments() {
        this(new SimDisk(new SplittableRandom(1), new SimClock(), MetadataOrder.ANY));
    }

    public SimulatedSegments(SimDisk disk) {
        this.disk = disk;
        this.handles = new HandleCache(disk.mount(), 10_000);
        createDirectory(DIRECTORY);
        disk.onCall((call, _) -> reads += call == DiskCall.READ ? 1 : 0);
    }

    /// Creates a top-level directory durably.
    public void createDirectory(Path directory) {
        try {
            disk.mount().createDirectories(directory);
            disk.mount().syncDirectory(Path.of("/"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Creates an active segment, replacing any with the same base offset.
    public Segment create(long baseOffset, int indexIntervalBytes, ByteBuf... batches)
            throws IOException {
        var segment = new Segment(handles, DIRECTORY, baseOffset, 0, 0);
        segment.file().create();
        append(segment, indexIntervalBytes, batches);
        return segment;
    }

    public static void append(Segment segment, int indexIntervalBytes, ByteBuf... batches)
            throws IOException {
        for (ByteBuf batch : batches) {
            segment.write(batch);
            segment.indexed(new RecordBatchView().wrap(batch, 0), indexIntervalBytes);
        }
    }

    /// Writes the index entries so far, and restores the segment from its files.
    public Segment reopen(Segment segment) throws IOException {
        segment.indexes().write();
        var reopened = new Segment(handles, DIRECTORY, segment.baseOffset(), 0, 0);
        SegmentRecovery.open(reopened);
        return reopened;
    }

    public void overwrite(Path file, int position, ByteBuf bytes) throws IOException {
        try (DiskFile opened = disk.mount().open(file, Disk.Access.WRITE)) {
            opened.write(ByteBuffer.wrap(ByteBufUtil.getBytes(bytes)), position);
        }
    }

    public void shorten(Path file, int sizeBytes) throws IOException {
        try (DiskFile opened = disk.mount().open(file, Disk.Access.UPDATE)) {
            opened.truncate(sizeBytes);
        }
    }

    /// Returns the number of reads since the previous call.
    public int takeReads() {
        int taken = reads;
        reads = 0;
        return taken;
    }

    /// Returns the header that compaction leaves of a batch.
    public static ByteBuf emptied(ByteBuf batch) {
        ByteBuf header = Unpooled.buffer();
        EmptiedBatch.write(new RecordBatchView().wrap(batch, 0), header);
        return header;
    }

    /// Returns a message of magic 0, which has no timestamp.
    public static ByteBuf legacy(long offset, @Nullable String key, @Nullable String value) {
        var record =
                new SimpleRecord(
                        key == null ? null : key.getBytes(UTF_8),
                        value == null ? null : value.getBytes(UTF_8));
        return Unpooled.copiedBuffer(
                MemoryRecords.withRecords((byte) 0, offset, Compression.NONE, record).buffer());
    }

    @Override
    public void close() {
        handles.close();
        assertThat(disk.openFiles()).as("leased files").isEmpty();
    }
}
