package dev.odradek.base.disk;

import dev.odradek.base.task.LoopGuard;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The [Disk] backed by the operating system's file system.
public final class RealDisk implements Disk {
    /// The character that the JDK substitutes for bytes of a name that are invalid in the locale's
    /// encoding. A file cannot be opened by such a name.
    private static final char UNDECODABLE = '\uFFFD';

    @Override
    public DiskFile open(Path path, Access access) throws IOException {
        LoopGuard.checkBlocking("opens", path);
        Set<StandardOpenOption> options =
                switch (access) {
                    case READ, READ_DEVICE -> Set.of(StandardOpenOption.READ);
                    case UPDATE -> Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);
                    case WRITE ->
                            Set.of(
                                    StandardOpenOption.READ,
                                    StandardOpenOption.WRITE,
                                    StandardOpenOption.CREATE);
                    case CREATE ->
                            Set.of(
                                    StandardOpenOption.READ,
                                    StandardOpenOption.WRITE,
                                    StandardOpenOption.CREATE_NEW);
                };
        var file = new RealFile(path, FileChannel.open(path, options));
        return access == Access.READ_DEVICE ? DirectFile.around(file) : file;
    }

    @Override
    public boolean exists(Path path) {
        return Files.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return Files.isDirectory(path);
    }

    @Override
    public boolean isSymbolicLink(Path path) {
        return Files.isSymbolicLink(path);
    }

    @Override
    public long sizeBytes(Path file) throws IOException {
        return Files.size(file);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        try (var entries = Files.newDirectoryStream(directory)) {
            return names(entries);
        }
    }

    static List<String> names(DirectoryStream<Path> entries) throws IOException {
        var names = new ArrayList<String>();
        try {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (name.indexOf(UNDECODABLE) < 0) {
                    names.add(name);
                }
            }
        } catch (DirectoryIteratorException e) {
            // An iterator cannot throw the checked exception directly.
            throw e.getCause();
        }
        names.sort(null);
        return names;
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        LoopGuard.checkBlocking("creates", directory);
        Files.createDirectories(directory);
    }

    @Override
    public void rename(Path source, Path target) throws IOException {
        LoopGuard.checkBlocking("renames", source);
        Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public boolean delete(Path path) throws IOException {
        LoopGuard.checkBlocking("deletes", path);
        return Files.deleteIfExists(path);
    }

    @Override
    public void deleteTree(Path directory) throws IOException {
        LoopGuard.checkBlocking("deletes", directory);
        if (!Files.exists(directory)) {
            return;
        }
        Files.walkFileTree(
                directory,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        Files.deleteIfExists(file);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult postVisitDirectory(
                            Path dir, @Nullable IOException failure) throws IOException {
                        if (failure != null) {
                            throw failure;
                        }
                        Files.deleteIfExists(dir);
                        return FileVisitResult.CONTINUE;
                    }
                });
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        LoopGuard.checkForce(directory);
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            try {
                channel.force(true);
            } catch (IOException e) {
                throw RealFile.syncFailed(directory, e);
            }
        }
    }

    @Override
    public FileSystemFlush fileSystemFlush(Path directory) {
        return LinuxSync.of(directory);
    }

    @Override
    public boolean reserve(Path file, long sizeBytes) {
        LinuxReserve linux = LinuxReserve.get();
        return linux != null && linux.reserve(file, sizeBytes);
    }

    @Override
    public void releaseReserve(Path file, long sizeBytes) throws IOException {
        LinuxReserve linux = LinuxReserve.get();
        if (linux != null) {
            linux.release(file, sizeBytes);
        }
    }

    @Override
    public @Nullable String incarnation(Path directory) throws IOException {
        return LinuxMount.incarnation(directory);
    }

    @Override
    public byte[] read(Path file) throws IOException {
        return Files.readAllBytes(file);
    }

    @Override
    public long lastModifiedMs(Path path) throws IOException {
        return Files.getLastModifiedTime(path).toMillis();
    }

    @Override
    public FileStamp stamp(Path path) throws IOException {
        Map<String, Object> found = Files.readAttributes(path, "unix:ino,lastModifiedTime,size");
        return new FileStamp(
                (long) Objects.requireNonNull(found.get("ino")),
                ((FileTime) Objects.requireNonNull(found.get("lastModifiedTime")))
                        .to(TimeUnit.NANOSECONDS),
                (long) Objects.requireNonNull(found.get("size")));
    }

    @Override
    public void lastModifiedMs(Path path, long wallMs) throws IOException {
        Files.setLastModifiedTime(path, FileTime.fromMillis(wallMs));
    }

    @Override
    public long usableBytes(Path path) throws IOException {
        // Looking up a `FileStore` scans all mounts, so it is used only if `File` returns 0. Unlike
        // `File`, it reports the cause of a failure.
        long bytes = path.toFile().getUsableSpace();
        return bytes > 0 ? bytes : Files.getFileStore(path).getUsableSpace();
    }

    @Override
    public long totalBytes(Path path) throws IOException {
        long bytes = path.toFile().getTotalSpace();
        return bytes > 0 ? bytes : Files.getFileStore(path).getTotalSpace();
    }

    @Override
    public long freeBytes(Path path) {
        return path.toFile().getFreeSpace();
    }

    @Override
    public long device(Path path) throws IOException {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? (long) Files.getAttribute(path, "unix:dev")
                : UNKNOWN_DEVICE;
    }

    @Override
    public @Nullable DirectoryLock tryLock(Path file) throws IOException {
        var channel = FileChannel.open(file, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
        try {
            var lock = channel.tryLock();
            if (lock != null) {
                return channel::close;
            }
        } catch (OverlappingFileLockException e) {
            // This process already holds the lock, which the caller treats like a lock held by
            // another process.
            channel.close();
            return null;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        channel.close();
        return null;
    }
}
