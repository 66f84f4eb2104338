package dev.odradek.log.node;

import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Tracks the log directories, and decides where a log is created or may be moved.
///
/// Thread-safe. The sets of online and cordoned directories may change between calls.
final class DirectoryPlacement {
    private static final int MAX_PREFERRED_DIRECTORIES = 10_000;

    private final List<LogDirectory> directories;
    private final List<Path> configured;
    private volatile Set<Path> cordoned = Set.of();
    // The preferred directories of logs that do not exist yet. Bounded, because a client can name
    // arbitrary partitions.
    private final Map<TopicPartition, Path> preferredDirectories = new ConcurrentHashMap<>();

    /// @param directories the directories that could be opened
    /// @param configured all configured directories
    DirectoryPlacement(List<LogDirectory> directories, List<Path> configured) {
        this.directories = directories;
        this.configured = configured;
    }

    /// Sets the cordoned directories, in which no log is placed unless it is assigned there.
    void cordon(Set<Path> paths) {
        cordoned = Set.copyOf(paths);
    }

    boolean isCordoned(Path path) {
        return cordoned.contains(path);
    }

    /// Returns the directories that have not failed.
    List<LogDirectory> online() {
        return directories.stream().filter(each -> each.health().failure() == null).toList();
    }

    /// Returns the directory with this path, or null if it is not online.
    @Nullable LogDirectory online(Path path) {
        for (LogDirectory each : online()) {
            if (each.path().equals(path)) {
                return each;
            }
        }
        return null;
    }

    /// Returns the number of directories that have failed or could not be opened.
    int offlineCount() {
        return configured.size() - online().size();
    }

    /// Returns the directory that contains the log, whether it is online or not.
    @Nullable LogDirectory directoryOf(PartitionLog log) {
        return directoryOf(log, directories);
    }

    /// Returns the one of `directories` that contains the log, or null if none does.
    static @Nullable LogDirectory directoryOf(PartitionLog log, List<LogDirectory> directories) {
        for (LogDirectory directory : directories) {
            if (directory.contains(log)) {
                return directory;
            }
        }
        return null;
    }

    /// Whether `id` belongs to a directory other than `directory`.
    boolean belongsToAnother(LogDirectory directory, Uuid id) {
        return directories.stream()
                .anyMatch(each -> !each.equals(directory) && id.equals(each.id()));
    }

    /// Checks whether a directory can be the destination of a replica move. Source: Kafka 4.3.1
    /// ReplicaManager.alterReplicaLogDirs, LogManager.isLogDirOnline.
    ///
    /// @return the error, or NONE if the destination is valid
    ErrorCode validateDestination(String destination) {
        boolean known =
                configured.stream()
                        .anyMatch(each -> each.toAbsolutePath().toString().equals(destination));
        if (!known) {
            return ErrorCode.LOG_DIR_NOT_FOUND;
        }
        Path path = Path.of(destination);
        if (online(path) == null) {
            return ErrorCode.KAFKA_STORAGE_ERROR;
        }
        return isCordoned(path) ? ErrorCode.INVALID_REPLICA_ASSIGNMENT : ErrorCode.NONE;
    }

    /// Records the preferred directory of a log, in case the log is created later.
    void prefer(TopicPartition partition, Path destination) {
        if (preferredDirectories.size() < MAX_PREFERRED_DIRECTORIES
                || preferredDirectories.containsKey(partition)) {
            preferredDirectories.put(partition, destination);
        }
    }

    /// Like [#prefer], but keeps an existing preference.
    void preferUnlessPreferred(TopicPartition partition, Path destination) {
        if (preferredDirectories.size() < MAX_PREFERRED_DIRECTORIES) {
            preferredDirectories.putIfAbsent(partition, destination);
        }
    }

    /// Removes the preferred directory of a log.
    void removePreference(TopicPartition partition) {
        preferredDirectories.remove(partition);
    }

    /// Chooses the directory for a new log, and consumes its preferred directory, if any.
    ///
    /// @param assigned the replica's directory in the cluster metadata, or null for a new replica
    ///   that has no directory yet
    /// @param logCount the number of logs in a directory
    /// @param isResponsive whether a directory can take a new log without delay
    /// @return the preferred directory if it is online; otherwise the assigned one; otherwise the
    ///   one with the fewest logs, preferring responsive directories
    /// @throws LogFailureException if the replica may be in an offline directory, in which case it
    ///   must not be recreated empty elsewhere
    LogDirectory choose(
            TopicPartition partition,
            @Nullable Uuid assigned,
            ToIntFunction<LogDirectory> logCount,
            Predicate<LogDirectory> isResponsive) {
        Path preferredPath = preferredDirectories.remove(partition);
        LogDirectory preferred = preferredPath == null ? null : online(preferredPath);
        if (preferred != null) {
            return preferred;
        }
        List<LogDirectory> online = online();
        if (assigned != null) {
            for (LogDirectory directory : online) {
                if (assigned.equals(directory.id())) {
                    return directory;
                }
            }
            if (offlineCount() > 0) {
                throw new LogFailureException(
                        directories.getFirst().path(),
                        "cannot create the log here, because the replica may be in another log"
                                + " directory that is offline",
                        null);
            }
        }
        if (online.isEmpty()) {
            throw new LogFailureException(
                    directories.getFirst().path(),
                    "cannot create the log, because all log directories are offline",
                    null);
        }
        return leastLoaded(online, logCount, isResponsive);
    }

    private LogDirectory leastLoaded(
            List<LogDirectory> online,
            ToIntFunction<LogDirectory> logCount,
            Predicate<LogDirectory> isResponsive) {
        List<LogDirectory> open =
                online.stream().filter(each -> !cordoned.contains(each.path())).toList();
        // Fall back to cordoned directories. The controller places no replicas on a node whose
        // directories are all cordoned, but it may have acted on stale metadata.
        List<LogDirectory> candidates = open.isEmpty() ? online : open;
        if (candidates.size() == 1) {
            return candidates.getFirst();
        }
        var counts = new HashMap<Path, Integer>();
        candidates.forEach(each -> counts.put(each.path(), logCount.applyAsInt(each)));
        var byCount = new ArrayList<>(candidates);
        byCount.sort(Comparator.comparingInt(each -> counts.getOrDefault(each.path(), 0)));
        for (LogDirectory directory : byCount) {
            if (isResponsive.test(directory)) {
                return directory;
            }
        }
        // Prefer a directory that is merely busy to a stalled one.
        return byCount.stream()
                .filter(each -> !each.health().isStalled())
                .findFirst()
                .orElse(byCount.getFirst());
    }
}
