package dev.odradek.log.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.disk.DirectoryLock;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFailureKind;
import dev.odradek.base.disk.FileSystemFlush;
import dev.odradek.log.DirectoryHealth;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.CleanShutdownMarker;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.checkpoint.PageCacheMark;
import dev.odradek.log.checkpoint.RegisteredEpoch;
import dev.odradek.log.recover.LogManifest;
import dev.odradek.log.recover.LogSummary;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One log directory of the node, locked by this process.
final class LogDirectory implements PartitionLog.Checkpoints {
    private static final Logger log = LoggerFactory.getLogger(LogDirectory.class);
    private static final List<OffsetCheckpoint> TRUNCATED_CHECKPOINTS =
            List.of(
                    OffsetCheckpoint.LOG_START,
                    OffsetCheckpoint.RECOVERY_POINT,
                    OffsetCheckpoint.HIGH_WATERMARK);

    private final Disk disk;
    private final Path path;
    private final @Nullable DirectoryLock lock;
    private final @Nullable Uuid id;
    private final Trust trust;
    private final boolean mayHideFailedWrites;
    private volatile OptionalLong brokerEpochAtShutdown;
    private final DirectoryHealth health;
    private final FileSystemFlush fileSystem;
    private final DirectoryIo io;
    private final CheckpointFiles files;
    private volatile TruncationListener truncationListener = (_, _) -> {};
    private volatile Consumer<PartitionLog> logStartWriter = _ -> {};

    private volatile Map<TopicPartition, LogSummary> summaries;

    // Whether the clean-shutdown marker of the previous process is still in place.
    private volatile boolean markedClean;

    @GuardedBy("this")
    private boolean isLoaded;

    // Whether the previous broker epoch was removed from the disk for the duration of recovery.
    @GuardedBy("this")
    private boolean isEpochWithdrawn;

    // The content of the checkpoint files, so that unchanged files are not rewritten.
    @GuardedBy("this")
    private final Map<OffsetCheckpoint, Map<TopicPartition, Long>> written =
            new EnumMap<>(OffsetCheckpoint.class);

    private LogDirectory(
            Disk disk,
            DirectoryIo io,
            @Nullable DirectoryLock lock,
            @Nullable Uuid id,
            Trust trust,
            boolean mayHideFailedWrites,
            OptionalLong brokerEpochAtShutdown,
            Map<TopicPartition, LogSummary> summaries,
            FileSystemFlush fileSystem,
            CheckpointFiles files) {
        this.disk = disk;
        this.path = io.path();
        this.lock = lock;
        this.id = id;
        this.trust = trust;
        this.markedClean = trust == Trust.CLEAN_STOP;
        this.mayHideFailedWrites = mayHideFailedWrites;
        this.brokerEpochAtShutdown = brokerEpochAtShutdown;
        this.health = io.health();
        this.fileSystem = fileSystem;
        this.io = io;
        this.files = files;
        this.summaries = summaries;
    }

    /// Locks the directory for this process and checks that it belongs to this node. A
    /// clean-shutdown marker stays until [#markInUse].
    ///
    /// @param locked whether the caller has already locked the directory and will unlock it
    /// @throws LogDirectoryException if the directory is unusable
    static LogDirectory open(
            Disk disk, DirectoryIo io, LogDirectorySettings settings, boolean locked) {
        Path path = io.path();
        DirectoryLock lock = null;
        try {
            createDurably(disk, path);

            lock = locked ? null : LockFile.acquire(disk, path, "log.dirs");
            var files = new CheckpointFiles(disk, path, disk.list(path));
            Uuid id = checkOwner(disk, path, settings);
            Trust trust = trust(disk, path, settings);
            OptionalLong brokerEpoch =
                    trust == Trust.PAGE_CACHE
                            ? RegisteredEpoch.read(disk, path)
                            : CleanShutdownMarker.brokerEpoch(disk, path);
            Map<TopicPartition, LogSummary> summaries = LogManifest.read(disk, path);
            if (trust != Trust.CLEAN_STOP) {
                LogManifest.delete(disk, path);
            }
            return new LogDirectory(
                    disk,
                    io,
                    lock,
                    id,
                    trust,
                    PageCacheMark.mayHideFailedWrites(disk, path),
                    brokerEpoch,
                    summaries,
                    disk.fileSystemFlush(path),
                    files);
        } catch (IOException e) {
            release(lock, path);
            throw new LogDirectoryException(
                    path,
                    "is not readable and writable ("
                            + e
                            + "); check the permissions and the disk, or remove it from"
                            + " log.dirs",
                    e);
        } catch (LogDirectoryException e) {
            release(lock, path);
            throw e;
        }
    }

    /// Durably creates the directory and its missing parents, so that data written there later
    /// cannot be lost with a directory entry.
    private static void createDurably(Disk disk, Path path) throws IOException {
        if (disk.isDirectory(path)) {
            return;
        }
        Path parent = path.getParent();
        if (parent != null) {
            createDurably(disk, parent);
        }
        disk.createDirectories(path);
        if (parent != null) {
            disk.syncDirectory(parent);
        }
    }

    private static Trust trust(Disk disk, Path path, LogDirectorySettings settings)
            throws IOException {
        if (CleanShutdownMarker.exists(disk, path)) {
            return Trust.CLEAN_STOP;
        }
        return settings.trustsPageCache() && PageCacheMark.isValid(disk, path)
                ? Trust.PAGE_CACHE
                : Trust.FLUSHED;
    }

    private static @Nullable Uuid checkOwner(Disk disk, Path path, LogDirectorySettings settings)
            throws IOException {
        Path file = path.resolve(MetaProperties.FILE_NAME);
        MetaProperties properties;
        try {
            properties = MetaProperties.read(disk, path);
        } catch (CorruptCheckpointException e) {
            throw new LogDirectoryException(
                    file,
                    "is corrupt ("
                            + e.getMessage()
                            + "); restore it from another log directory of this node",
                    e);
        }
        if (properties == null) {
            return null;
        }
        String clusterId = settings.clusterId();
        if (clusterId != null && !clusterId.equals(properties.clusterId())) {
            throw new LogDirectoryException(
                    file,
                    "belongs to cluster "
                            + properties.clusterId()
                            + ", but this node belongs to cluster "
                            + clusterId
                            + "; remove the directory from log.dirs or empty it",
                    null);
        }
        if (settings.nodeId() >= 0 && properties.nodeId() != settings.nodeId()) {
            throw new LogDirectoryException(
                    file,
                    "belongs to node "
                            + properties.nodeId()
                            + ", but node.id is "
                            + settings.nodeId()
                            + "; correct node.id or log.dirs",
                    null);
        }
        return properties.directoryId();
    }

    Path path() {
        return path;
    }

    DirectoryHealth health() {
        return health;
    }

    DirectoryIo io() {
        return io;
    }

    /// Returns the flusher for the whole file system that holds the directory.
    FileSystemFlush fileSystem() {
        return fileSystem;
    }

    /// Handles an I/O error outside any log. Fails the directory unless the error is transient.
    void handleIoError(String message, IOException failure) {
        // A name conflict does not indicate a broken disk.
        boolean nameConflict = failure instanceof FileAlreadyExistsException;
        if (!nameConflict && !DiskFailureKind.of(failure).isTransient()) {
            health.failed(message + ": " + failure);
        }
    }

    /// Whether `log` is in this directory.
    boolean contains(PartitionLog log) {
        return io.equals(log.io());
    }

    /// Returns the directory ID, or null if the directory has none.
    @Nullable Uuid id() {
        return id;
    }

    /// Returns how much of the data can be trusted without validation.
    Trust trust() {
        return trust;
    }

    /// Whether the page cache may hold data whose writeback failed.
    boolean mayHideFailedWrites() {
        return mayHideFailedWrites;
    }

    /// Records that all logs are loaded. From now on, written data survives a process crash as long
    /// as the kernel keeps running.
    ///
    /// @param isComplete false if any log of the node has lost records. Neither this process nor a
    ///   later one then reports the previous broker epoch.
    synchronized void markLoaded(boolean isComplete) {
        summaries = Map.of();
        try {
            if (!isComplete || trust == Trust.FLUSHED) {
                brokerEpochAtShutdown = OptionalLong.empty();
                beforeRepair();
            } else if (isEpochWithdrawn && brokerEpochAtShutdown.isPresent()) {
                RegisteredEpoch.write(disk, path, brokerEpochAtShutdown.getAsLong());
            }
        } catch (IOException e) {
            handleIoError("failed to record the result of recovery", e);
        }
        isLoaded = true;
        if (!markedClean) {
            health.markPageCache(false);
        }
    }

    /// Whether the directory still has the clean-shutdown marker of the previous process.
    boolean isMarkedClean() {
        return markedClean;
    }

    /// Prepares the loaded directory for writing. The directory fails if its clean-shutdown marker
    /// cannot be deleted.
    synchronized void markInUse() {
        if (!markedClean) {
            return;
        }
        try {
            deleteCleanMarker();
            health.markPageCache(false);
        } catch (IOException e) {
            health.failed("failed to delete " + CleanShutdownMarker.FILE_NAME + ": " + e);
        }
    }

    /// Called before recovery changes a log. If it removes records and the process then crashes,
    /// the next process must not take the shortened log for a complete one.
    synchronized void beforeRepair() throws IOException {
        if (!isLoaded && !isEpochWithdrawn) {
            RegisteredEpoch.delete(disk, path);
            isEpochWithdrawn = true;
        }
        deleteCleanMarker();
    }

    /// Deletes the clean-shutdown marker durably. Required before any write that a crash could
    /// leave incomplete.
    private synchronized void deleteCleanMarker() throws IOException {
        if (markedClean) {
            LogManifest.delete(disk, path);
            CleanShutdownMarker.delete(disk, path);
            markedClean = false;
        }
    }

    /// Returns the broker epoch of the previous process, or empty if the directories disagree or
    /// its writes may have been lost.
    static OptionalLong commonBrokerEpoch(List<LogDirectory> directories) {
        OptionalLong first = directories.getFirst().brokerEpochAtShutdown;
        return directories.stream().allMatch(each -> each.brokerEpochAtShutdown.equals(first))
                ? first
                : OptionalLong.empty();
    }

    synchronized Map<TopicPartition, Long> read(OffsetCheckpoint checkpoint) throws IOException {
        Map<TopicPartition, Long> offsets = files.read(checkpoint);
        if (offsets == null) {
            return Map.of();
        }
        written.put(checkpoint, new HashMap<>(offsets));
        return offsets;
    }

    /// Whether any checkpoint file may have an entry for the partition.
    synchronized boolean hasCheckpointEntry(TopicPartition partition) {
        return written.entrySet().stream()
                .anyMatch(each ->
                        each.getValue().containsKey(partition)
                                || isInDoubt(each.getKey(), partition));
    }

    /// Returns the partition's entry in a checkpoint file, or null if it has none.
    synchronized @Nullable Long entry(OffsetCheckpoint checkpoint, TopicPartition partition) {
        return written.getOrDefault(checkpoint, Map.of()).get(partition);
    }

    @Override
    public synchronized boolean wasCleaned(TopicPartition partition) {
        return written.getOrDefault(OffsetCheckpoint.CLEANER, Map.of()).containsKey(partition);
    }

    /// Replaces a checkpoint file if anything in it has changed.
    synchronized void write(OffsetCheckpoint checkpoint, Map<TopicPartition, Long> offsets)
            throws IOException {
        if (health().failure() != null) {
            // Its logs may have gone offline while the caller waited, so `offsets` may lack them.
            return;
        }
        if (!files.journal(checkpoint).inDoubt().isEmpty()
                || !offsets.equals(written.get(checkpoint))) {
            files.write(checkpoint, offsets);
            // Use a HashMap rather than an immutable map, whose iteration order differs between JVM
            // runs and would make the file content differ too.
            written.put(checkpoint, new HashMap<>(offsets));
        } else {
            files.mergeJournal(checkpoint, offsets);
        }
    }

    /// Like [#write(OffsetCheckpoint, Map)], but collects the offsets under the monitor, so that
    /// stale offsets cannot overwrite those lowered by [#truncated].
    synchronized void write(
            OffsetCheckpoint checkpoint, Supplier<Map<TopicPartition, Long>> offsets)
            throws IOException {
        write(checkpoint, offsets.get());
    }

    /// Whether a failed append to the journal may have left an entry for the partition.
    synchronized boolean isInDoubt(OffsetCheckpoint checkpoint, TopicPartition partition) {
        return files.journal(checkpoint).inDoubt().contains(partition);
    }

    synchronized boolean hasJournal(OffsetCheckpoint checkpoint) {
        return files.journal(checkpoint).exists();
    }

    /// Raises entries of a checkpoint through its journal.
    ///
    /// @return false if the checkpoint must be rewritten instead
    synchronized boolean append(OffsetCheckpoint checkpoint, Map<TopicPartition, Long> raised)
            throws IOException {
        Map<TopicPartition, Long> offsets = written.get(checkpoint);
        if (offsets == null || !files.journal(checkpoint).append(raised)) {
            return false;
        }
        offsets.putAll(raised);
        return true;
    }

    /// Compares the checkpoint files on the device with what was last written, and rewrites those
    /// that differ.
    ///
    /// @return their number
    synchronized int scrubCheckpoints() throws IOException {
        int repaired = 0;
        for (var each : written.entrySet()) {
            repaired += files.scrub(each.getKey(), each.getValue());
        }
        return repaired;
    }

    /// Sets the implementation of [#writeLogStart], which needs all logs of the directory.
    void logStartWriter(Consumer<PartitionLog> writer) {
        logStartWriter = writer;
    }

    @Override
    public void writeLogStart(PartitionLog changed) {
        logStartWriter.accept(changed);
    }

    /// Sets a listener that is also notified of truncations of the logs in this directory.
    void onTruncation(TruncationListener listener) {
        truncationListener = listener;
    }

    @FunctionalInterface
    interface TruncationListener {
        void truncated(TopicPartition partition, long offset) throws IOException;
    }

    /// Lowers the log start offset, recovery point and high watermark checkpoints of a log that
    /// was, or is about to be, truncated to `offset`.
    @Override
    public void truncated(TopicPartition partition, long offset) throws IOException {
        for (OffsetCheckpoint kind : TRUNCATED_CHECKPOINTS) {
            // Keep the recovery point one below the offset, because a new segment may start exactly
            // there; see PartitionLog.checkpointOffset.
            boolean heldBack = kind == OffsetCheckpoint.RECOVERY_POINT && offset > 0;
            lower(kind, partition, heldBack ? offset - 1 : offset);
        }
        truncationListener.truncated(partition, offset);
    }

    @Override
    public void uncompacted(TopicPartition partition) throws IOException {
        truncationListener.truncated(partition, 0);
    }

    private synchronized void lower(OffsetCheckpoint kind, TopicPartition partition, long offset)
            throws IOException {
        Map<TopicPartition, Long> offsets = written.getOrDefault(kind, Map.of());
        if (offsets.getOrDefault(partition, 0L) > offset || isInDoubt(kind, partition)) {
            var lowered = new HashMap<>(offsets);
            lowered.computeIfPresent(partition, (_, before) -> Math.min(before, offset));
            write(kind, lowered);
        }
    }

    /// Records the broker epoch of this process's registration.
    void recordBrokerEpoch(long brokerEpoch) {
        markInUse();
        try {
            RegisteredEpoch.write(disk, path, brokerEpoch);
        } catch (IOException e) {
            handleIoError("failed to record the broker epoch", e);
        }
    }

    /// Writes the clean-shutdown marker. This must be the last write.
    ///
    /// @param brokerEpoch -1 if the broker never registered, which keeps the previous epoch
    /// @param logs the summaries of the closed logs
    void markClean(long brokerEpoch, Collection<LogSummary> logs) throws IOException {
        long epoch = brokerEpoch >= 0 ? brokerEpoch : brokerEpochAtShutdown.orElse(-1);
        LogManifest.writeWithMarker(disk, path, epoch, logs);
    }

    /// Returns the summary of a log from the last shutdown. Available until [#markLoaded].
    ///
    /// @return null if the log has no summary
    @Nullable LogSummary summary(TopicPartition partition) {
        return summaries.get(partition);
    }

    /// Unlocks the directory.
    void release() {
        fileSystem.close();
        release(lock, path);
    }

    private static void release(@Nullable DirectoryLock lock, Path path) {
        if (lock != null) {
            try {
                lock.close();
            } catch (IOException e) {
                log.warn("Failed to unlock {}: {}", path, e.toString());
            }
        }
    }
}
