package dev.odradek.compat.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Slow and stalled directories for the processes of nodes, of either kind.
///
/// A library in `LD_PRELOAD` delays calls to the C library for paths below a directory. It reads
/// the delays from a file that this class writes, so they can change while a node runs. Any number
/// of calls wait at the same time, as on a network volume. Reads and memory-mapped files are not
/// affected. Needs Linux, glibc and a C compiler, but not root, and nothing remains stalled after a
/// test was killed.
///
/// Threads: one.
public final class DiskFaults {
    /// The C compiler, which must be on the `PATH`.
    public static final String COMPILER = "cc";

    private static final String SOURCE = "disk-faults.c";
    private static final int DIRECTORIES_MAX = 16;
    private static final int ROW_BYTES = 1024;
    private static final int PATH_OFFSET = 2 * Integer.BYTES;
    private static final int BLOCKED = -1;

    private final Path library;
    private final Path table;
    private int directories;

    private DiskFaults(Path folder) {
        this.library = folder.resolve("disk-faults.so");
        this.table = folder.resolve("disk-faults.table");
    }

    /// Compiles the library.
    ///
    /// @param folder for the library and its table; its previous content is deleted
    public static DiskFaults compile(Path folder) {
        Folders.deleteTree(folder);
        var faults = new DiskFaults(folder);
        try (InputStream source = DiskFaults.class.getResourceAsStream(SOURCE)) {
            Files.createDirectories(folder);
            Files.copy(Objects.requireNonNull(source, SOURCE), folder.resolve(SOURCE));
            Files.write(faults.table, new byte[DIRECTORIES_MAX * ROW_BYTES]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> command =
                List.of(
                        COMPILER,
                        "-O2",
                        "-shared",
                        "-fPIC",
                        "-DDIRECTORIES=" + DIRECTORIES_MAX,
                        "-DROW_BYTES=" + ROW_BYTES,
                        "-o",
                        faults.library.toString(),
                        SOURCE,
                        "-ldl");
        Child.Ended ended = Child.run(folder, Map.of(), command);
        if (ended.status() != 0) {
            throw new AssertionError("Compiling " + SOURCE + " failed: " + ended.lines());
        }
        return faults;
    }

    /// Injects the faults into processes that the node starts from now on.
    public void applyTo(Node node) {
        // The dynamic linker splits LD_PRELOAD at spaces. The node's directory is its working
        // directory, and the relative path leaves out the location of the checkout.
        node.environment("LD_PRELOAD", "./" + node.directory().relativize(library))
                .environment("DISK_FAULTS_TABLE", table.toString());
    }

    /// Adds a directory, which is healthy at first, and creates it if it does not exist.
    public Directory directory(Path path) {
        if (directories == DIRECTORIES_MAX) {
            throw new IllegalStateException("More than " + DIRECTORIES_MAX + " directories");
        }
        try {
            var directory =
                    new Directory(Files.createDirectories(path).toRealPath(), directories++);
            byte[] name = directory.path.toString().getBytes(StandardCharsets.UTF_8);
            if (PATH_OFFSET + name.length >= ROW_BYTES) {
                throw new IllegalArgumentException("The path is too long: " + path);
            }
            write(directory.rowOffset + PATH_OFFSET, name);
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void write(long offset, byte[] bytes) {
        try (var file = new RandomAccessFile(table.toFile(), "rw")) {
            file.seek(offset);
            file.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The faults of one directory and everything below it.
    public final class Directory {
        private final Path path;
        private final long rowOffset;
        private int writeMs;
        private int flushMs;
        private boolean stalled;

        private Directory(Path path, int row) {
            this.path = path;
            this.rowOffset = (long) row * ROW_BYTES;
        }

        /// The path without symbolic links, which is the one that a node must use.
        public Path path() {
            return path;
        }

        /// Adds a delay to each `fsync`, `fdatasync` and `syncfs`.
        public void delayFlushes(Duration delay) {
            flushMs = Math.toIntExact(delay.toMillis());
            publish();
        }

        /// Adds a delay to each call that writes, truncates, creates, renames or deletes.
        public void delayWrites(Duration delay) {
            writeMs = Math.toIntExact(delay.toMillis());
            publish();
        }

        /// Blocks all writes and flushes until [#resume].
        public void stall() {
            stalled = true;
            publish();
        }

        /// Ends a stall. Delays remain.
        public void resume() {
            stalled = false;
            publish();
        }

        private void publish() {
            write(
                    rowOffset,
                    ByteBuffer.allocate(PATH_OFFSET)
                            .order(ByteOrder.nativeOrder())
                            .putInt(stalled ? BLOCKED : writeMs)
                            .putInt(stalled ? BLOCKED : flushMs)
                            .array());
        }

        @Override
        public String toString() {
            return path.toString();
        }
    }
}
