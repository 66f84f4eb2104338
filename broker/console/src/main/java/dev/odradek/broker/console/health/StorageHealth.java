package dev.odradek.broker.console.health;

import dev.odradek.base.disk.DiskActivity;
import dev.odradek.base.disk.Stall;
import dev.odradek.broker.repair.DirectoryStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The state of the node's storage, for the health checks. Health checks need no authentication, so
/// problems name only directories. File paths would reveal topic names.
///
/// @param problems a line for each directory that is full, stalled, offline or damaged, and for
///   failing remote storage
/// @param isUsable false while the metadata directory is stalled, or while every log directory is
///   stalled or offline
public record StorageHealth(List<String> problems, boolean isUsable) {
    public static final StorageHealth HEALTHY = new StorageHealth(List.of(), true);

    /// Returns the current health. Does not block, because it reads only volatile fields.
    ///
    /// @param directories the log directories and the metadata directory
    /// @param logDirectories empty on a node that is not a broker
    public static StorageHealth of(
            List<DiskActivity> directories,
            DiskActivity metadata,
            List<Path> logDirectories,
            List<Path> offline) {
        var problems = new ArrayList<String>();
        var responding = new ArrayList<>(logDirectories);
        responding.removeAll(offline);
        offline.forEach(path -> problems.add("log directory " + path + " is offline"));
        for (DiskActivity each : directories) {
            Stall stall = each.stall();
            if (stall != null) {
                responding.remove(each.directory());
                problems.add(
                        "log directory %s is stalled: %s blocked for %d ms"
                                .formatted(
                                        each.directory(), stall.operation(), stall.durationMs()));
            }
        }
        return new StorageHealth(
                problems,
                metadata.stall() == null && (logDirectories.isEmpty() || !responding.isEmpty()));
    }

    /// Adds the directories with damaged logs. The node stays usable, because it serves the rest.
    public StorageHealth withDamage(List<DirectoryStatus> directories) {
        var all = new ArrayList<>(problems);
        for (DirectoryStatus each : directories) {
            if (each.damagedLogs() > 0) {
                all.add(
                        "log directory %s has damage in %s of its logs"
                                .formatted(each.path(), each.damagedLogs()));
            }
        }
        return new StorageHealth(all, isUsable);
    }

    /// Adds a problem that leaves the node usable, because local records are still served. The
    /// cause is omitted, because it names objects.
    public StorageHealth withFailingRemoteStorage() {
        return with("remote storage is failing");
    }

    /// Adds the directories without free space. The node stays usable, because it serves reads.
    StorageHealth withFull(List<Path> directories) {
        StorageHealth health = this;
        for (Path path : directories) {
            health = health.with("log directory " + path + " is full");
        }
        return health;
    }

    StorageHealth with(String problem) {
        var all = new ArrayList<>(problems);
        all.add(problem);
        return new StorageHealth(all, isUsable);
    }
}
