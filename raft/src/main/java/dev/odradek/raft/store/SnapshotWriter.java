package dev.odradek.raft.store;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.RecordSerde;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.RecordBatchBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes a snapshot, or another file in the same format:
///
/// ```
/// control batch: SnapshotHeader, and with kraft.version 1 also KRaftVersion and Voters
/// data batches
/// control batch: SnapshotFooter
/// ```
///
/// Offsets start at 0. The data goes to a temporary file, which is renamed atomically once it is
/// durable. Source: Kafka classes RecordsSnapshotWriter, BatchFileWriter.
public final class SnapshotWriter implements AutoCloseable {
    private final Disk disk;
    private final Path partial;
    private final Path target;
    private final int epoch;
    private final long nowMs;
    private final int batchBytesMax;
    private final DiskFile file;
    private final ByteBuf bytes = Unpooled.buffer();
    private final ByteBuf value = Unpooled.buffer();
    private @Nullable RecordBatchBuilder batch;
    private long nextOffset;
    private long sizeBytes;
    private boolean ended;

    /// @param partial the temporary file; replaced if it exists
    /// @param target the final path
    /// @param epoch the epoch of all batches
    /// @param nowMs the timestamp of all batches, in milliseconds since the Unix epoch
    /// @param batchBytesMax the maximum size of a data batch
    SnapshotWriter(Disk disk, Path partial, Path target, int epoch, long nowMs, int batchBytesMax)
            throws IOException {
        this.disk = disk;
        this.partial = partial;
        this.target = target;
        this.epoch = epoch;
        this.nowMs = nowMs;
        this.batchBytesMax = batchBytesMax;
        disk.delete(partial);
        this.file = disk.open(partial, Disk.Access.CREATE);
    }

    /// Writes the header. Must be called first.
    ///
    /// @param kraftVersion if 0, neither the version nor the voters are written
    /// @param voters null if the log has no voter set
    void header(long lastContainedLogTimestampMs, short kraftVersion, @Nullable VoterSet voters)
            throws IOException {
        var records = new ArrayList<QuorumRecord>();
        records.add(new QuorumRecord.SnapshotHeader(lastContainedLogTimestampMs));
        if (kraftVersion >= 1) {
            records.add(new QuorumRecord.KraftVersion(kraftVersion));
            if (voters != null) {
                records.add(new QuorumRecord.Voters(voters));
            }
        }
        control(records);
    }

    /// Appends records, and starts a new batch whenever the current one is full.
    ///
    /// @throws dev.odradek.wire.codec.UnsupportedVersionException if a record's version cannot
    ///   represent its message
    public void append(List<VersionedRecord> records) throws IOException {
        Invariant.check(!ended, "append to %s after it was finished or closed", target);
        for (VersionedRecord record : records) {
            value.clear();
            RecordSerde.write(record, value);
            append();
        }
    }

    private void append() throws IOException {
        RecordBatchBuilder current = batch;
        if (current != null
                && current.estimatedSizeBytesWith(nowMs, -1, value.readableBytes())
                        > batchBytesMax) {
            finishBatch();
            current = null;
        }
        if (current == null) {
            current = new RecordBatchBuilder(bytes, Codec.NONE);
            current.baseOffset(nextOffset).leaderEpoch(epoch);
            batch = current;
        }
        current.append(nowMs, null, value);
        nextOffset++;
    }

    /// Completes the snapshot. It is durable under its final name when this method returns.
    ///
    /// @return the size in bytes
    public long finish() throws IOException {
        finishBatch();
        control(List.of(new QuorumRecord.SnapshotFooter()));
        file.force(true);
        ended = true;
        file.close();
        disk.rename(partial, target);
        disk.syncDirectory(directoryOf(target));
        return sizeBytes;
    }

    private void control(List<QuorumRecord> records) throws IOException {
        BatchCodec.writeControl(bytes, nextOffset, epoch, nowMs, records);
        nextOffset += records.size();
        write();
    }

    private void finishBatch() throws IOException {
        RecordBatchBuilder current = batch;
        batch = null;
        if (current != null) {
            current.finish();
            write();
        }
    }

    private void write() throws IOException {
        int length = bytes.readableBytes();
        file.write(bytes.nioBuffer(), sizeBytes);
        sizeBytes += length;
        bytes.clear();
    }

    static Path directoryOf(Path file) {
        Path parent = file.toAbsolutePath().getParent();
        Invariant.check(parent != null, "%s has no parent directory", file);
        return parent == null ? file : parent;
    }

    /// Deletes an unfinished snapshot.
    @Override
    public void close() throws IOException {
        if (!ended) {
            ended = true;
            file.close();
            disk.delete(partial);
        }
    }
}
