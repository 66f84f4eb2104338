package dev.odradek.base.disk;

import static dev.odradek.base.disk.DiskOperation.CLOSE;
import static dev.odradek.base.disk.DiskOperation.DELETE;
import static dev.odradek.base.disk.DiskOperation.FLUSH;
import static dev.odradek.base.disk.DiskOperation.READ;
import static dev.odradek.base.disk.DiskOperation.STAT;
import static dev.odradek.base.disk.DiskOperation.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// An open file of a [WatchedDisk]. Calls that never wait for the device are not recorded.
final class WatchedFile implements DiskFile {
    private final DiskFile file;
    private final DiskActivity activity;

    WatchedFile(DiskFile file, DiskActivity activity) {
        this.file = file;
        this.activity = activity;
    }

    @Override
    public Path path() {
        return file.path();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        try (var _ = activity.begin(READ, file.path())) {
            return file.read(target, position);
        }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        try (var _ = activity.begin(WRITE, file.path())) {
            file.write(source, position);
        }
    }

    @Override
    public long write(ByteBuffer[] sources, long position) throws IOException {
        try (var _ = activity.begin(WRITE, file.path())) {
            return file.write(sources, position);
        }
    }

    @Override
    public void force(boolean metadata) throws IOException {
        try (var _ = activity.begin(FLUSH, file.path())) {
            file.force(metadata);
        }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        try (var _ = activity.begin(DELETE, file.path())) {
            file.truncate(sizeBytes);
        }
    }

    @Override
    public long sizeBytes() throws IOException {
        try (var _ = activity.begin(STAT, file.path())) {
            return file.sizeBytes();
        }
    }

    @Override
    public boolean isResident(long position, long sizeBytes) {
        return file.isResident(position, sizeBytes);
    }

    @Override
    public boolean readResident(ByteBuffer target, long position) throws IOException {
        return file.readResident(target, position);
    }

    @Override
    public void invalidatePath() {
        file.invalidatePath();
    }

    @Override
    public void load(long position, long sizeBytes) throws IOException {
        try (var _ = activity.begin(READ, file.path())) {
            file.load(position, sizeBytes);
        }
    }

    @Override
    public @Nullable FileChannel channel() {
        return file.channel();
    }

    @Override
    public void close() throws IOException {
        try (var _ = activity.begin(CLOSE, file.path())) {
            file.close();
        }
    }
}
