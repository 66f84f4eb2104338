package dev.odradek.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.disk.Disk;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.verify.StateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes `leader-epoch-checkpoint` from the epochs in memory, but only when necessary, because a
/// node that leads many partitions gets a new epoch for each of them at every startup.
///
/// Recovery after a crash rebuilds the epochs after the recovery point from the batches, so an
/// epoch must be in the file before the recovery point passes its first record. Losing an epoch
/// without records is harmless: opening the log drops it anyway, as Kafka does.
final class EpochFile {
    private final LogState state;
    // The content of the file, or null if unknown.
    private volatile @Nullable List<EpochEntry> written;

    @GuardedBy("this")
    private @Nullable List<EpochEntry> staged;

    @GuardedBy("this")
    private boolean closed;

    /// @param state the state of a log whose epochs match the file, unless it has lost those of its
    ///   remote records
    EpochFile(LogState state) {
        this.state = state;
        boolean isLost =
                state.hasRemoteRecords() && state.epochs.epochForOffset(state.startOffset) < 0;
        this.written = isLost ? null : state.epochs.entries();
    }

    private List<EpochEntry> epochsWithRecords() {
        // Read the epochs first: an epoch starts before the log end offset passes its first record.
        var epochs = state.epochs;
        return epochs.truncateFromEnd(state.end.offset()).entries();
    }

    /// Whether the file differs from the epochs of the records in the log.
    boolean isDue() {
        return !epochsWithRecords().equals(written);
    }

    /// Durably writes the epochs of the records in the log, if [#isDue].
    synchronized void write() throws IOException {
        if (!closed && isDue()) {
            write(epochsWithRecords());
        }
    }

    /// Durably writes epochs that the log does not have yet. The caller must hold this object's
    /// monitor until it does, because a concurrent flush would restore the previous epochs.
    synchronized void write(List<EpochEntry> entries) throws IOException {
        staged = null;
        written = null;
        EpochCheckpoint.write(state.environment.disk(), state.directory, entries);
        written = entries;
    }

    /// Performs the first half of [#write], without an fsync. Call [#commit] once the staged file
    /// is durable.
    ///
    /// @return false if there is nothing to write
    synchronized boolean stage() throws IOException {
        if (closed || !isDue()) {
            return false;
        }
        List<EpochEntry> entries = epochsWithRecords();
        staged = null;
        EpochCheckpoint.stage(state.environment.disk(), state.directory, entries);
        staged = entries;
        return true;
    }

    /// Replaces the checkpoint with the staged file. The change is durable once the directory is
    /// synced.
    ///
    /// @return false if nothing is staged
    synchronized boolean commit() throws IOException {
        List<EpochEntry> entries = staged;
        if (closed || entries == null) {
            return false;
        }
        staged = null;
        written = null;
        EpochCheckpoint.commit(state.environment.disk(), state.directory);
        written = entries;
        return true;
    }

    /// Rewrites the file if the device has other epochs for the offsets of the log than were
    /// written.
    ///
    /// @return the number of repaired files
    synchronized int scrub() throws IOException {
        List<EpochEntry> expected = written;
        Disk disk = state.environment.disk();
        Path file = state.directory.resolve(EpochCheckpoint.FILE_NAME);
        if (closed || expected == null || (expected.isEmpty() && !disk.exists(file))) {
            return 0;
        }
        return new StateFile(disk, file, read -> covers(EpochCheckpoint.decode(read), expected))
                .repair(() -> write(epochsWithRecords()));
    }

    /// The file of an earlier process may have more entries at either end.
    private static boolean covers(List<EpochEntry> found, List<EpochEntry> expected) {
        return expected.isEmpty()
                || LeaderEpochs.of(found)
                        .truncateFromStart(expected.getFirst().startOffset())
                        .truncateFromEnd(expected.getLast().startOffset() + 1)
                        .entries()
                        .equals(expected);
    }

    /// Disables all further writes.
    synchronized void close() {
        closed = true;
    }
}
