package dev.odradek.log.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.Stall;
import dev.odradek.base.measure.Timer;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import dev.odradek.log.DirectoryHealth;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.DiskVolume;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogEnvironment;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogTimers;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.compact.CleanableLog;
import dev.odradek.log.compact.LogCleaner;
import dev.odradek.log.node.LogDirectoryView.FutureLog;
import dev.odradek.log.producer.ProducerBudget;
import dev.odradek.log.segment.PartitionDirectoryName;
import dev.odradek.log.segment.PartitionDirectoryName.Purpose;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Manages all logs of the node and their log directories. Ignores `__cluster_metadata-0`, which
/// belongs to the metadata quorum.
///
/// Thread-safe. Creating or deleting a log takes the partition's lock in [PartitionLocks] before
/// any lock of the log. This object's monitor guards the list of offline directories and is never
/// held during I/O.
public final class LogDirectories {
    private static final Logger log = LoggerFactory.getLogger(LogDirectories.class);

    private final LogTimers timers;
    private final LogDirectorySettings settings;
    private final List<LogDirectory> directories;
    private final LogLoading loading;
    private final Map<Path, WriteBack> writeBacks = new LinkedHashMap<>();
    private final CurrentLogs logs;
    private final PartitionRenames renames;
    private final StrayLogs strays;
    private final FutureLogs futures;
    private final LogMoves moves;
    private final CleanerOffsets cleanerOffsets;
    private final LogCheckpoints checkpoints;
    private final LogCleaner cleaner;
    private final Map<Path, String> unusable;
    private final DirectoryPlacement placement;
    private final PartitionLocks locks = new PartitionLocks();
    private final LogChanges changes;
    private final LogShutdown shutdown;
    private final AtomicBoolean closed = new AtomicBoolean();

    // The offline directories, in the order in which they went offline.
    @GuardedBy("this")
    private final List<OfflineDirectory> offline = new ArrayList<>();

    private volatile @Nullable DirectoryListener listener;

    LogDirectories(
            LogEnvironment environment,
            Tasks tasks,
            LogTimers timers,
            LogDirectorySettings settings,
            List<LogDirectory> directories,
            Map<Path, String> unusable,
            LogLoading loading) {
        this.timers = timers;
        this.settings = settings;
        this.directories = directories;
        this.unusable = unusable;
        this.placement = new DirectoryPlacement(directories, settings.directories());
        this.loading = loading;
        this.logs = new CurrentLogs(loading.logs());
        this.renames = new PartitionRenames(environment, directories);
        this.strays = new StrayLogs(environment.disk(), renames);
        this.futures = new FutureLogs(environment, loading, renames, logs);
        this.cleanerOffsets = new CleanerOffsets(directories, logs::get, futures::get);
        this.checkpoints = new LogCheckpoints(this, cleanerOffsets);
        this.moves =
                new LogMoves(
                        this,
                        placement,
                        futures,
                        cleanerOffsets,
                        checkpoints,
                        environment.clock(),
                        timers,
                        new MoveQueue(tasks, timers, settings.directories().size()));
        this.cleaner =
                new LogCleaner(
                        environment.clock(),
                        tasks,
                        timers.queue(),
                        environment.random(),
                        this::compactedLogs,
                        cleanerOffsets);
        unusable.forEach(
                (path, reason) -> offline.add(new OfflineDirectory(path, null, reason, Set.of())));
        this.changes = new LogChanges(environment, tasks, this, placement);
        this.shutdown =
                new LogShutdown(this, directories, environment.disk(), tasks, timers, settings);
        for (LogDirectory directory : directories) {
            Runnable checkpoint = () -> checkpoints.writeRecoveryPoints(directory);
            var writeBack =
                    new WriteBack(
                            environment, tasks, directory, settings.flushWindow(), checkpoint);
            writeBacks.put(directory.path(), writeBack);
            directory.io().setFlusher(writeBack);
            directory.health().onFailure(reason -> onFailure(directory, reason));
            directory.logStartWriter(changed -> checkpoints.writeLogStart(directory, changed));
            directory.onTruncation(
                    (partition, offset) -> cleanerOffsets.truncated(directory, partition, offset));
        }
    }

    /// Returns an upper bound, in ms, on the age of the oldest record that is waiting for a
    /// background flush.
    public long unflushedMs() {
        return writeBacks.values().stream().mapToLong(WriteBack::unflushedMs).max().orElse(0);
    }

    /// Returns the current flush window of one of the [#paths], or 0 if it has no background
    /// flushes.
    public long flushWindowMs(Path directory) {
        return isOffline(directory) ? 0 : writeBack(directory).windowMs();
    }

    WriteBack writeBack(Path directory) {
        return Objects.requireNonNull(writeBacks.get(directory));
    }

    /// Loads the logs as [LogStartup] does, and makes them writable.
    public static LogDirectories open(
            Clock clock,
            Tasks tasks,
            HandleCache handles,
            RandomGenerator random,
            LogDirectorySettings settings,
            Function<String, LogConfig> topicConfigs) {
        LogDirectories directories =
                new LogStartup(
                                clock,
                                tasks,
                                handles,
                                random,
                                settings,
                                topicConfigs,
                                new Timer(clock))
                        .load(Map.of(), Set.of());
        directories.markInUse();
        return directories;
    }

    /// Deletes the clean-shutdown markers, so that logs may be written, created and deleted. A
    /// directory whose marker cannot be deleted goes offline. Later calls do nothing.
    public void markInUse() {
        for (LogDirectory directory : directories) {
            if (directory.isMarkedClean() && directory.health().failure() == null) {
                directory.markInUse();
            }
        }
    }

    /// Sets the listener for directory failures, and notifies it immediately of the directories
    /// that have already failed or are offline.
    public void setListener(DirectoryListener directoryListener) {
        List<OfflineDirectory> before;
        synchronized (this) {
            listener = directoryListener;
            before = List.copyOf(offline);
        }
        for (LogDirectory directory : directories) {
            String reason = directory.health().failure();
            if (reason != null) {
                directoryListener.onFailure(directory.path(), reason, placement.online().isEmpty());
            }
        }
        before.forEach(directoryListener::onOffline);
    }

    private void onFailure(LogDirectory directory, String reason) {
        DirectoryListener directoryListener = listener;
        if (directoryListener != null) {
            directoryListener.onFailure(directory.path(), reason, placement.online().isEmpty());
        }
        // Run on the timer thread, because all of the directory's workers may be blocked.
        timers.queue().schedule(0, () -> goOffline(directory, reason));
    }

    /// Takes the directory's logs out of service. Does not block on a disk or on a log's lock.
    private void goOffline(LogDirectory directory, String reason) {
        List<PartitionLog> lost;
        var copied = new ArrayList<TopicPartition>();
        OfflineDirectory offlineDirectory;
        DirectoryListener directoryListener;
        synchronized (this) {
            lost = new ArrayList<>(logsIn(directory));
            var partitions = new HashSet<TopicPartition>();
            for (PartitionLog each : lost) {
                partitions.add(each.topicPartition());
                logs.remove(each);
                moves.stop(each.topicPartition(), false);
            }
            for (FutureLog each : futures.inDirectory(directory)) {
                moves.stop(each.log().topicPartition(), false);
                if (futures.forget(each.log())) {
                    copied.add(each.log().topicPartition());
                }
                lost.add(each.log());
            }
            offlineDirectory =
                    new OfflineDirectory(directory.path(), directory.id(), reason, partitions);
            offline.add(offlineDirectory);
            directoryListener = listener;
        }
        if (directoryListener != null) {
            directoryListener.onOffline(offlineDirectory);
        }
        directory
                .io()
                .changes()
                .submit(() -> {
                    directory.health().distrustPageCache();
                    lost.forEach(each -> each.maintenance().abandon());
                });
        for (TopicPartition partition : copied) {
            changes.moveWorker().submit(() -> futures.resumeCleaning(partition));
        }
    }

    /// Returns the directories that have been stalled for at least `ms` and are not offline yet.
    public Set<Path> stalledFor(long ms) {
        var stalled = new HashSet<Path>();
        for (LogDirectory directory : directories) {
            if (directory.health().activity().stalledMs() >= ms) {
                stalled.add(directory.path());
            }
        }
        synchronized (this) {
            offline.forEach(each -> stalled.remove(each.path()));
        }
        return stalled;
    }

    /// Fails a directory if it is still stalled and another directory is responsive. Does not
    /// block.
    public void failIfStalled(Path path) {
        boolean hasOther = placement.online().stream().anyMatch(each -> !each.health().isStalled());
        for (LogDirectory directory : directories) {
            Stall stall = directory.health().activity().stall();
            if (hasOther && stall != null && directory.path().equals(path)) {
                directory.health().failStalled(stall + " (log.dir.failure.timeout.ms)");
            }
        }
    }

    /// Returns the log directories in which a write failed on a full disk, and which have not
    /// regained significant free space since.
    public Set<Path> lackingSpace() {
        var lacking = new HashSet<Path>();
        for (LogDirectory directory : directories) {
            if (directory.health().failure() == null
                    && directory.health().lacksSpace(directory.io().space()::get)) {
                lacking.add(directory.path());
            }
        }
        return lacking;
    }

    /// Returns the online directories that cannot take writes for lack of space. Waits briefly for
    /// each disk.
    public List<Path> full() {
        var full = new ArrayList<Path>();
        for (LogDirectory directory : directories) {
            DirectoryHealth health = directory.health();
            if (health.failure() == null
                    && (health.wasRecentlyFull() || directory.io().space().volume().isFull())) {
                full.add(directory.path());
            }
        }
        return full;
    }

    /// Returns all configured directories, including unusable ones.
    public List<Path> paths() {
        return settings.directories().stream().map(Path::toAbsolutePath).toList();
    }

    /// Returns the I/O of the directories that were usable at startup.
    public List<DirectoryIo> io() {
        return directories.stream().map(LogDirectory::io).toList();
    }

    public boolean isOffline(Path directory) {
        return placement.online(directory) == null;
    }

    /// Whether the directory is excluded from the placement of new logs.
    public boolean isCordoned(Path directory) {
        return placement.isCordoned(directory);
    }

    /// Returns the number of offline directories.
    public int offlineCount() {
        return placement.offlineCount();
    }

    /// Sets the cordoned directories, in which no new log is placed unless it is assigned there
    /// (KIP-1066).
    public void cordon(Collection<Path> paths) {
        var absolute = new HashSet<Path>();
        paths.forEach(path -> absolute.add(path.toAbsolutePath()));
        placement.cordon(absolute);
    }

    /// Returns the IDs of the cordoned directories.
    public List<Uuid> cordonedIds() {
        return ids(directories.stream().filter(each -> placement.isCordoned(each.path())).toList());
    }

    /// Starts retention, periodic flushes and checkpoints, and pending deletions. Call this once,
    /// after every log has its topic config: the broker defaults could delete records that a topic
    /// must keep.
    public void startMaintenance() {
        new EarlyExpiryTask(producerBudget(), this, timers).start();
        for (LogDirectory directory : directories) {
            writeBack(directory.path()).start();
            new DirectoryMaintenance(directory, all(), checkpoints).start(settings);
            for (Path path : loading.dropped(directory)) {
                renames.deleteLater(settings.initialDelayMs(), path);
            }
        }
    }

    public ProducerBudget producerBudget() {
        return settings.producers().budget();
    }

    private List<CleanableLog> compactedLogs() {
        var compacted = new ArrayList<CleanableLog>();
        for (PartitionLog each : logs.all()) {
            if (each.config().compaction().enabled() && !each.maintenance().isCleaningPaused()) {
                compacted.add(each.maintenance().cleanable());
            }
        }
        return compacted;
    }

    /// Returns the log cleaner. Start it only after the logs have their topic configs, because
    /// records removed under the wrong config are lost.
    public LogCleaner cleaner() {
        return cleaner;
    }

    public @Nullable PartitionLog get(TopicPartition partition) {
        return logs.get(partition);
    }

    /// Returns a live, unordered view of all logs.
    public Collection<PartitionLog> all() {
        return logs.all();
    }

    /// Returns a live, unordered view of the future logs.
    public Collection<PartitionLog> futures() {
        return java.util.Collections.unmodifiableCollection(futures.all());
    }

    /// Returns the future log of the partition, or null if it has none.
    public @Nullable PartitionLog future(TopicPartition partition) {
        return futures.get(partition);
    }

    /// Returns the writer of the offset checkpoint files.
    LogCheckpoints checkpoints() {
        return checkpoints;
    }

    /// Verifies and repairs the checkpoint files of one of the [#paths]. Blocking.
    ///
    /// @return the number of repaired files
    public int scrubCheckpoints(Path path) throws IOException {
        LogDirectory directory = placement.online(path);
        return directory == null ? 0 : directory.scrubCheckpoints();
    }

    /// Returns the manager of replica moves between directories.
    public LogMoves moves() {
        return moves;
    }

    /// Returns the [LogChanges], which creates and deletes logs without blocking the caller for
    /// long on a disk.
    public LogChanges changes() {
        return changes;
    }

    PartitionLocks.Held lock(TopicPartition partition) {
        return locks.lock(partition);
    }

    /// Creates an empty log in the uncordoned directory with the fewest logs.
    ///
    /// @return the new log, or the existing log if it has this topic ID
    /// @throws LogFailureException if the disk fails, or a log with a different topic ID exists
    public PartitionLog create(TopicPartition partition, Uuid topicId, LogConfig config) {
        return create(partition, topicId, config, null);
    }

    /// Like [#create(TopicPartition, Uuid, LogConfig)], with an assigned directory.
    ///
    /// @param directoryId the replica's directory in the cluster metadata, or null for a new
    ///   replica that has no directory yet
    /// @throws LogFailureException also if the replica may be in an offline directory
    public PartitionLog create(
            TopicPartition partition, Uuid topicId, LogConfig config, @Nullable Uuid directoryId) {
        try (var _ = lock(partition)) {
            PartitionLog existing = logs.get(partition);
            if (existing != null) {
                if (!existing.assignTopicId(topicId)) {
                    throw new LogFailureException(
                            existing.directory(),
                            "the log has topic ID " + existing.topicId() + ", expected " + topicId,
                            null);
                }
                return existing;
            }
            PartitionLog promoted = moves.promote(partition, topicId, config, directoryId);
            if (promoted != null) {
                return promoted;
            }
            LogDirectory directory =
                    placement.choose(
                            partition,
                            directoryId,
                            this::countIn,
                            each -> !each.health().isStalled());
            return createIn(directory, partition, topicId, config);
        }
    }

    /// Creates the log of a partition that has neither a log nor a future log.
    PartitionLog createIn(
            LogDirectory directory, TopicPartition partition, Uuid topicId, LogConfig config) {
        Path path = directory.path().resolve(PartitionDirectoryName.name(partition));
        try (var _ = lock(partition)) {
            checkpoints.removeStaleEntries(directory, partition);
            PartitionLog created = loading.create(directory, path, partition, topicId, config);
            synchronized (this) {
                // Register under the monitor, so that a directory that goes offline does not miss
                // the log.
                if (directory.health().failure() == null) {
                    logs.put(created);
                    return created;
                }
            }
            created.maintenance().abandon();
            if (created.logEndOffset() == 0) {
                // Delete the empty log, because the replica may now be created elsewhere and the
                // next startup must not find it twice.
                renames.deleteTree(path);
            }
            throw new LogFailureException(path, "the log directory has failed", null);
        } catch (IOException e) {
            directory.handleIoError("failed to create " + path, e);
            throw new LogFailureException(path, "failed to create the log", e);
        }
    }

    /// Removes a log immediately, and deletes its files after `file.delete.delay.ms`.
    ///
    /// @return false if the partition has no log
    public boolean delete(TopicPartition partition) {
        try (var _ = lock(partition)) {
            placement.removePreference(partition);
            moves.cancel(partition, true);
            PartitionLog dropped = logs.remove(partition);
            if (dropped == null) {
                return false;
            }
            Path renamed = renames.closeAndRename(dropped, Purpose.DELETE);
            cleanerOffsets.removed(partition);
            renames.deleteLater(dropped.config().retention().fileDeleteDelayMs(), renamed);
            return true;
        }
    }

    /// Removes a log that matches no replica of this broker, and keeps its files under a `-stray`
    /// name.
    ///
    /// @return false if the partition has no log
    public boolean markStray(TopicPartition partition) {
        try (var _ = lock(partition)) {
            PartitionLog stray = logs.remove(partition);
            if (stray == null) {
                return false;
            }
            moves.cancel(partition, true);
            Path renamed = strays.add(stray);
            cleanerOffsets.removed(partition);
            log.warn(
                    "Found stray log {}, which matches no replica of this broker; renamed it to {}",
                    partition,
                    renamed);
            return true;
        }
    }

    public StrayLogs strays() {
        return strays;
    }

    /// Describes all log directories, for DescribeLogDirs.
    public List<LogDirectoryView> describe() {
        return views(logs.all());
    }

    /// Like [#describe()], but includes only the given partitions and does not scan the other logs.
    public List<LogDirectoryView> describe(Set<TopicPartition> partitions) {
        return views(partitions.stream().map(logs::get).filter(Objects::nonNull).toList());
    }

    private List<LogDirectoryView> views(Collection<PartitionLog> shown) {
        var views = new ArrayList<LogDirectoryView>();
        for (LogDirectory directory : directories) {
            String failure = directory.health().failure();
            views.add(
                    new LogDirectoryView(
                            directory.path(),
                            directory.id(),
                            failure,
                            placement.isCordoned(directory.path()),
                            directory.health().activity().stalledMs(),
                            volume(directory.path()),
                            failure == null
                                    ? shown.stream().filter(directory::contains).toList()
                                    : List.of(),
                            failure == null ? futures.inDirectory(directory) : List.of()));
        }
        unusable.forEach((path, reason) ->
                views.add(
                        new LogDirectoryView(
                                path,
                                null,
                                reason,
                                false,
                                0,
                                DiskVolume.UNKNOWN,
                                List.of(),
                                List.of())));
        return views;
    }

    /// Measures the file system of a log directory. The result is unknown if the directory is
    /// offline.
    public DiskVolume volume(Path path) {
        LogDirectory directory = placement.online(path);
        return directory == null ? DiskVolume.UNKNOWN : directory.io().space().volume();
    }

    List<LogDirectory> online() {
        return placement.online();
    }

    private List<PartitionLog> logsIn(LogDirectory directory) {
        return logs.all().stream().filter(directory::contains).toList();
    }

    /// Returns the number of logs in a directory, including those that are being created.
    int countIn(LogDirectory directory) {
        return logs.countIn(directory) + changes.pendingCreations(directory);
    }

    /// Returns the logs and future logs in a directory.
    List<PartitionLog> allIn(LogDirectory directory) {
        return Stream.concat(logs.all().stream(), futures.all().stream())
                .filter(directory::contains)
                .toList();
    }

    /// Returns the IDs of the online directories, for the broker's registration. Directories
    /// without an ID are omitted.
    public List<Uuid> directoryIds() {
        return ids(placement.online());
    }

    private static List<Uuid> ids(List<LogDirectory> of) {
        return of.stream().map(LogDirectory::id).filter(Objects::nonNull).toList();
    }

    /// Returns the ID of a directory, or null if it is offline or has no ID.
    public @Nullable Uuid directoryId(Path path) {
        LogDirectory directory = placement.online(path);
        return directory == null ? null : directory.id();
    }

    /// Returns the ID of the directory that contains a log.
    ///
    /// @return null if the directory has no ID
    public @Nullable Uuid directoryIdOf(PartitionLog of) {
        LogDirectory directory = placement.directoryOf(of);
        return directory == null ? null : directory.id();
    }

    /// Writes the broker epoch to each online directory, asynchronously. If this process crashes
    /// while the kernel keeps running, the next process can then report to the controller that the
    /// broker has lost no data.
    public void recordBrokerEpoch(long brokerEpoch) {
        for (LogDirectory directory : placement.online()) {
            directory.io().run(() -> directory.recordBrokerEpoch(brokerEpoch));
        }
    }

    /// Whether a startup has found that the partition's log has lost records, and it has not been
    /// in sync since.
    public boolean hasLostRecords(TopicPartition partition) {
        return loading.losses().hasLostRecords(partition);
    }

    /// Notes that the replica has all committed records. Does not block.
    public void onInSync(TopicPartition partition) {
        if (loading.losses().onInSync(partition)
                && get(partition) instanceof PartitionLog complete) {
            complete.maintenance().clearLater(Mark.LOST_RECORDS);
        }
    }

    /// Returns the broker epoch of the previous process, for the broker's registration.
    ///
    /// @return -1 unless all directories have the same epoch and have lost no data
    public long previousBrokerEpoch() {
        return offlineCount() == 0 ? LogDirectory.commonBrokerEpoch(directories).orElse(-1) : -1;
    }

    /// Returns the logs because of which there is no [#previousBrokerEpoch], or null if there is
    /// one or any log may have lost records.
    public @Nullable ConfinedLoss confinedLoss() {
        return offlineCount() == 0 ? loading.confinedLoss() : null;
    }

    /// Closes the request pools ahead of the logs, because requests also use other components.
    public void closeRequestWorkers() {
        directories.forEach(each -> each.io().closeRequests());
    }

    /// Shuts down cleanly: flushes everything, then writes the clean-shutdown marker in each
    /// directory whose logs all closed cleanly. A directory that was never in use keeps its
    /// existing marker. Does nothing once shutdown has started.
    ///
    /// @param brokerEpoch the epoch for the marker, or -1 if the broker never registered, which
    ///   keeps each directory's previous epoch
    public void close(long brokerEpoch) {
        if (!closed.getAndSet(true)) {
            shutdown.close(brokerEpoch);
        }
    }

    /// Releases everything without writing, so that the next startup runs recovery.
    public void abandon() {
        if (!closed.getAndSet(true)) {
            shutdown.abandon();
        }
    }

    /// Whether shutdown has started.
    boolean isClosed() {
        return closed.get();
    }
}
