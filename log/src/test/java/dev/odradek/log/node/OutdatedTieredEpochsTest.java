package dev.odradek.log.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Restores an earlier checkpoint of a log with four epochs of ten records, of which two are
/// remote.
final class OutdatedTieredEpochsTest {
    private final TieredNode tiered = new TieredNode();

    /// A wrong epoch would make a remote segment look abandoned. Missing ones are recovered from
    /// the remote log metadata.
    @ParameterizedTest
    @CsvSource({"true, 1, 0", "false, 1, 2", "false, 3, 0"})
    void keepsOnlyTheRemoteEpochsThatAreConfirmed(boolean isClean, int restored, int dropped)
            throws IOException {
        tiered.appendSegments(4);
        tiered.log().maintenance().flush();
        tiered.tier(19);
        AllCheckpoints.of(tiered.node.directories).writeRecoveryPoints();
        List<EpochEntry> epochs = tiered.log().epochs().entries();
        Path directory = tiered.log().directory();
        if (isClean) {
            tiered.stop();
        } else {
            tiered.node.disk.kill();
        }
        EpochCheckpoint.write(tiered.node.disk.mount(), directory, epochs.subList(0, restored));

        tiered.start();
        assertThat(tiered.log().epochs().entries()).isEqualTo(epochs.subList(dropped, 4));
        tiered.cutPowerAndStart();
        assertThat(tiered.offsets()).containsExactly(0L, 20L, 40L);
    }
}
