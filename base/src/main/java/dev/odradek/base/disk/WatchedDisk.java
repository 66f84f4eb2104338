package dev.odradek.base.disk;

import static dev.odradek.base.disk.DiskOperation.CREATE;
import static dev.odradek.base.disk.DiskOperation.DELETE;
import static dev.odradek.base.disk.DiskOperation.FLUSH;
import static dev.odradek.base.disk.DiskOperation.OPEN;
import static dev.odradek.base.disk.DiskOperation.READ;
import static dev.odradek.base.disk.DiskOperation.RENAME;
import static dev.odradek.base.disk.DiskOperation.STAT;
import static dev.odradek.base.disk.DiskOperation.WRITE;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A disk that records the calls in flight under some directories, each in its [DiskActivity].
/// Compound calls such as [#writeAtomically] are recorded step by step.
public final class WatchedDisk implements Disk {
    private final Disk disk;
    // Deepest first, because one directory may be mounted inside another.
    private final List<DiskActivity> watched;
    private final DiskActivity elsewhere = new DiskActivity(Path.of(""));

    public WatchedDisk(Disk disk, Collection<Path> directories) {
        this.disk = disk;
        this.watched =
                directories.stream()
                        .map(Path::toAbsolutePath)
                        .distinct()
                        .sorted(Comparator.reverseOrder())
                        .map(DiskActivity::new)
                        .toList();
    }

    @Override
    public DiskActivity activity(Path path) {
        Path absolute = path.toAbsolutePath();
        for (DiskActivity each : watched) {
            if (absolute.startsWith(each.directory())) {
                return each;
            }
        }
        return elsewhere;
    }

    private DiskActivity.Call begin(DiskOperation operation, Path path) {
        return activity(path).begin(operation, path);
    }

    @Override
    public DiskFile open(Path path, Access access) throws IOException {
        DiskActivity activity = activity(path);
        try (var _ = activity.begin(OPEN, path)) {
            return new WatchedFile(disk.open(path, access), activity);
        }
    }

    @Override
    public boolean exists(Path path) {
        try (var _ = begin(STAT, path)) {
            return disk.exists(path);
        }
    }

    @Override
    public boolean isDirectory(Path path) {
        try (var _ = begin(STAT, path)) {
            return disk.isDirectory(path);
        }
    }

    @Override
    public boolean isSymbolicLink(Path path) {
        try (var _ = begin(STAT, path)) {
            return disk.isSymbolicLink(path);
        }
    }

    @Override
    public long sizeBytes(Path file) throws IOException {
        try (var _ = begin(STAT, file)) {
            return disk.sizeBytes(file);
        }
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        try (var _ = begin(READ, directory)) {
            return disk.list(directory);
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        try (var _ = begin(CREATE, directory)) {
            disk.createDirectories(directory);
        }
    }

    @Override
    public void rename(Path source, Path target) throws IOException {
        try (var _ = begin(RENAME, source)) {
            disk.rename(source, target);
        }
    }

    @Override
    public boolean delete(Path path) throws IOException {
        try (var _ = begin(DELETE, path)) {
            return disk.delete(path);
        }
    }

    @Override
    public void deleteTree(Path directory) throws IOException {
        try (var _ = begin(DELETE, directory)) {
            disk.deleteTree(directory);
        }
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        try (var _ = begin(FLUSH, directory)) {
            disk.syncDirectory(directory);
        }
    }

    @Override
    public boolean reserve(Path file, long sizeBytes) {
        try (var _ = begin(WRITE, file)) {
            return disk.reserve(file, sizeBytes);
        }
    }

    @Override
    public void releaseReserve(Path file, long sizeBytes) throws IOException {
        try (var _ = begin(DELETE, file)) {
            disk.releaseReserve(file, sizeBytes);
        }
    }

    @Override
    public @Nullable String incarnation(Path directory) throws IOException {
        try (var _ = begin(STAT, directory)) {
            return disk.incarnation(directory);
        }
    }

    @Override
    public byte[] read(Path file) throws IOException {
        try (var _ = begin(READ, file)) {
            return disk.read(file);
        }
    }

    @Override
    public long lastModifiedMs(Path path) throws IOException {
        try (var _ = begin(STAT, path)) {
            return disk.lastModifiedMs(path);
        }
    }

    @Override
    public FileStamp stamp(Path path) throws IOException {
        try (var _ = begin(STAT, path)) {
            return disk.stamp(path);
        }
    }

    @Override
    public void lastModifiedMs(Path path, long wallMs) throws IOException {
        try (var _ = begin(WRITE, path)) {
            disk.lastModifiedMs(path, wallMs);
        }
    }

    @Override
    public long usableBytes(Path path) throws IOException {
        try (var _ = begin(STAT, path)) {
            return disk.usableBytes(path);
        }
    }

    @Override
    public long totalBytes(Path path) throws IOException {
        try (var _ = begin(STAT, path)) {
            return disk.totalBytes(path);
        }
    }

    @Override
    public long freeBytes(Path path) throws IOException {
        try (var _ = begin(STAT, path)) {
            return disk.freeBytes(path);
        }
    }

    @Override
    public long device(Path path) throws IOException {
        try (var _ = begin(STAT, path)) {
            return disk.device(path);
        }
    }

    @Override
    public @Nullable DirectoryLock tryLock(Path file) throws IOException {
        try (var _ = begin(OPEN, file)) {
            return disk.tryLock(file);
        }
    }

    @Override
    public FileSystemFlush fileSystemFlush(Path directory) {
        FileSystemFlush fileSystem = disk.fileSystemFlush(directory);
        if (fileSystem.equals(FileSystemFlush.NONE)) {
            return fileSystem;
        }
        return new FileSystemFlush() {
            @Override
            public void watch() {
                try (var _ = begin(OPEN, directory)) {
                    fileSystem.watch();
                }
            }

            @Override
            public boolean flush() {
                try (var _ = begin(FLUSH, directory)) {
                    return fileSystem.flush();
                }
            }

            @Override
            public void close() {
                fileSystem.close();
            }
        };
    }
}
