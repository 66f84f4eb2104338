package dev.odradek.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// A temporary directory for the data of one cluster, deleted when it is closed. Directories left
/// by killed processes are deleted by the next process that creates a directory in the same parent.
/// A file lock marks the directories that are still in use.
final class DataFolder implements AutoCloseable {
    private static final String PREFIX = "odradek-test-";

    /// The name prefix of this process's directories. Their lock files must not be probed, because
    /// closing any descriptor of a file releases all POSIX locks that the process holds on it.
    private static final String OWN_PREFIX = PREFIX + ProcessHandle.current().pid() + "-";

    private static final String LOCK = "in-use";
    private static final Path MEMORY = Path.of("/dev/shm");

    /// The free space required to use `/dev/shm`. Containers have only 64 MB there, which a test
    /// may fill.
    private static final long MEMORY_BYTES_MIN = 1L << 30;

    /// The minimum age at which an unlocked directory counts as abandoned. A younger directory may
    /// be about to be locked by its creator.
    private static final long ABANDONED_AFTER_MS = 60_000;

    private final Path path;
    private final FileChannel lock;

    private DataFolder(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    static DataFolder create(Storage storage) throws IOException {
        return create(parent(storage));
    }

    static DataFolder create(Path parent) throws IOException {
        deleteAbandoned(parent, System.currentTimeMillis() - ABANDONED_AFTER_MS);
        Path path = Files.createTempDirectory(parent, OWN_PREFIX);
        FileChannel lock =
                FileChannel.open(
                        path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        lock.lock();
        return new DataFolder(path, lock);
    }

    private static Path parent(Storage storage) throws IOException {
        boolean inMemory =
                storage == Storage.MEMORY
                        && Files.isDirectory(MEMORY)
                        && Files.isWritable(MEMORY)
                        && Files.getFileStore(MEMORY).getUsableSpace() >= MEMORY_BYTES_MIN;
        return inMemory ? MEMORY : Path.of(System.getProperty("java.io.tmpdir", "/tmp"));
    }

    /// @param untilMs directories modified after this time are kept
    static void deleteAbandoned(Path parent, long untilMs) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path directory : found) {
                if (!directory.getFileName().toString().startsWith(OWN_PREFIX)
                        && isAbandoned(directory, untilMs)) {
                    tryDelete(directory);
                }
            }
        }
    }

    private static void tryDelete(Path directory) {
        try {
            deleteTree(directory);
        } catch (IOException | UncheckedIOException e) {
            // Another process is deleting it too. Any remainder is left for the next cleanup.
        }
    }

    /// Whether a directory is unlocked and was last modified no later than `untilMs`. Returns false
    /// if it cannot be inspected, because it then belongs to another user or is being deleted.
    private static boolean isAbandoned(Path directory, long untilMs) {
        try (FileChannel channel =
                        FileChannel.open(directory.resolve(LOCK), StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock()) {
            return lock != null && Files.getLastModifiedTime(directory).toMillis() <= untilMs;
        } catch (IOException | OverlappingFileLockException e) {
            return false;
        }
    }

    Path path() {
        return path;
    }

    @Override
    public void close() {
        try {
            lock.close();
            deleteTree(path);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "Failed to delete the test cluster's data in " + path, e);
        }
    }

    private static void deleteTree(Path directory) throws IOException {
        List<Path> inside;
        try (Stream<Path> walk = Files.walk(directory)) {
            inside = walk.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path each : inside) {
            Files.deleteIfExists(each);
        }
    }
}
