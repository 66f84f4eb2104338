package dev.odradek.log.checkpoint;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.FileStamp;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The file `.odradek-log-starts`, a copy of `log-start-offset-checkpoint` with a checksum. One
/// wrong digit in that checkpoint would delete records on every replica.
///
/// ```
/// crc uint32, CRC32C of the checkpoint's FileStamp and its content | the content
/// ```
///
/// The copy is valid only while the checkpoint has the same stamp. A faulty disk leaves the stamp
/// as it is, but Kafka, an earlier release or an operator changes it. The copy is not synced,
/// because the checkpoint applies without it.
public final class LogStartCopy {
    private static final String FILE_NAME = ".odradek-log-starts";

    private LogStartCopy() {}

    /// @param offsets the content of the checkpoint
    public static void write(Disk disk, Path directory, Map<TopicPartition, Long> offsets)
            throws IOException {
        byte[] content = OffsetCheckpoint.encode(offsets);
        ByteBuffer bytes =
                ByteBuffer.allocate(Integer.BYTES + content.length)
                        .putInt(crc(disk.stamp(checkpoint(directory)), content))
                        .put(content);
        try (DiskFile file = disk.open(directory.resolve(FILE_NAME), Disk.Access.WRITE)) {
            file.write(bytes.flip(), 0);
            file.truncate(bytes.capacity());
        }
    }

    /// Returns the offsets that the checkpoint should have, or null if there is no valid copy.
    public static @Nullable Map<TopicPartition, Long> read(Disk disk, Path directory)
            throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!disk.exists(file) || !disk.exists(checkpoint(directory))) {
            return null;
        }
        byte[] bytes = disk.read(file);
        if (bytes.length < Integer.BYTES) {
            return null;
        }
        byte[] content = Arrays.copyOfRange(bytes, Integer.BYTES, bytes.length);
        return ByteBuffer.wrap(bytes).getInt() == crc(disk.stamp(checkpoint(directory)), content)
                ? OffsetCheckpoint.parse(file, content)
                : null;
    }

    private static Path checkpoint(Path directory) {
        return directory.resolve(OffsetCheckpoint.LOG_START.fileName());
    }

    static int crc(FileStamp stamp, byte[] content) {
        var crc = new CRC32C();
        crc.update(
                ByteBuffer.allocate(3 * Long.BYTES)
                        .putLong(stamp.inode())
                        .putLong(stamp.modifiedNs())
                        .putLong(stamp.sizeBytes())
                        .flip());
        crc.update(content);
        return (int) crc.getValue();
    }
}
