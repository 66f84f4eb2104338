package dev.odradek.base.disk;

import dev.odradek.base.task.LoopGuard;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/// A file channel that repeats partial reads and writes until they are complete.
final class RealFile implements DiskFile {
    private final Path path;
    private final FileChannel channel;
    private final FilePages pages;

    RealFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
        this.pages = new FilePages(path, channel);
    }

    @Override
    public Path path() {
        return path;
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        if (ResidentReads.isInAttempt()) {
            int sizeBytes = target.remaining();
            if (pages.read(target, position)) {
                return sizeBytes;
            }
            ResidentReads.check(this, position, Math.max(1, sizeBytes));
        } else {
            pages.openWantedDescriptor();
        }
        int start = target.position();
        while (target.hasRemaining()) {
            if (channel.read(target, position + target.position() - start) < 0) {
                break;
            }
        }
        int count = target.position() - start;
        if (pages.isMincoreUnverified()) {
            pages.recordRead(position, count);
        }
        return count;
    }

    @Override
    public boolean readResident(ByteBuffer target, long position) throws IOException {
        return pages.read(target, position) || DiskFile.super.readResident(target, position);
    }

    @Override
    public void invalidatePath() {
        pages.invalidatePath();
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
        LoopGuard.checkBlocking("writes", path);
        long at = position;
        while (source.hasRemaining()) {
            at += channel.write(source, at);
        }
    }

    @Override
    public long write(ByteBuffer[] sources, long position) throws IOException {
        LoopGuard.checkBlocking("writes", path);
        if (sources.length == 1) {
            long remaining = sources[0].remaining();
            write(sources[0], position);
            return remaining;
        }
        // Gathering writes use the channel's position. That is safe because appends have one caller
        // at a time and reads are positional.
        channel.position(position);
        long written = 0;
        int first = 0;
        while (first < sources.length) {
            if (!sources[first].hasRemaining()) {
                first++;
                continue;
            }
            written += channel.write(sources, first, sources.length - first);
        }
        return written;
    }

    @Override
    public void force(boolean metadata) throws IOException {
        LoopGuard.checkForce(path);
        try {
            channel.force(metadata);
        } catch (IOException e) {
            throw syncFailed(path, e);
        }
    }

    static SyncFailedException syncFailed(Path path, IOException cause) {
        var failure = new SyncFailedException(path + ": " + cause.getMessage());
        failure.initCause(cause);
        return failure;
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        LoopGuard.checkBlocking("truncates", path);
        channel.truncate(sizeBytes);
    }

    @Override
    public long sizeBytes() throws IOException {
        return channel.size();
    }

    @Override
    public boolean isResident(long position, long sizeBytes) {
        return pages.areResident(position, sizeBytes);
    }

    @Override
    public void load(long position, long sizeBytes) throws IOException {
        pages.load(position, sizeBytes);
    }

    @Override
    public FileChannel channel() {
        return channel;
    }

    @Override
    public void close() throws IOException {
        pages.close();
        channel.close();
    }
}
