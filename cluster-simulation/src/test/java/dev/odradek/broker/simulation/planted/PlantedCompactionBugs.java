package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.simulation.workload.compaction.KeyValueLog;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs in compaction, for `CompactionWorkload`.
final class PlantedCompactionBugs {
    private static final int CLEANER = 35;

    static final List<PlantedBug> ALL =
            List.of(
                    bug(CLEANER, "TOMBSTONES_EXPIRE_WHILE_A_REPLICA_LAGS")
                            .describedAs(
                                    "A replica that has copied a value misses its tombstone, and revives the key")
                            .plantedBy(
                                    dropCall(
                                            "log.LogCompaction",
                                            "retainsTombstones",
                                            "retainsTombstones"))
                            .foundBy(KeyValueLog.COMPACTION_KEEPS_LATEST, 19, LONG));

    private PlantedCompactionBugs() {}
}
