package dev.odradek.base.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// An open file. Offsets are absolute byte positions from 0.
public interface DiskFile extends Closeable {
    /// Returns the path under which the file was opened. The file may have been renamed since.
    Path path();

    /// Reads from `position` until `target` is full or the file ends.
    ///
    /// @return the number of bytes read: fewer than requested only at the end of the file, and 0 at
    ///   or past it
    int read(ByteBuffer target, long position) throws IOException;

    /// Writes the remaining bytes of `source` at `position`.
    void write(ByteBuffer source, long position) throws IOException;

    /// Writes the remaining bytes of `sources` in order, starting at `position`, with gathering
    /// writes.
    ///
    /// @return the number of bytes written
    long write(ByteBuffer[] sources, long position) throws IOException;

    /// Flushes all written data to the device. After a failure, data written since the last
    /// successful flush may be lost, and later calls do not report the error again.
    ///
    /// @param metadata whether to flush metadata such as timestamps too; the length is always
    ///   flushed
    /// @throws java.io.SyncFailedException if the device reports an error
    void force(boolean metadata) throws IOException;

    /// Truncates the file to `sizeBytes`. Does nothing if the file is shorter.
    void truncate(long sizeBytes) throws IOException;

    long sizeBytes() throws IOException;

    /// Whether the whole range is in the page cache. Returns false if that cannot be determined, or
    /// if the range exceeds the end of the file. Does not block. The file must stay open during the
    /// call. The default implementation treats the file as always in memory.
    ///
    /// @param sizeBytes at least 1
    default boolean isResident(long position, long sizeBytes) {
        return true;
    }

    /// Fills `target` from `position` if that is possible without blocking on the device. The
    /// default implementation checks residency and then reads.
    ///
    /// @param target has room for at least 1 byte
    /// @return false if the read would block, in which case `target` is unchanged
    default boolean readResident(ByteBuffer target, long position) throws IOException {
        int sizeBytes = target.remaining();
        return isResident(position, sizeBytes) && read(target, position) == sizeBytes;
    }

    /// Notifies the file that its path may refer to a different file from now on.
    default void invalidatePath() {}

    /// Loads the range into the page cache, with any read-ahead that the OS adds, and blocks until
    /// it is loaded. Any part beyond the end of the file is ignored.
    default void load(long position, long sizeBytes) throws IOException {}

    /// Returns the channel for zero-copy transfers, or null if there is none, as in a simulation.
    default @Nullable FileChannel channel() {
        return null;
    }
}
