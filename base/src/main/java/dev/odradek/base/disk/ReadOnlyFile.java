package dev.odradek.base.disk;

import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;

/// A [DiskFile] that rejects changes, as a file opened with [Disk.Access#READ] does.
public interface ReadOnlyFile extends DiskFile {
    @Override
    default void write(ByteBuffer source, long position) {
        throw new NonWritableChannelException();
    }

    @Override
    default long write(ByteBuffer[] sources, long position) {
        throw new NonWritableChannelException();
    }

    @Override
    default void truncate(long sizeBytes) {
        throw new NonWritableChannelException();
    }

    @Override
    default void force(boolean metadata) {}
}
