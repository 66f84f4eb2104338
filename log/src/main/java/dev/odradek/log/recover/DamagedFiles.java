package dev.odradek.log.recover;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the bytes that recovery, a follower or an operator removes from a log, unless they are
/// clearly an incomplete last write. They are saved as `<segment>.log.<time>.damaged` in the
/// partition directory. Kafka ignores such a file, and it is deleted only with that directory.
public final class DamagedFiles {
    private static final Logger log = LoggerFactory.getLogger(DamagedFiles.class);

    private final Disk disk;
    private final Path directory;
    private final long nowMs;

    /// @param nowMs wall-clock time, for the file names
    public DamagedFiles(Disk disk, Path directory, long nowMs) {
        this.disk = disk;
        this.directory = directory;
        this.nowMs = nowMs;
    }

    /// Durably copies a segment's bytes from `position` to its end into a new `.damaged` file.
    void copyTail(Path segment, long position) throws IOException {
        try (DiskFile from = disk.open(segment, Disk.Access.READ)) {
            copy(from, position, from.sizeBytes());
        }
    }

    /// Durably copies a segment's bytes from `position` up to `until` into a new `.damaged` file.
    public void copy(DiskFile from, long position, long until) throws IOException {
        Path segment = from.path();
        Path copy = unusedName(segment);
        write(from, position, until, copy);
        disk.syncDirectory(directory);
        log.warn(
                "Kept segment {} from byte {} on as {}; delete that file when its records are not needed",
                segment,
                position,
                copy.getFileName());
    }

    /// Durably creates a new segment at `baseOffset`, without indexes, from the bytes of `segment`
    /// from `position` on. The caller then removes the original from the log with [#move].
    public void splitOff(Path segment, long position, long baseOffset) throws IOException {
        Path staged = directory.resolve(SegmentFiles.name(baseOffset, Kind.LOG, Suffix.CLEANED));
        try (DiskFile from = disk.open(segment, Disk.Access.READ)) {
            write(from, position, from.sizeBytes(), staged);
        }
        disk.lastModifiedMs(staged, disk.lastModifiedMs(segment));
        disk.rename(staged, SegmentFiles.path(directory, baseOffset, Kind.LOG));
        disk.syncDirectory(directory);
    }

    private void write(DiskFile from, long position, long until, Path copy) throws IOException {
        try (DiskFile to = disk.open(copy, Disk.Access.CREATE)) {
            var chunk = ByteBuffer.allocate(Disk.REWRITE_CHUNK_BYTES);
            for (long at = position; at < until; at += chunk.capacity()) {
                from.read(chunk.clear().limit((int) Math.min(chunk.capacity(), until - at)), at);
                to.write(chunk.flip(), at - position);
            }
            to.force(true);
        } catch (IOException e) {
            try {
                disk.delete(copy);
            } catch (IOException deleteFailure) {
                e.addSuppressed(deleteFailure);
            }
            throw e;
        }
    }

    /// Removes a segment from the log by renaming its `.log` file to a `.damaged` file. The caller
    /// syncs the directory.
    public void move(Path segment) throws IOException {
        Path target = unusedName(segment);
        disk.rename(segment, target);
        log.warn(
                "Kept segment {} as {}; delete that file when its records are not needed",
                segment,
                target.getFileName());
    }

    private Path unusedName(Path segment) {
        for (long ms = nowMs; ; ms++) {
            Path name = directory.resolve(segment.getFileName() + "." + ms + ".damaged");
            if (!disk.exists(name)) {
                return name;
            }
        }
    }
}
