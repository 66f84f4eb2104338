package dev.odradek.base.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A [Disk] that reads the real file system and keeps all changes in memory, so that a startup can
/// be rehearsed on the files of a running node. A change fails if the real one would fail for lack
/// of permission or space. No real lock is taken.
///
/// Thread-safe.
public final class DryRunDisk implements Disk {
    private final Disk real = new RealDisk();
    private final Predicate<Path> isBlank;
    private final Predicate<Path> isLocked;

    /// The files that were used or created, by absolute path.
    private final Map<Path, DryRunContent> files = new HashMap<>();

    /// The names that were created or deleted in each directory, and whether they exist now.
    private final Map<Path, Map<String, Boolean>> entries = new HashMap<>();

    private final Set<Path> createdDirectories = new HashSet<>();
    private final Set<Path> locks = new HashSet<>();

    /// The sorted names in each real directory when it was first listed.
    private final Map<Path, List<String>> listings = new HashMap<>();

    /// @param isBlank selects the real files that appear empty, because reading them takes too
    ///   long. Once listed, such a file remains visible even if another process deletes it
    /// @param isLocked selects the lock files that appear locked by another process
    public DryRunDisk(Predicate<Path> isBlank, Predicate<Path> isLocked) {
        this.isBlank = isBlank;
        this.isLocked = isLocked;
    }

    /// Adds an empty directory that needs no permission and hides any real one.
    public synchronized void mount(Path directory) {
        createdDirectories.add(key(directory));
        record(key(directory), true);
    }

    /// Whether another process has since created, renamed or deleted a file in a directory that was
    /// listed, or has truncated a file that was read. A failure may then be an effect of that
    /// change.
    public synchronized boolean isOutdated() {
        if (files.values().stream().anyMatch(DryRunContent::isOutdated)) {
            return true;
        }
        for (Map.Entry<Path, List<String>> listing : listings.entrySet()) {
            try {
                if (!real.list(listing.getKey()).equals(listing.getValue())) {
                    return true;
                }
            } catch (IOException _) {
                return true;
            }
        }
        return false;
    }

    private static Path key(Path path) {
        return path.toAbsolutePath();
    }

    private static Path parent(Path path) {
        return Objects.requireNonNullElse(path.getParent(), path);
    }

    private void record(Path path, boolean exists) {
        entries.computeIfAbsent(parent(path), _ -> new HashMap<>())
                .put(String.valueOf(path.getFileName()), exists);
    }

    /// Whether the real file system decides about the path, because it was not created or deleted.
    private boolean isReal(Path path) {
        return recorded(path) == null && !createdDirectories.contains(parent(path));
    }

    private @Nullable Boolean recorded(Path path) {
        return entries.getOrDefault(parent(path), Map.of()).get(String.valueOf(path.getFileName()));
    }

    /// Whether a blank file was listed, and has since been deleted by another process. A large node
    /// deletes segments so often that no attempt might see its directories unchanged.
    private boolean hasVanished(Path path) {
        List<String> listed = listings.getOrDefault(parent(path), List.of());
        return Collections.binarySearch(listed, String.valueOf(path.getFileName())) >= 0
                && isBlank.test(path)
                && Files.notExists(path, LinkOption.NOFOLLOW_LINKS);
    }

    private void requireWritable(Path path, Path reported) throws IOException {
        if (isReal(path) && !Files.isWritable(path) && !hasVanished(path)) {
            throw Files.exists(path)
                    ? new AccessDeniedException(reported.toString())
                    : new NoSuchFileException(reported.toString());
        }
    }

    private void requireCreatable(Path path) throws IOException {
        Path parent = parent(path);
        if (!isDirectory(parent)) {
            throw new NoSuchFileException(path.toString());
        }
        requireWritable(parent, path);
        if (isReal(parent) && real.usableBytes(parent) == 0 && real.totalBytes(parent) > 0) {
            throw new FileSystemException(path.toString(), null, "No space left on device");
        }
    }

    private DryRunContent content(Path path) throws IOException {
        DryRunContent content = files.get(path);
        if (content == null) {
            if (!isReal(path) || !exists(path)) {
                throw new NoSuchFileException(path.toString());
            }
            content = isBlank.test(path) ? DryRunContent.empty() : DryRunContent.of(path);
            files.put(path, content);
        }
        return content;
    }

    @Override
    public synchronized DiskFile open(Path file, Access access) throws IOException {
        Path path = key(file);
        if (exists(path)) {
            if (access == Access.CREATE) {
                throw new FileAlreadyExistsException(path.toString());
            }
            if (isDirectory(path)) {
                throw new FileSystemException(path.toString(), null, "Is a directory");
            }
            if (isReal(path) && !Files.isReadable(path) && !hasVanished(path)) {
                throw new AccessDeniedException(path.toString());
            }
            if (access != Access.READ && access != Access.READ_DEVICE) {
                requireWritable(path, path);
            }
        } else if (access == Access.WRITE || access == Access.CREATE) {
            requireCreatable(path);
            files.put(path, DryRunContent.empty());
            record(path, true);
        }
        return content(path).open(file);
    }

    @Override
    public synchronized boolean exists(Path file) {
        Path path = key(file);
        return isReal(path)
                ? real.exists(path) || hasVanished(path)
                : Boolean.TRUE.equals(recorded(path));
    }

    @Override
    public synchronized boolean isDirectory(Path file) {
        Path path = key(file);
        return isReal(path) ? real.isDirectory(path) : createdDirectories.contains(path);
    }

    @Override
    public synchronized long sizeBytes(Path file) throws IOException {
        return content(key(file)).sizeBytes();
    }

    @Override
    public synchronized List<String> list(Path directory) throws IOException {
        Path path = key(directory);
        var names = new TreeSet<String>();
        if (isReal(path)) {
            List<String> found = real.list(directory);
            listings.putIfAbsent(path, found);
            names.addAll(found);
        } else if (!isDirectory(path)) {
            throw new NoSuchFileException(path.toString());
        }
        for (Map.Entry<String, Boolean> entry : entries.getOrDefault(path, Map.of()).entrySet()) {
            if (entry.getValue()) {
                names.add(entry.getKey());
            } else {
                names.remove(entry.getKey());
            }
        }
        return new ArrayList<>(names);
    }

    @Override
    public synchronized void createDirectories(Path directory) throws IOException {
        Path path = key(directory);
        if (isDirectory(path)) {
            return;
        }
        if (exists(path)) {
            throw new FileAlreadyExistsException(path.toString());
        }
        createDirectories(parent(path));
        requireCreatable(path);
        mount(path);
    }

    @Override
    public synchronized void rename(Path source, Path target) throws IOException {
        Path from = key(source);
        Path to = key(target);
        requireWritable(parent(from), from);
        requireWritable(parent(to), to);
        if (isDirectory(from)) {
            mount(to);
            for (String name : list(from)) {
                rename(from.resolve(name), to.resolve(name));
            }
        } else {
            files.put(to, content(from));
            record(to, true);
        }
        delete(from);
    }

    @Override
    public synchronized boolean delete(Path file) throws IOException {
        Path path = key(file);
        if (!exists(path)) {
            return false;
        }
        requireWritable(parent(path), path);
        files.remove(path);
        createdDirectories.remove(path);
        record(path, false);
        return true;
    }

    @Override
    public synchronized void deleteTree(Path directory) throws IOException {
        if (isDirectory(directory)) {
            for (String name : list(directory)) {
                deleteTree(directory.resolve(name));
            }
        }
        delete(directory);
    }

    @Override
    public void syncDirectory(Path directory) {}

    /// Only checks the permission, because rewriting would copy the whole file to memory.
    @Override
    public void rewriteAndForce(Path file, long position) throws IOException {
        force(file);
    }

    @Override
    public synchronized byte[] read(Path file) throws IOException {
        Path path = key(file);
        if (isReal(path) && !files.containsKey(path) && !isBlank.test(path)) {
            // One read, because the running node replaces its small files by renaming.
            return real.read(file);
        }
        DryRunContent content = content(path);
        var bytes = ByteBuffer.allocate(Math.toIntExact(content.sizeBytes()));
        content.read(bytes, 0);
        return bytes.array();
    }

    @Override
    public synchronized long lastModifiedMs(Path path) throws IOException {
        try {
            return isReal(key(path)) ? real.lastModifiedMs(path) : 0;
        } catch (NoSuchFileException e) {
            if (hasVanished(key(path))) {
                return 0;
            }
            throw e;
        }
    }

    @Override
    public void lastModifiedMs(Path path, long wallMs) {}

    /// A file's stamp matches no stamp from the real disk, because the content may differ.
    @Override
    public synchronized FileStamp stamp(Path path) throws IOException {
        if (!isDirectory(path)) {
            return new FileStamp(0, 0, sizeBytes(path));
        }
        return isReal(key(path)) ? real.stamp(path) : new FileStamp(0, 0, 0);
    }

    @Override
    public synchronized long usableBytes(Path path) throws IOException {
        return isReal(key(path)) ? real.usableBytes(path) : Long.MAX_VALUE;
    }

    @Override
    public synchronized long totalBytes(Path path) throws IOException {
        return isReal(key(path)) ? real.totalBytes(path) : Long.MAX_VALUE;
    }

    @Override
    public synchronized @Nullable DirectoryLock tryLock(Path file) throws IOException {
        open(file, Access.WRITE).close();
        Path directory = parent(key(file));
        // A directory may be reachable under several names.
        Path identity = isReal(directory) ? directory.toRealPath() : directory;
        if (isLocked.test(file) || !locks.add(identity)) {
            return null;
        }
        return () -> unlock(identity);
    }

    private synchronized void unlock(Path identity) {
        locks.remove(identity);
    }
}
