package dev.odradek.raft.store;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.FileLease;
import dev.odradek.base.disk.HandleCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// The file `.odradek-flushed` beside the metadata log, which lets recovery distinguish damage from
/// a torn write. Kafka ignores the file.
///
/// ```
/// offset int64 | epoch int32 | is open int8 | crc uint32, CRC32C of all preceding bytes
/// ```
///
/// An outdated lower offset is still true, so raising it needs no sync.
///
/// @param offset the offset below which the log was flushed
/// @param epoch the epoch of the last flushed record. It reveals whether a release that does not
///   know this file has replaced that record
/// @param isOpen whether the log was in use, so that a torn write may follow `offset`
public record FlushMark(long offset, int epoch, boolean isOpen) {
    static final String FILE_NAME = ".odradek-flushed";
    static final FlushMark NONE = new FlushMark(0, -1, false);

    private static final int CRC_AT = 13;
    private static final int BYTES = CRC_AT + Integer.BYTES;

    /// @return [#NONE] if the file is missing or invalid
    public static FlushMark read(Disk disk, Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (!disk.exists(file) || disk.sizeBytes(file) < BYTES) {
            return NONE;
        }
        var bytes = ByteBuffer.wrap(disk.read(file));
        return bytes.getInt(CRC_AT) == crc(bytes)
                ? new FlushMark(bytes.getLong(), bytes.getInt(), bytes.get() != 0)
                : NONE;
    }

    /// Overwrites the file in place, which needs no free space.
    void write(HandleCache handles, Path directory, boolean durably) throws IOException {
        var bytes =
                ByteBuffer.allocate(BYTES)
                        .putLong(offset)
                        .putInt(epoch)
                        .put((byte) (isOpen ? 1 : 0));
        bytes.putInt(crc(bytes)).flip();
        FileLease lease = handles.lease(directory.resolve(FILE_NAME));
        try {
            lease.file().write(bytes, 0);
            if (durably) {
                lease.file().force(false);
            }
        } finally {
            lease.release();
        }
    }

    private static int crc(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes.array(), 0, CRC_AT);
        return (int) crc.getValue();
    }
}
