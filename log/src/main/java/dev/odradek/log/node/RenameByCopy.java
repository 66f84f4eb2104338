package dev.odradek.log.node;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.log.segment.PartitionDirectoryName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/// Renames or immediately deletes a partition directory on a file system that cannot rename it.
/// Overlayfs rejects the rename (EXDEV) of a directory that comes from a container image.
///
/// ```
///   copy to a name that     write the      rename       delete the     delete the
///   startup deletes ------> intent file -> the copy --> original ----> intent file
///                           |
///   a crash up to here      |   after a crash from here on, the next
///   changes nothing         |   startup completes the operation
/// ```
///
/// Thread-safe: operations run one at a time.
final class RenameByCopy {
    /// The intent file, which exists in the log directory while an original is being deleted. It
    /// has one name per line: the original and, if there is a copy, the copy and its new name.
    static final String INTENT_FILE = ".odradek-rename";

    private static final int COPY_BYTES = 1 << 20;

    private final Disk disk;

    RenameByCopy(Disk disk) {
        this.disk = disk;
    }

    /// @param copy a sibling of `from`, named for [PartitionDirectoryName.Purpose#DELETE]
    /// @param to a sibling of `from`
    /// @throws UnfinishedException if the log directory must not be used until the next startup
    synchronized void rename(Path from, Path copy, Path to) throws IOException {
        try {
            copy(from, copy);
            // The intent file must not outlive the name of the copy in a power loss.
            disk.syncDirectory(Objects.requireNonNull(from.getParent()));
        } catch (IOException e) {
            deleteAfter(e, copy);
            throw e;
        }
        replace(from, List.of(name(from), name(copy), name(to)));
    }

    /// Deletes a directory such that no startup finds it partly deleted.
    ///
    /// @throws UnfinishedException if the log directory must not be used until the next startup
    synchronized void remove(Path from) throws IOException {
        replace(from, List.of(name(from)));
    }

    /// Completes the operation recorded in the intent file, for example after a crash.
    ///
    /// @param logDirectory a directory that contains a [#INTENT_FILE]
    synchronized void finish(Path logDirectory) throws IOException {
        Path intentFile = logDirectory.resolve(INTENT_FILE);
        List<String> names =
                new String(disk.read(intentFile), StandardCharsets.UTF_8).lines().toList();
        for (String name : names) {
            // Only partition directories may be deleted, even if the intent file is corrupt.
            if (PartitionDirectoryName.parse(name) == null || name.contains("/")) {
                throw corrupt(intentFile, name);
            }
        }
        if (names.isEmpty()) {
            throw corrupt(intentFile, "");
        }
        List<Path> paths = names.stream().map(logDirectory::resolve).toList();
        if (paths.size() != 3 || renameCopy(paths.get(1), paths.get(2))) {
            disk.deleteTree(paths.getFirst());
        }
        disk.syncDirectory(logDirectory);
        disk.delete(intentFile);
        // Make the deletion of the intent file durable. If a crash restored the file, the next
        // startup would delete any new log created under the same name.
        disk.syncDirectory(logDirectory);
    }

    /// Returns false if the copy is lost, so that the original must stay.
    private boolean renameCopy(Path copy, Path to) throws IOException {
        if (disk.exists(copy)) {
            disk.rename(copy, to);
        }
        return disk.exists(to);
    }

    private static IOException corrupt(Path intentFile, String found) {
        return new IOException(
                intentFile
                        + " is corrupt (\""
                        + found
                        + "\" is not a partition directory); delete the file and, if a"
                        + " partition has two directories, the one with fewer files");
    }

    /// Thrown when the original may be partly deleted. The next startup deletes the rest.
    static final class UnfinishedException extends IOException {
        private static final long serialVersionUID = 1;

        UnfinishedException(Path from, IOException cause) {
            super(
                    "The rename of "
                            + from
                            + " is incomplete; the next startup will finish it: "
                            + cause,
                    cause);
        }
    }

    private void replace(Path from, List<String> names) throws IOException {
        Path logDirectory = Objects.requireNonNull(from.getParent());
        Path intentFile = logDirectory.resolve(INTENT_FILE);
        try {
            disk.writeAtomically(
                    intentFile, String.join("\n", names).getBytes(StandardCharsets.UTF_8));
            finish(logDirectory);
        } catch (IOException e) {
            throw disk.exists(intentFile) ? new UnfinishedException(from, e) : e;
        }
    }

    private void copy(Path from, Path to) throws IOException {
        disk.createDirectories(to);
        var buffer = ByteBuffer.allocateDirect(COPY_BYTES);
        for (String name : disk.list(from)) {
            Path source = from.resolve(name);
            if (disk.isDirectory(source)) {
                copy(source, to.resolve(name));
            } else {
                copy(source, to.resolve(name), buffer);
            }
        }
        disk.syncDirectory(to);
    }

    private void copy(Path from, Path to, ByteBuffer buffer) throws IOException {
        try (DiskFile source = disk.open(from, Disk.Access.READ);
                DiskFile target = disk.open(to, Disk.Access.CREATE)) {
            long at = 0;
            int count = source.read(buffer.clear(), at);
            while (count > 0) {
                target.write(buffer.flip(), at);
                at += count;
                count = source.read(buffer.clear(), at);
            }
            target.force(true);
        }
        // Preserve the modification time, because retention uses it if the records have no
        // timestamps.
        disk.lastModifiedMs(to, disk.lastModifiedMs(from));
    }

    private void deleteAfter(IOException failure, Path copy) {
        try {
            disk.deleteTree(copy);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    private static String name(Path path) {
        return String.valueOf(path.getFileName());
    }
}
