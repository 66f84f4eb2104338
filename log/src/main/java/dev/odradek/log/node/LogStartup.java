package dev.odradek.log.node;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.measure.Timer;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import dev.odradek.log.DirectoryIo;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogEnvironment;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogTimers;
import dev.odradek.log.PartitionLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the log directories of a node, and assembles [LogDirectories] from them. Used once.
public final class LogStartup {
    private static final Logger log = LoggerFactory.getLogger(LogStartup.class);

    private final Tasks tasks;
    private final LogDirectorySettings settings;
    private final LogTimers timers;
    private final LogEnvironment environment;
    private final LogLoading loading;
    private final List<LogDirectory> held = new ArrayList<>();
    private final Map<Path, String> unusable = new LinkedHashMap<>();

    /// @param random the source of jitter and unique names; may be used by several threads
    /// @param topicConfigs returns the config with which the logs of a topic are loaded; may be
    ///   called later, on any thread
    /// @param flushes records flush latency
    public LogStartup(
            Clock clock,
            Tasks tasks,
            HandleCache handles,
            RandomGenerator random,
            LogDirectorySettings settings,
            Function<String, LogConfig> topicConfigs,
            Timer flushes) {
        this.tasks = tasks;
        this.settings = settings;
        this.timers = new LogTimers(tasks);
        Predicate<String> isTiered = topic -> topicConfigs.apply(topic).tiering().enabled();
        this.environment =
                new LogEnvironment(
                        clock, handles, timers, random, settings.producers(), flushes, isTiered);
        this.loading = new LogLoading(environment, settings, topicConfigs);
    }

    /// Locks the directories and loads every log in them. The logs are read-only until
    /// [LogDirectories#markInUse]. Until then the clean-shutdown markers stay in place, however the
    /// process exits. Nothing is deleted before [LogDirectories#startMaintenance].
    ///
    /// @param knownUnusable the directories already known to be unusable, with the reason; they
    ///   start offline, like those that fail to open
    /// @param locked the directories that the caller has already locked and will unlock
    /// @throws LogDirectoryException if no directory is usable, or one belongs to another node; no
    ///   directory stays locked
    public LogDirectories load(Map<Path, String> knownUnusable, Set<Path> locked) {
        boolean opened = false;
        try {
            openDirectories(knownUnusable, locked);
            held.forEach(each -> environment.handles().closeWith(each.path(), each.io()::run));
            loading.load(tasks, held);
            var directories =
                    new LogDirectories(
                            environment, tasks, timers, settings, held, unusable, loading);
            for (LogDirectory directory : directories.online()) {
                rewriteCheckpoints(directories, directory);
            }
            // A flush writes a log's rebuilt epochs. Without the checkpoint, the next startup would
            // take the first of them for the log start, and give up the remote records.
            Stream.concat(directories.all().stream(), directories.futures().stream())
                    .sorted(Comparator.comparing(PartitionLog::directory))
                    .forEach(each -> each.maintenance().scheduleBackgroundFlush());
            opened = true;
            return directories;
        } finally {
            if (!opened) {
                timers.close();
                held.forEach(directory -> directory.io().close());
                held.forEach(LogDirectory::release);
            }
        }
    }

    /// Recovery may have moved the offsets. A full directory stays online if it can do without the
    /// new ones, because only then can retention free space in it.
    private static void rewriteCheckpoints(LogDirectories logs, LogDirectory directory) {
        LogCheckpoints checkpoints = logs.checkpoints();
        try {
            checkpoints.writeRecoveryPoints(directory);
            checkpoints.writeHighWatermarks(directory);
        } catch (LogFailureException e) {
            if (directory.health().failure() == null && checkpoints.areSafeToKeep(directory)) {
                log.warn(
                        "Keeping the previous checkpoints of {} until they can be written: {}",
                        directory.path(),
                        String.valueOf(e.getCause()));
                return;
            }
            var failure =
                    new LogDirectoryException(
                            directory.path(),
                            "failed to write the checkpoints after recovery: " + e.getCause(),
                            e.getCause());
            if (!failure.isDiskFailure() || logs.online().stream().allMatch(directory::equals)) {
                throw failure;
            }
            directory.health().failed(String.valueOf(failure.getMessage()));
        }
    }

    private void openDirectories(Map<Path, String> knownUnusable, Set<Path> locked) {
        LogDirectoryException last = null;
        for (Path path : settings.directories()) {
            String reason = knownUnusable.get(path);
            try {
                if (reason == null) {
                    held.add(open(path, locked));
                    continue;
                }
                last = new LogDirectoryException(path, reason, null);
            } catch (LogDirectoryException e) {
                if (!e.isDiskFailure()) {
                    throw e;
                }
                last = e;
            }
            unusable.put(path.toAbsolutePath(), String.valueOf(last.getMessage()));
        }
        if (last != null && held.isEmpty()) {
            throw last;
        }
        unusable.forEach((path, reason) ->
                log.error(
                        "Log directory {} is offline, continuing with the other"
                                + " directories: {}",
                        path,
                        reason));
    }

    private LogDirectory open(Path path, Set<Path> locked) {
        List<Path> all = settings.directories();
        var io = new DirectoryIo(environment, tasks, timers, settings.threads(), all, path);
        try {
            return LogDirectory.open(environment.disk(), io, settings, locked.contains(io.path()));
        } catch (LogDirectoryException e) {
            io.close();
            throw e;
        }
    }
}
