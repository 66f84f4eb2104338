package dev.odradek.log.segment;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The current paths of a segment's files. This class also renames and deletes the files. Paths are
/// built on demand, because storing them would take more heap than the rest of a segment.
final class SegmentPaths {
    private static final List<Kind> INDEXES =
            List.of(Kind.OFFSET_INDEX, Kind.TIME_INDEX, Kind.TRANSACTION_INDEX);
    private static final List<Kind> ALL =
            List.of(Kind.LOG, Kind.OFFSET_INDEX, Kind.TIME_INDEX, Kind.TRANSACTION_INDEX);

    private final HandleCache handles;
    private final Path directory;
    private final long baseOffset;
    private volatile Suffix suffix;
    private volatile boolean indexesAreStaged;
    private volatile @Nullable Path cachedLog;

    SegmentPaths(HandleCache handles, Path directory, long baseOffset, Suffix suffix) {
        this.handles = handles;
        this.directory = directory;
        this.baseOffset = baseOffset;
        this.suffix = suffix;
    }

    HandleCache handles() {
        return handles;
    }

    Path directory() {
        return directory;
    }

    long baseOffset() {
        return baseOffset;
    }

    Suffix suffix() {
        return suffix;
    }

    Path log() {
        Path cached = cachedLog;
        return cached != null ? cached : path(Kind.LOG, suffix);
    }

    Path index(Kind kind) {
        return path(kind, indexesAreStaged ? Suffix.CLEANED : suffix);
    }

    private Path path(Kind kind, Suffix with) {
        return directory.resolve(SegmentFiles.name(baseOffset, kind, with));
    }

    /// Caches the path of the `.log` file while the segment is being written. Called only by the
    /// writer.
    void cacheLog() {
        if (cachedLog == null) {
            cachedLog = log();
        }
    }

    void uncacheLog() {
        cachedLog = null;
    }

    /// Renames the files that exist.
    void rename(Suffix to) throws IOException {
        for (Kind kind : ALL) {
            move(path(kind, suffix), path(kind, to));
        }
        suffix = to;
        uncacheLog();
    }

    /// @return false if the source file does not exist
    private boolean move(Path from, Path to) throws IOException {
        Disk disk = handles.disk();
        boolean exists = disk.exists(from);
        if (exists) {
            disk.rename(from, to);
        }
        // Drop the cached handles only after the rename, because until then a reader could reopen
        // the file under its old name.
        handles.invalidate(from);
        handles.invalidate(to);
        return exists;
    }

    /// Gives the indexes temporary names. The next startup deletes files that still have them.
    void stageIndexes() {
        indexesAreStaged = true;
    }

    /// Replaces the indexes with those written since [#stageIndexes].
    void commitIndexes() throws IOException {
        for (Kind kind : INDEXES.reversed()) {
            if (!move(index(kind), path(kind, suffix))) {
                handles.disk().delete(path(kind, suffix));
            }
        }
        indexesAreStaged = false;
    }

    /// Deletes the files that have this suffix.
    void delete(Suffix with) throws IOException {
        for (Kind kind : ALL) {
            Path file = path(kind, with);
            handles.invalidate(file);
            handles.disk().delete(file);
        }
    }

    void forgetHandles() {
        for (Kind kind : ALL) {
            handles.invalidate(path(kind, suffix));
        }
    }
}
