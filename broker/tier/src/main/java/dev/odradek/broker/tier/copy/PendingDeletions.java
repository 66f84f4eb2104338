package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.Disk;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.log.checkpoint.RemoteDeletionsFile;
import dev.odradek.log.remote.RemotePartitionId;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers on disk which deleted partitions may still have remote segments. Their logs are
/// deleted at once and a custom catalog cannot list them, so a restart would otherwise leave their
/// segments behind.
@OwnedBy("the tier queue")
final class PendingDeletions {
    private static final Logger log = LoggerFactory.getLogger(PendingDeletions.class);

    private final TierQueue queue;
    private final WorkerPool pool;
    private final Disk disk;
    private final Path directory;
    private final Set<RemotePartitionId> partitions = new LinkedHashSet<>();
    private boolean hasChanged;
    // Also set until the file has been read, so that its entries are not overwritten.
    private boolean isBusy = true;

    PendingDeletions(TierQueue queue, WorkerPool pool, Disk disk, Path directory) {
        this.queue = queue;
        this.pool = pool;
        this.disk = disk;
        this.directory = directory;
    }

    /// Passes each partition that an earlier process has left to `onFound`.
    void load(Consumer<RemotePartitionId> onFound) {
        queue.await(
                TierQueue.call(pool, () -> RemoteDeletionsFile.read(disk, directory)),
                found -> {
                    partitions.addAll(found);
                    found.forEach(onFound);
                    onDiskIdle();
                },
                failure -> onFailure("read", failure));
    }

    void add(RemotePartitionId partition) {
        hasChanged |= partitions.add(partition);
        save();
    }

    void remove(RemotePartitionId partition) {
        hasChanged |= partitions.remove(partition);
        save();
    }

    private void save() {
        if (isBusy || !hasChanged) {
            return;
        }
        isBusy = true;
        // A later task, so that all partitions of a topic share one write.
        queue.execute(() -> {
            hasChanged = false;
            List<RemotePartitionId> content = List.copyOf(partitions);
            queue.await(
                    TierQueue.call(
                            pool,
                            () -> {
                                RemoteDeletionsFile.write(disk, directory, content);
                                return content;
                            }),
                    _ -> onDiskIdle(),
                    failure -> onFailure("write", failure));
        });
    }

    private void onFailure(String verb, Throwable failure) {
        log.warn(
                "Failed to {} {}: {}. With a custom remote log metadata manager, remote segments of"
                        + " deleted topics may remain after a restart",
                verb,
                directory.resolve(RemoteDeletionsFile.NAME),
                failure.toString());
        onDiskIdle();
    }

    private void onDiskIdle() {
        isBusy = false;
        save();
    }
}
