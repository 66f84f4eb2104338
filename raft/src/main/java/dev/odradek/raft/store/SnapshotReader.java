package dev.odradek.raft.store;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.raft.record.MalformedRecordException;
import dev.odradek.raft.record.RecordSerde;
import dev.odradek.raft.record.UnsupportedRecordException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/// Reads a file in the format of [SnapshotWriter], one batch at a time. A file without a header or
/// a footer is rejected.
public final class SnapshotReader implements Iterator<MetadataBatch>, AutoCloseable {
    private static final int PREFIX_BYTES = Long.BYTES + Integer.BYTES;

    private final Path path;
    private final DiskFile file;
    private final RecordSerde.Filter filter;
    private final long sizeBytes;
    private long position;
    private boolean footerSeen;
    private @Nullable MetadataBatch next;
    private long lastContainedLogTimestampMs;

    private SnapshotReader(Path path, DiskFile file, RecordSerde.Filter filter) throws IOException {
        this.filter = filter;
        this.path = path;
        this.file = file;
        this.sizeBytes = file.sizeBytes();
    }

    /// Opens the file and reads its header.
    ///
    /// @throws MetadataFileException if the file has no header
    public static SnapshotReader open(Disk disk, Path path) throws IOException {
        return open(disk, path, RecordSerde.Filter.ALL);
    }

    /// Like [#open(Disk, Path)], but omits the data records that `filter` does not accept.
    static SnapshotReader open(Disk disk, Path path, RecordSerde.Filter filter) throws IOException {
        var reader = new SnapshotReader(path, disk.open(path, Disk.Access.READ), filter);
        boolean opened = false;
        try {
            reader.readHeader();
            opened = true;
            return reader;
        } finally {
            if (!opened) {
                reader.close();
            }
        }
    }

    /// Returns the append time of the last log record that the snapshot covers, in milliseconds
    /// since the Unix epoch, or 0 if unknown.
    public long lastContainedLogTimestampMs() {
        return lastContainedLogTimestampMs;
    }

    private void readHeader() throws IOException {
        MetadataBatch first = read();
        if (first == null
                || first.quorumRecords().isEmpty()
                || !(first.quorumRecords().getFirst() instanceof QuorumRecord.SnapshotHeader h)) {
            throw malformed("the file has no snapshot header", null);
        }
        lastContainedLogTimestampMs = h.lastContainedLogTimestampMs();
        next = first;
    }

    @Override
    public boolean hasNext() {
        if (next == null) {
            try {
                next = read();
            } catch (IOException e) {
                throw new UncheckedIOException(path + ": " + e.getMessage(), e);
            }
        }
        return next != null;
    }

    /// Returns the next batch. The first batch contains the header, and the last contains the
    /// footer.
    ///
    /// @throws MetadataFileException if the file is corrupt at this position
    @Override
    public MetadataBatch next() {
        MetadataBatch batch = hasNext() ? next : null;
        if (batch == null) {
            throw new NoSuchElementException();
        }
        next = null;
        return batch;
    }

    private @Nullable MetadataBatch read() throws IOException {
        if (position == sizeBytes) {
            if (!footerSeen) {
                throw malformed("the file ends without a snapshot footer", null);
            }
            return null;
        }
        long left = sizeBytes - position;
        if (left < PREFIX_BYTES) {
            throw malformed("the file is truncated at byte " + position, null);
        }
        var prefix = ByteBuffer.allocate(PREFIX_BYTES);
        file.read(prefix, position);
        int length = prefix.getInt(Long.BYTES);
        if (length <= 0 || length > left - PREFIX_BYTES) {
            throw malformed(
                    "the file has a batch with an invalid length at byte " + position, null);
        }
        var bytes = ByteBuffer.allocate(PREFIX_BYTES + length);
        file.read(bytes, position);
        ByteBuf batchBytes = Unpooled.wrappedBuffer(bytes.array());
        MetadataBatch batch;
        try {
            batch = BatchCodec.read(batchBytes, 0, filter);
        } catch (UnsupportedRecordException e) {
            throw MetadataFileException.unsupported(path, "byte " + position, e);
        } catch (MalformedRecordException e) {
            throw malformed("the file is corrupt at byte " + position + ": " + e.getMessage(), e);
        }
        for (QuorumRecord record : batch.quorumRecords()) {
            footerSeen |= record instanceof QuorumRecord.SnapshotFooter;
        }
        position += batch.sizeBytes();
        return batch;
    }

    private MetadataFileException malformed(String problem, @Nullable Throwable cause) {
        return cause == null
                ? new MetadataFileException(path, problem, MetadataFileException.RESTORE)
                : new MetadataFileException(path, problem, MetadataFileException.RESTORE, cause);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
