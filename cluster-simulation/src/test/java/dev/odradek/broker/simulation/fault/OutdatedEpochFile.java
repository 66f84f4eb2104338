package dev.odradek.broker.simulation.fault;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Gives a stopped replica the leader epoch checkpoint that it had some epochs ago.
final class OutdatedEpochFile {
    private OutdatedEpochFile() {}

    /// @param draw selects the version
    /// @return false if there is no earlier version
    static boolean restore(Disk disk, Path directory, long draw) throws IOException {
        List<EpochEntry> entries;
        try {
            entries = EpochCheckpoint.read(disk, directory);
        } catch (CorruptCheckpointException _) {
            // An earlier fault has destroyed the history.
            return false;
        }
        if (entries.size() < 2) {
            return false;
        }
        EpochCheckpoint.write(
                disk, directory, entries.subList(0, 1 + Math.floorMod(draw, entries.size() - 1)));
        return true;
    }
}
