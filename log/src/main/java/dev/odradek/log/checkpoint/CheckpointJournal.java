package dev.odradek.log.checkpoint;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.FileStamp;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The file `.odradek-<checkpoint>-journal`, with the entries that were raised since an
/// [OffsetCheckpoint] was written. It makes an offset durable at a cost that does not depend on the
/// other partitions. It is a sequence of:
///
/// ```
/// length int32 | crc uint32, as in LogStartCopy | entries, in the format of the checkpoint
/// ```
///
/// Like a [LogStartCopy], it is void once anything has replaced the checkpoint. Readers stop at
/// invalid bytes, because an offset that is too low loses no record.
///
/// Not thread-safe.
public final class CheckpointJournal {
    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int BYTES_MAX = 16 * 1024 * 1024;
    private static final int CLOSED = -1;

    private final Disk disk;
    private final Path directory;
    private final Path checkpoint;
    private final Path file;

    // CLOSED unless this process has written the checkpoint, and every append since has succeeded.
    private int sizeBytes = CLOSED;
    private @Nullable FileStamp stamp;
    private boolean exists;
    private Set<TopicPartition> inDoubt = Set.of();

    /// @param fileNames those in the directory
    public CheckpointJournal(
            Disk disk, Path directory, OffsetCheckpoint kind, List<String> fileNames) {
        this.disk = disk;
        this.directory = directory;
        this.checkpoint = directory.resolve(kind.fileName());
        String name = ".odradek-" + kind.fileName() + "-journal";
        this.file = directory.resolve(name);
        this.exists = fileNames.contains(name);
    }

    public boolean exists() {
        return exists;
    }

    /// Returns the partitions of failed appends, whose entries the file may have nevertheless.
    public Set<TopicPartition> inDoubt() {
        return inDoubt;
    }

    /// Adds the valid entries to those of the checkpoint.
    public void applyTo(Map<TopicPartition, Long> offsets) throws IOException {

        if (!exists || !disk.exists(checkpoint)) {
            return;
        }
        FileStamp current = disk.stamp(checkpoint);
        ByteBuffer bytes = ByteBuffer.wrap(disk.read(file));
        while (bytes.remaining() >= HEADER_BYTES) {
            int length = bytes.getInt();
            int crc = bytes.getInt();
            if (length <= 0 || length > bytes.remaining()) {
                return;
            }
            byte[] content = new byte[length];
            bytes.get(content);
            if (crc != LogStartCopy.crc(current, content)) {
                return;
            }
            offsets.putAll(OffsetCheckpoint.parse(file, content));
        }
    }

    /// Appends entries durably.
    ///
    /// @return false if the checkpoint must be rewritten instead
    public boolean append(Map<TopicPartition, Long> raised) throws IOException {
        int position = sizeBytes;
        sizeBytes = CLOSED;
        if (position == CLOSED || position > BYTES_MAX || !disk.exists(checkpoint)) {
            return false;
        }
        FileStamp current = disk.stamp(checkpoint);
        if (position > 0 && !(current.equals(stamp) && disk.exists(file))) {
            return false;
        }
        stamp = current;
        exists = true;
        inDoubt = Set.copyOf(raised.keySet());
        byte[] content = OffsetCheckpoint.encode(raised);
        ByteBuffer bytes =
                ByteBuffer.allocate(HEADER_BYTES + content.length)
                        .putInt(content.length)
                        .putInt(LogStartCopy.crc(current, content))
                        .put(content);
        LogMoment.JOURNAL_APPENDING.reach();
        try (DiskFile opened = disk.open(file, Disk.Access.WRITE)) {
            opened.write(bytes.flip(), position);
            opened.force(true);
        }
        if (position == 0) {
            disk.syncDirectory(directory);
        }
        sizeBytes = position + bytes.capacity();
        inDoubt = Set.of();
        return true;
    }

    /// Called before the checkpoint is rewritten, which may fail halfway.
    public void close() {
        sizeBytes = CLOSED;
    }

    /// Starts an empty journal after the checkpoint was rewritten.
    public void reopen() throws IOException {
        if (exists) {
            LogMoment.JOURNAL_SUPERSEDED.reach();
            // Durably, because a later checkpoint might have the old stamp again.
            disk.delete(file);
            disk.syncDirectory(directory);
            exists = false;
        }
        sizeBytes = 0;
        inDoubt = Set.of();
    }
}
