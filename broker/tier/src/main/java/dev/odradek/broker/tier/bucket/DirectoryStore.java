package dev.odradek.broker.tier.bucket;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.base.text.LogText;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/// Stores each object as a file whose path below a root directory is its key, as the file system
/// back end of Aiven's plug-in does. Several brokers may share the directory.
///
/// The root is never created: if it is missing, its file system is probably not mounted.
public final class DirectoryStore implements ObjectStore {
    /// The suffix of [Disk#staged] files, which hold the content of a put until it is complete.
    private static final String STAGED_SUFFIX = ".tmp";

    private static final int CREATE_ATTEMPTS = 5;

    private final Disk disk;
    private final Path root;

    public DirectoryStore(Disk disk, Path root) {
        this.disk = disk;
        this.root = root.toAbsolutePath().normalize();
    }

    @Override
    public void put(String key, Content content) throws StoreException, IOException {
        try (InputStream in = content.open(0, content.sizeBytes())) {
            put(key, in);
        }
    }

    @Override
    public void put(String key, InputStream content) throws StoreException, IOException {
        Path file = file(key);
        checkRoot();
        boolean isReading = false;
        try {
            try (DiskFile out = create(Disk.staged(file))) {
                byte[] block = new byte[BulkInputStream.BLOCK_BYTES];
                long position = 0;
                int count;
                do {
                    isReading = true;
                    count = content.readNBytes(block, 0, block.length);
                    isReading = false;
                    out.write(ByteBuffer.wrap(block, 0, count), position);
                    position += count;
                } while (count == block.length);
                out.force(true);
            }
            disk.rename(Disk.staged(file), file);
            // Another broker may have created a directory and not flushed its entry yet.
            for (Path each = file; !each.equals(root); each = parent(each)) {
                disk.syncDirectory(parent(each));
            }
        } catch (IOException e) {
            if (isReading) {
                throw e;
            }
            throw failure("Writing", file, e);
        }
    }

    private DiskFile create(Path staged) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                disk.createDirectories(parent(staged));
                disk.delete(staged);
                return disk.open(staged, Disk.Access.CREATE);
            } catch (NoSuchFileException e) {
                // A concurrent deletion removed a directory while it was empty.
                if (attempt == CREATE_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    @Override
    public InputStream get(String key) throws StoreException {
        return get(key, 0, Long.MAX_VALUE);
    }

    @Override
    public InputStream get(String key, long position, long sizeBytes) throws StoreException {
        Path file = file(key);
        try {
            long availableBytes = Math.clamp(disk.sizeBytes(file) - position, 0, sizeBytes);
            return FileRangeStream.owning(
                    disk.open(file, Disk.Access.READ), position, availableBytes);
        } catch (NoSuchFileException e) {
            checkRoot();
            throw new StoreException(Kind.NOT_FOUND, file + " does not exist", e);
        } catch (IOException e) {
            throw failure("Reading", file, e);
        }
    }

    @Override
    public void delete(List<String> keys) throws StoreException {
        checkRoot();
        for (String key : keys) {
            Path file = file(key);
            try {
                disk.delete(file);
                disk.delete(Disk.staged(file));
                deleteEmptyAndSync(parent(file));
            } catch (IOException e) {
                throw failure("Deleting", file, e);
            }
        }
    }

    /// Deletes a directory and its parents while they are empty, and flushes the first that stays.
    private void deleteEmptyAndSync(Path directory) throws IOException {
        for (Path each = directory; !each.equals(root); each = parent(each)) {
            try {
                if (!deleteIfEmpty(each)) {
                    disk.syncDirectory(each);
                    return;
                }
            } catch (NoSuchFileException _) {
                // A concurrent deletion removed the directory, so its parent is flushed instead.
            }
        }
        disk.syncDirectory(root);
    }

    private boolean deleteIfEmpty(Path directory) throws IOException {
        if (disk.isSymbolicLink(directory)) {
            return false;
        }
        if (!disk.isDirectory(directory)) {
            return true;
        }
        try {
            disk.delete(directory);
            return true;
        } catch (FileSystemException _) {
            // It is not empty, or is a mount point, or belongs to another user.
            return false;
        }
    }

    @Override
    public List<String> list(String prefix, String after, int limit) throws StoreException {
        checkRoot();
        String directoryKey = prefix.substring(0, prefix.lastIndexOf('/') + 1);
        var keys = new ArrayList<String>();
        collect(directoryKey, prefix, after, limit, keys);
        return keys;
    }

    /// @param directoryKey empty, or ends with a slash
    private void collect(
            String directoryKey, String prefix, String after, int limit, List<String> keys)
            throws StoreException {
        Path directory = resolve(directoryKey);
        var entries = new TreeSet<String>();
        try {
            for (String name : disk.list(directory)) {
                String key = directoryKey + name;
                // The slash is part of the order, and it precedes the digits and letters.
                boolean mayFollow = key.compareTo(after) > 0 || after.startsWith(key);
                if (key.startsWith(prefix) && mayFollow) {
                    entries.add(disk.isDirectory(directory.resolve(name)) ? key + "/" : key);
                }
            }
        } catch (NoSuchFileException _) {
            return;
        } catch (IOException e) {
            throw failure("Listing", directory, e);
        }
        for (String entry : entries) {
            if (keys.size() >= limit) {
                return;
            }
            if (entry.endsWith("/")) {
                collect(entry, prefix, after, limit, keys);
            } else if (entry.compareTo(after) > 0 && !entry.endsWith(STAGED_SUFFIX)) {
                keys.add(entry);
            }
        }
    }

    private Path file(String key) throws StoreException {
        Path file = resolve(key);
        if (file.equals(root)) {
            throw outsideRoot(key);
        }
        return file;
    }

    private Path resolve(String key) throws StoreException {
        try {
            Path path = root.resolve(key).normalize();
            if (!path.startsWith(root)) {
                throw outsideRoot(key);
            }
            return path;
        } catch (InvalidPathException _) {
            throw outsideRoot(key);
        }
    }

    private StoreException outsideRoot(String key) {
        return new StoreException(
                Kind.MISCONFIGURED,
                LogText.line(
                        "The key "
                                + key
                                + " is not a path below "
                                + root
                                + ": check "
                                + RsmValues.PREFIX
                                + "key.prefix"));
    }

    private void checkRoot() throws StoreException {
        if (!disk.isDirectory(root)) {
            throw new StoreException(
                    Kind.MISCONFIGURED,
                    root
                            + " is not a directory: create or mount it, or correct "
                            + BucketSettings.ROOT);
        }
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    private static StoreException failure(String action, Path path, IOException cause) {
        return cause instanceof AccessDeniedException
                ? new StoreException(
                        Kind.MISCONFIGURED,
                        action + " " + path + " failed: permission denied",
                        cause)
                : new StoreException(
                        Kind.UNAVAILABLE, action + " " + path + " failed: " + cause, cause);
    }

    @Override
    public void close() {}
}
