package dev.odradek.log.verify;

import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.disk.ReadOnlyFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A view of a file in which missing and unreadable bytes are zeros, so that they count as any
/// other damage. It does not close the file.
public final class TolerantFile implements ReadOnlyFile {
    private static final int BLOCK_BYTES = 4096;

    /// More errors indicate a failed disk, on which each further read may take seconds.
    private static final int UNREADABLE_BLOCKS_MAX = 256;

    private final Path path;
    private final @Nullable DiskFile file;
    private final NavigableMap<Long, String> faults = new TreeMap<>();
    private int unreadableBlocks;
    private long readBytes;

    /// @param file null if it is missing
    public TolerantFile(Path path, @Nullable DiskFile file) {
        this.path = path;
        this.file = file;
    }

    @Override
    public Path path() {
        return path;
    }

    /// Always fills `target`.
    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int bytes = target.remaining();
        if (tryRead(target.slice(), position) != null) {
            for (int done = 0; done < bytes; ) {
                long at = position + done;
                int length = Math.min(bytes - done, BLOCK_BYTES - (int) (at % BLOCK_BYTES));
                readBlock(target.slice(target.position() + done, length), at);
                done += length;
            }
        }
        target.position(target.limit());
        readBytes += bytes;
        return bytes;
    }

    private void readBlock(ByteBuffer block, long position) throws IOException {
        IOException failure = tryRead(block.slice(), position);
        if (failure != null) {
            if (++unreadableBlocks > UNREADABLE_BLOCKS_MAX) {
                throw failure;
            }
            faults.put(position, "read error: " + failure.getMessage());
            fillWithZeros(block);
        }
    }

    /// @return the error of the device, or null if `target` is full
    private @Nullable IOException tryRead(ByteBuffer target, long position) throws IOException {
        try {
            int count = file == null ? 0 : file.read(target, position);
            if (target.hasRemaining()) {
                faults.put(
                        position + count,
                        file == null ? "the file is missing" : "the file is too short");
                fillWithZeros(target);
            }
            return null;
        } catch (IOException e) {
            if (e instanceof ClosedChannelException
                    || DiskFailureKind.of(e) != DiskFailureKind.BROKEN) {
                throw e;
            }
            return e;
        }
    }

    private static void fillWithZeros(ByteBuffer target) {
        target.put(new byte[target.remaining()]);
    }

    /// Returns why zeros were substituted, by position.
    NavigableMap<Long, String> faults() {
        return faults;
    }

    long readBytes() {
        return readBytes;
    }

    @Override
    public long sizeBytes() throws IOException {
        return file == null ? 0 : file.sizeBytes();
    }

    @Override
    public void close() {}
}
