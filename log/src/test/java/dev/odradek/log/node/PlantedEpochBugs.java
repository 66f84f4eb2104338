package dev.odradek.log.node;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// The bugs that [OutdatedEpochSchedule] must find.
final class PlantedEpochBugs {
    static final List<PlantedBug> ALL =
            List.of(
                    bug(25, "OUTDATED_EPOCH_FILE_TRUSTED")
                            .describedAs(
                                    "recovery believes a checkpoint that the batches contradict")
                            .plantedBy(
                                    dropCall(
                                            "log.recover.RecoveredEpochs",
                                            "finish",
                                            "correctIfOutdated"))
                            .foundBy(OutdatedEpochSchedule.EPOCHS_FOLLOW_BATCHES, 1, BUILD));

    private PlantedEpochBugs() {}
}
