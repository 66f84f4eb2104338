package dev.odradek.log.node;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogEnvironment;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.Marks;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.recover.LogRecovery;
import dev.odradek.log.recover.LogStart;
import dev.odradek.log.recover.LogSummary;
import dev.odradek.log.recover.RecoveredLog;
import dev.odradek.log.recover.RecoveryCheck;
import dev.odradek.log.recover.RecoveryRequest;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.recover.SummarizedLog;
import dev.odradek.log.segment.PartitionDirectoryName;
import dev.odradek.log.segment.PartitionDirectoryName.Purpose;
import dev.odradek.log.segment.Segment;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads all logs of the log directories in parallel.
final class LogLoading {
    private static final Logger log = LoggerFactory.getLogger(LogLoading.class);
    private static final long PROGRESS_MS = 3_000;

    private final LogEnvironment environment;
    private final LogDirectorySettings settings;
    private final Function<String, LogConfig> topicConfigs;
    private final Map<TopicPartition, PartitionLog> logs = new ConcurrentHashMap<>();
    private final Map<TopicPartition, PartitionLog> futures = new ConcurrentHashMap<>();
    private final Map<LogDirectory, List<Path>> dropped = new HashMap<>();
    private final Map<LogDirectory, LogEnvironment> environments = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<LogDirectoryException> failures =
            new ConcurrentLinkedQueue<>();
    private final Map<LogDirectory, LogDirectoryException> failedDirectories =
            new ConcurrentSkipListMap<>(Comparator.comparing(LogDirectory::path));
    private final AtomicLong scannedBytes = new AtomicLong();
    private final AtomicLong truncatedBytes = new AtomicLong();
    private final Map<String, LogConfig> configs = new ConcurrentHashMap<>();
    private final AtomicInteger foundCount = new AtomicInteger();
    private final AtomicInteger loadedCount = new AtomicInteger();
    private final AtomicInteger resumedCount = new AtomicInteger();
    private final AtomicLong progressLoggedMs = new AtomicLong();
    private final StartupLosses losses = new StartupLosses();
    private final AtomicBoolean isExpiryDue = new AtomicBoolean();
    private volatile @Nullable ConfinedLoss confinedLoss;

    LogLoading(
            LogEnvironment environment,
            LogDirectorySettings settings,
            Function<String, LogConfig> topicConfigs) {
        this.environment = environment;
        this.settings = settings;
        this.topicConfigs = topicConfigs;
    }

    /// Loads the logs. A directory with unreadable content is marked as failed, and its logs are
    /// left out of [#logs].
    ///
    /// @throws LogDirectoryException if no directory is left, or the loaded content is inconsistent
    void load(Tasks tasks, List<LogDirectory> directories) {
        long startedMs = environment.clock().monotonicMs();
        progressLoggedMs.set(startedMs);
        settings.producers().budget().onPressure(() -> isExpiryDue.set(true));
        int threads = settings.threads().recovery().getAsInt() * directories.size();
        try (WorkerPool pool = tasks.pool("log-recovery", threads)) {
            for (LogDirectory directory : directories) {
                try {
                    submit(pool, directory);
                } catch (IOException e) {
                    recordLoadFailure(
                            directory, directory.path(), "failed to list the directory: " + e, e);
                }
            }
        }
        if (failedDirectories.size() == directories.size()) {
            failures.addAll(failedDirectories.values());
        }
        LogDirectoryException failure = failures.peek();
        if (failure != null) {
            throw failure;
        }
        failedDirectories.forEach(
                (directory, each) -> directory.health().failed(String.valueOf(each.getMessage())));
        logs.values().removeIf(this::isLost);
        futures.values().removeIf(this::isLost);
        List<TopicPartition> shortened = losses.finish();
        boolean isComplete = shortened.isEmpty();
        confinedLoss = confine(shortened, directories);
        directories.stream()
                .filter(directory -> !failedDirectories.containsKey(directory))
                .forEach(directory -> directory.markLoaded(isComplete));
        if (logs.isEmpty()) {
            return;
        }
        Trust least = Trust.CLEAN_STOP;
        for (LogDirectory directory : directories) {
            least = directory.trust().compareTo(least) > 0 ? directory.trust() : least;
        }
        String shutdown =
                switch (least) {
                    case CLEAN_STOP -> "a clean shutdown";
                    case PAGE_CACHE -> "an unclean shutdown with the page cache intact";
                    case FLUSHED -> "an unclean shutdown";
                };
        log.info(
                "Loaded {} logs in {} ms after {}; scanned {} bytes, truncated {} bytes,"
                        + " restored {} logs from the manifest",
                logs.size(),
                environment.clock().monotonicMs() - startedMs,
                shutdown,
                scannedBytes,
                truncatedBytes,
                resumedCount);
    }

    /// Losses in several topics suggest a common cause, such as a disk that ignores flushes or an
    /// incomplete copy, which may also have shortened other logs without a trace.
    ///
    /// The result is not stored. If this process exits before it registers, the next one finds no
    /// broker epoch, and so reports that any log may have lost records.
    private static @Nullable ConfinedLoss confine(
            List<TopicPartition> shortened, List<LogDirectory> directories) {
        OptionalLong epoch = LogDirectory.commonBrokerEpoch(directories);
        boolean isOneTopic = shortened.stream().map(TopicPartition::topic).distinct().count() == 1;
        boolean hasAllWrites =
                directories.stream().noneMatch(each -> each.trust() == Trust.FLUSHED);
        return isOneTopic && hasAllWrites && epoch.orElse(-1) >= 0
                ? new ConfinedLoss(epoch.getAsLong(), shortened)
                : null;
    }

    @Nullable ConfinedLoss confinedLoss() {
        return confinedLoss;
    }

    private void recordLoadFailure(
            LogDirectory directory, Path path, String problem, IOException e) {
        var failure = new LogDirectoryException(path, problem, e);
        if (failure.isDiskFailure()) {
            failedDirectories.putIfAbsent(directory, failure);
        } else {
            failures.add(failure);
        }
    }

    private boolean isLost(PartitionLog loaded) {
        for (LogDirectory directory : failedDirectories.keySet()) {
            if (directory.contains(loaded)) {
                loaded.maintenance().abandon();
                return true;
            }
        }
        return false;
    }

    Map<TopicPartition, PartitionLog> logs() {
        return logs;
    }

    StartupLosses losses() {
        return losses;
    }

    /// Returns the loaded future logs, whether or not their source logs exist.
    Map<TopicPartition, PartitionLog> futures() {
        return futures;
    }

    /// Returns the partition directories in `directory` that are awaiting deletion.
    List<Path> dropped(LogDirectory directory) {
        return dropped.getOrDefault(directory, List.of());
    }

    /// Returns 0, which stands for an unknown recovery point, instead of an impossible one.
    private static long recoveryPoint(Path path, long checkpointed) {
        if (checkpointed < 0) {
            log.warn(
                    "Ignoring the negative recovery point {} of {} in {}. No record counts as"
                            + " flushed if the log needs recovery",
                    checkpointed,
                    path,
                    OffsetCheckpoint.RECOVERY_POINT.fileName());
        }
        return Math.max(0, checkpointed);
    }

    private void submit(WorkerPool pool, LogDirectory directory) throws IOException {
        Disk disk = environment.disk();
        Map<TopicPartition, Long> starts = directory.read(OffsetCheckpoint.LOG_START);
        Map<TopicPartition, Long> recoveryPoints = directory.read(OffsetCheckpoint.RECOVERY_POINT);
        Map<TopicPartition, Long> highWatermarks = directory.read(OffsetCheckpoint.HIGH_WATERMARK);
        directory.read(OffsetCheckpoint.CLEANER);
        losses.expect(recoveryPoints);
        losses.expect(highWatermarks);
        if (directory.trust() != Trust.CLEAN_STOP) {
            // The previous process may have created a partition directory without syncing its
            // directory entry. That log is used from now on, so the entry must be durable.
            disk.syncDirectory(directory.path());
        }
        List<String> names = disk.list(directory.path());
        if (names.contains(RenameByCopy.INTENT_FILE)) {
            new RenameByCopy(disk).finish(directory.path());
            names = disk.list(directory.path());
        }
        for (String name : names) {
            Path path = directory.path().resolve(name);
            PartitionDirectoryName parsed = PartitionDirectoryName.parse(name);
            LogSummary summary = parsed == null ? null : directory.summary(parsed.partition());
            boolean known =
                    summary != null
                            && name.equals(PartitionDirectoryName.name(summary.partition()));
            if (!known && (!disk.isDirectory(path) || name.equals(TieredLog.INDEX_CACHE))) {
                continue;
            }
            if (parsed == null) {
                log.warn("Ignoring {}, which is not a partition directory", path);
                continue;
            }
            TopicPartition partition = parsed.partition();
            if (partition.topic().equals(InternalTopics.CLUSTER_METADATA)) {
                continue;
            }
            // A deleted or stray directory may be that of an earlier replica. It explains a
            // checkpoint only
            // if a crash may have come between the deletion and the next checkpoint.
            if (parsed.purpose() == Purpose.CURRENT
                    || (parsed.purpose() == Purpose.DELETE
                            && directory.trust() != Trust.CLEAN_STOP)) {
                losses.onFound(partition);
            }
            switch (parsed.purpose()) {
                case DELETE -> dropped.computeIfAbsent(directory, _ -> new ArrayList<>()).add(path);
                case STRAY ->
                        log.warn(
                                "Ignoring stray log {}, which matches no replica of this broker",
                                path);
                case CURRENT, FUTURE -> {
                    var found =
                            new LogToLoad(
                                    directory,
                                    path,
                                    partition,
                                    directory.trust(),
                                    starts.get(partition),
                                    recoveryPoint(path, recoveryPoints.getOrDefault(partition, 0L)),
                                    known ? summary : null);
                    long highWatermark = highWatermarks.getOrDefault(partition, 0L);
                    Map<TopicPartition, PartitionLog> target =
                            parsed.purpose() == Purpose.FUTURE ? futures : logs;
                    foundCount.incrementAndGet();
                    pool.execute(() -> loadOne(found, highWatermark, target));
                }
            }
        }
    }

    /// A partition directory to load.
    ///
    /// @param startOffset the checkpointed log start offset, or null if there is none
    /// @param recoveryPoint the checkpointed recovery point, or 0
    /// @param summary the log's summary from the last shutdown, or null
    private record LogToLoad(
            LogDirectory directory,
            Path path,
            TopicPartition partition,
            Trust trust,
            @Nullable Long startOffset,
            long recoveryPoint,
            @Nullable LogSummary summary) {
        boolean isFuture() {
            return PartitionDirectoryName.isFuture(path);
        }
    }

    /// @param target receives the loaded log
    private void loadOne(
            LogToLoad found, long highWatermark, Map<TopicPartition, PartitionLog> target) {
        Path path = found.path();
        TopicPartition partition = found.partition();
        try {
            LogConfig config = configs.computeIfAbsent(partition.topic(), topicConfigs);
            PartitionLog loaded = open(found, null, config);
            if (!loaded.maintenance().isFuture()) {
                losses.onLoaded(loaded, Math.max(highWatermark, found.recoveryPoint()));
                // A power failure before the first flush can lose the file too.
                if (found.trust() != Trust.FLUSHED || found.recoveryPoint() > 0) {
                    losses.checkTopicId(loaded);
                }
            }
            recordLoss(found);
            loaded.highWatermark(highWatermark);
            loaded.maintenance().markFromEarlierProcess();
            PartitionLog other = target.putIfAbsent(partition, loaded);
            if (other != null) {
                failures.add(
                        new LogDirectoryException(
                                path,
                                "duplicate log directory: the partition also exists in "
                                        + other.directory()
                                        + "; if one of these log directories was offline, its copy is outdated."
                                        + " Move the outdated copy out of the log directories",
                                null));
            }
            expireProducersIfDue();
        } catch (IOException e) {
            recordLoadFailure(found.directory(), path, "failed to load the log: " + e, e);
        } catch (RuntimeException | LinkageError | VirtualMachineError e) {
            log.error("Failed to load log {}", path, e);
            failures.add(new LogDirectoryException(path, "failed to load the log: " + e, e));
        } finally {
            logProgress(loadedCount.incrementAndGet());
        }
    }

    /// Leaves room for the producers of the remaining logs.
    private void expireProducersIfDue() {
        if (isExpiryDue.getAndSet(false)) {
            Stream<PartitionLog> loaded =
                    Stream.concat(logs.values().stream(), futures.values().stream());
            new EarlyExpiry(settings.producers().budget(), loaded, (_, task) -> task.run()).run();
        }
    }

    private void logProgress(int done) {
        long nowMs = environment.clock().monotonicMs();
        long loggedMs = progressLoggedMs.get();
        if (nowMs - loggedMs >= PROGRESS_MS && progressLoggedMs.compareAndSet(loggedMs, nowMs)) {
            log.info(
                    "Loading logs: {} of {} loaded, {} bytes scanned",
                    done,
                    foundCount,
                    scannedBytes);
        }
    }

    /// Creates a partition directory, unless an interrupted creation has left one, and opens it as
    /// an empty log. The first flush makes it durable.
    PartitionLog create(
            LogDirectory directory,
            Path path,
            TopicPartition partition,
            Uuid topicId,
            LogConfig config)
            throws IOException {
        Disk disk = environment.disk();
        boolean isNew = !disk.exists(path);
        disk.createDirectories(path);
        var at = new LogToLoad(directory, path, partition, Trust.CLEAN_STOP, null, 0, null);
        PartitionLog created;
        if (isNew) {
            PartitionMetadata.writeUnforced(disk, path, topicId);
            created = log(at, topicId, config, LogRecovery.fresh(request(at, config)));
        } else {
            created = open(at, topicId, config);
        }
        recordLoss(at);
        created.maintenance().scheduleBackgroundFlush();
        return created;
    }

    /// Reopens a log, in a new or its previous directory. State that is not in its files is lost.
    ///
    /// @param previous the closed log
    /// @param trust how much of the files can be trusted without validation
    /// @param summary the log's summary after a clean close, or null
    PartitionLog reopen(
            LogDirectory directory,
            Path path,
            PartitionLog previous,
            LogConfig config,
            Trust trust,
            @Nullable LogSummary summary)
            throws IOException {
        var at =
                new LogToLoad(
                        directory,
                        path,
                        previous.topicPartition(),
                        trust,
                        previous.logStartOffset(),
                        previous.checkpointOffset(),
                        summary);
        PartitionLog reopened = open(at, null, config);
        recordLoss(at);
        return reopened;
    }

    private void recordLoss(LogToLoad at) throws IOException {
        if (!at.isFuture()) {
            losses.onOpened(at.partition(), new Marks(environment.disk(), at.path()));
        }
    }

    private static void preallocate(RecoveredLog log, LogConfig config) throws IOException {
        Segment active = log.segments().getLast();
        if (config.segments().preallocate() && active.sizeBytes() == 0) {
            active.file().ensureCreated();
            active.file().reserve(config.segments().segmentBytes());
        }
    }

    private RecoveryRequest request(LogToLoad at, LogConfig config) {

        return new RecoveryRequest(
                environment.handles(),
                at.path(),
                config.segments(),
                environment.producers(),
                LogStart.of(config.tiering().enabled(), at.startOffset(), at.summary()),
                at.recoveryPoint(),
                at.trust(),
                at.directory().mayHideFailedWrites(),
                // Also check the cleaner checkpoint, because the topic's own config overrides are
                // not known yet.
                config.compaction().enabled() || at.directory().wasCleaned(at.partition()),
                environment.clock().wallMs(),
                () -> config.segments().randomJitterMs(environment.random()),
                at.directory()::beforeRepair);
    }

    /// @param topicId the ID to assign if the log has none, or null to assign none
    private PartitionLog open(LogToLoad at, @Nullable Uuid topicId, LogConfig config)
            throws IOException {
        RecoveryRequest request = request(at, config);
        LogSummary summary = at.summary();
        if (summary != null) {
            RecoveredLog resumed = SummarizedLog.open(request, summary);
            if (resumed != null) {
                resumedCount.incrementAndGet();
                return log(at, summary.topicId(), config, resumed);
            }
            log.info(
                    "Log {} has changed since the last shutdown; loading it from its files",
                    at.path());
        }
        // A future log copies the records again from its source.
        RecoveryCheck check = at.isFuture() ? RecoveryCheck.NONE : RecoveryCheck.REPAIRABLE;
        RecoveredLog recovered = LogRecovery.open(request, summary, check);
        scannedBytes.addAndGet(recovered.scannedBytes());
        truncatedBytes.addAndGet(recovered.truncatedBytes());
        if (recovered.truncatedBytes() > 0 && at.trust() != Trust.FLUSHED) {
            losses.onTruncated(at.partition());
        }
        Uuid found = topicId(at);
        if (found == null && topicId != null) {
            PartitionMetadata.write(environment.disk(), at.path(), topicId);
            found = topicId;
        }
        return log(
                at,
                found == null ? Uuid.ZERO : found,
                config,
                topicId == null ? recovered : recovered.directoryDurable(false));
    }

    /// Reads the topic ID from `partition.metadata`. The first flush makes that file durable before
    /// any record counts as flushed.
    ///
    /// @return null if the log has no topic ID, its creation was interrupted, or the power failed
    ///   before its first flush
    private @Nullable Uuid topicId(LogToLoad at) throws IOException {
        try {
            Uuid found = PartitionMetadata.read(environment.disk(), at.path());
            return found != null ? found : restoreTopicId(at);
        } catch (CorruptCheckpointException e) {
            if (restoreTopicId(at) instanceof Uuid restored) {
                return restored;
            }
            if (at.recoveryPoint() > 0) {
                throw e;
            }
            log.warn(
                    "Deleting the corrupt partition.metadata of {}, which was never flushed: {}",
                    at.path(),
                    e.getMessage());
            // Delete the file before any existing records count as flushed.
            PartitionMetadata.delete(environment.disk(), at.path());
            return null;
        }
    }

    /// @return null unless the manifest has the topic ID
    private @Nullable Uuid restoreTopicId(LogToLoad at) throws IOException {
        LogSummary summary = at.summary();
        if (summary == null || summary.topicId().equals(Uuid.ZERO)) {
            return null;
        }
        log.warn("Restoring the missing or corrupt partition.metadata of {}", at.path());
        PartitionMetadata.write(environment.disk(), at.path(), summary.topicId());
        return summary.topicId();
    }

    private PartitionLog log(LogToLoad at, Uuid topicId, LogConfig config, RecoveredLog recovered)
            throws IOException {
        preallocate(recovered, config);
        LogDirectory directory = at.directory();
        return new PartitionLog(
                environments.computeIfAbsent(directory, in -> environment.with(in.io())),
                at.partition(),
                topicId,
                at.path(),
                config,
                directory.health(),
                directory,
                recovered);
    }
}
