package dev.odradek.base.disk;

import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The file system operations that the log needs. Written data is durable only after
/// [DiskFile#force]. A creation, rename or deletion is durable only after [#syncDirectory] on the
/// parent.
public interface Disk {
    /// The chunk size in which [#rewriteAndForce] reads and rewrites a file.
    int REWRITE_CHUNK_BYTES = 256 * 1024;

    /// The result of [#device] on a disk without device numbers.
    long UNKNOWN_DEVICE = -1;

    /// The mode in which a file is opened.
    enum Access {
        /// Reading; the file must exist.
        READ,
        /// Reading and writing; the file must exist.
        UPDATE,
        /// Reading and writing; the file is created if it is missing.
        WRITE,
        /// Reading and writing; the file must not exist yet.
        CREATE,
        /// Like [#READ], but reads come from the device and leave the page cache as it is, if the
        /// file system supports that. Only the opening thread may use the file.
        READ_DEVICE
    }

    /// @throws java.nio.file.NoSuchFileException if the file is missing and the access mode does
    ///   not create it
    DiskFile open(Path path, Access access) throws IOException;

    boolean exists(Path path);

    boolean isDirectory(Path path);

    /// Whether the path itself is a symbolic link, which [#delete] removes whatever it points to.
    default boolean isSymbolicLink(Path path) {
        return false;
    }

    /// @return the length of the file in bytes
    long sizeBytes(Path file) throws IOException;

    /// @return the sorted names in the directory, excluding names that the locale's encoding cannot
    ///   represent
    List<String> list(Path directory) throws IOException;

    /// Creates the directory and its missing parents.
    void createDirectories(Path directory) throws IOException;

    /// Renames atomically, replacing any file at `target`.
    void rename(Path source, Path target) throws IOException;

    /// Deletes a file or an empty directory.
    ///
    /// @return false if it did not exist
    boolean delete(Path path) throws IOException;

    /// Deletes the directory recursively. A missing directory is not an error.
    void deleteTree(Path directory) throws IOException;

    /// Makes the directory's own entries durable.
    void syncDirectory(Path directory) throws IOException;

    /// Returns a handle to the file system that contains `directory`, for flushing many files with
    /// one call.
    default FileSystemFlush fileSystemFlush(Path directory) {
        return FileSystemFlush.NONE;
    }

    /// Returns the file system calls in flight in a directory. Only a [WatchedDisk] records calls.
    default DiskActivity activity(Path directory) {
        return new DiskActivity(directory);
    }

    /// Preallocates space for a file without changing its length.
    ///
    /// @param sizeBytes the end of the preallocated range, from the start of the file
    /// @return false if nothing was preallocated, because the disk does not support it or lacks the
    ///   space
    default boolean reserve(Path file, long sizeBytes) {
        return false;
    }

    /// Releases the preallocated space after the end of a file. The file must not be written
    /// concurrently.
    ///
    /// @param sizeBytes the length of the file
    default void releaseReserve(Path file, long sizeBytes) throws IOException {}

    /// Identifies the page cache that holds the unflushed content of `directory`, by kernel boot,
    /// mount, device and inode. While the value stays the same, everything that any process wrote
    /// there can be read back, flushed or not.
    ///
    /// @return `boot`, the ID of the boot and then the rest, separated by spaces; null if the
    ///   identity cannot be determined
    default @Nullable String incarnation(Path directory) throws IOException {
        return null;
    }

    /// @return the whole content of a small file
    byte[] read(Path file) throws IOException;

    /// Like [#read], with [Access#READ_DEVICE].
    default byte[] readDevice(Path file) throws IOException {
        try (DiskFile opened = open(file, Access.READ_DEVICE)) {
            var content = ByteBuffer.allocate(Math.toIntExact(opened.sizeBytes()));
            opened.read(content, 0);
            return Arrays.copyOf(content.array(), content.position());
        }
    }

    /// Flushes a file, regardless of which process wrote it. If the flush reports a write-back
    /// error, the content is rewritten.
    default void force(Path file) throws IOException {
        try (DiskFile written = open(file, Access.UPDATE)) {
            written.force(true);
        } catch (SyncFailedException e) {
            rewriteAndForce(file, 0);
        }
    }

    /// Like [#force(Path)], for a file whose write-back error may already have been reported to
    /// another caller. After such an error, the page cache holds data that the device lacks and
    /// that no flush would write, so this method writes the data again.
    ///
    /// @param position the position from which the file is rewritten in place
    default void rewriteAndForce(Path file, long position) throws IOException {
        try (DiskFile written = open(file, Access.UPDATE)) {
            try {
                written.force(true);
            } catch (SyncFailedException e) {
                // The error concerns the data that is rewritten below.
            }
            long left = written.sizeBytes() - position;
            var chunk = ByteBuffer.allocate(Math.clamp(left, 0, REWRITE_CHUNK_BYTES));
            for (long at = position; written.read(chunk.clear(), at) > 0; at += chunk.limit()) {
                written.write(chunk.flip(), at);
            }
            written.force(true);
        }
    }

    /// Returns the temporary path to which [#stage] writes the replacement of a file.
    static Path staged(Path file) {
        return file.resolveSibling(file.getFileName() + ".tmp");
    }

    /// Writes the replacement of a small file to its [#staged] path, in preparation for a
    /// [#rename]. A temporary file left by a crash is deleted first. Its name may already be
    /// durable, so reusing the file could expose partial content under that name after another
    /// crash.
    ///
    /// @param durably whether the content must be on the device when this method returns
    default void stage(Path file, byte[] content, boolean durably) throws IOException {
        Path staged = staged(file);
        delete(staged);
        try (DiskFile out = open(staged, Access.CREATE)) {
            out.write(ByteBuffer.wrap(content), 0);
            if (durably) {
                out.force(true);
            }
        }
    }

    /// Replaces a small file by [#stage], rename and directory sync. A crash leaves either the old
    /// or the new content, and the new content once this method has returned.
    default void writeAtomically(Path file, byte[] content) throws IOException {
        try {
            stage(file, content, true);
        } catch (SyncFailedException e) {
            // Nothing depends on the temporary file yet, so report this as an ordinary failure,
            // such as a full disk.
            throw e.getCause() instanceof IOException cause ? cause : e;
        }
        rename(staged(file), file);
        Path parent = file.toAbsolutePath().getParent();
        if (parent == null) {
            throw new NoSuchFileException(file.toString(), null, "has no parent directory");
        }
        syncDirectory(parent);
    }

    long lastModifiedMs(Path path) throws IOException;

    /// Returns the [FileStamp] of the file or directory at `path`.
    ///
    /// @throws java.nio.file.NoSuchFileException if the path does not exist
    FileStamp stamp(Path path) throws IOException;

    void lastModifiedMs(Path path, long wallMs) throws IOException;

    /// Returns the bytes available to this process on the file system that contains `path`.
    long usableBytes(Path path) throws IOException;

    /// Returns the size in bytes of the file system that contains `path`.
    long totalBytes(Path path) throws IOException;

    /// Returns the free bytes of the file system that contains `path`, including those that this
    /// process may not use, or 0 if they are unknown.
    default long freeBytes(Path path) throws IOException {
        return 0;
    }

    /// Returns the device number of the file system that contains `path`, or [#UNKNOWN_DEVICE].
    default long device(Path path) throws IOException {
        return UNKNOWN_DEVICE;
    }

    /// Acquires an exclusive lock against other processes.
    ///
    /// @param file the lock file; created if missing, and never deleted
    /// @return null if another process, or another holder in this process, has the lock
    @Nullable DirectoryLock tryLock(Path file) throws IOException;
}
