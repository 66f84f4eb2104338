package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropLoad;
import static dev.odradek.sim.planted.CodeEdit.dropStore;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.dispatch.FrameProgress;
import dev.odradek.broker.simulation.workload.legacy.LegacyConsumer;
import dev.odradek.broker.simulation.workload.legacy.LegacyProducer;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs in the conversion of records for old clients.
public final class PlantedLegacyBugs {
    static final List<PlantedBug> ALL =
            List.of(
                    bug(44, "REQUEST_OVERTAKES_CONVERSION")
                            .describedAs("A request starts while an earlier one is being converted")
                            .plantedBy(
                                    replaceCall(
                                            "broker.request.legacy.ConvertedProduce",
                                            "delayed",
                                            "delayed",
                                            "broker.simulation.planted.PlantedLegacyBugs#finishEarly"))
                            .foundBy(LegacyProducer.STORED_IN_ORDER, BUILD),
                    bug(44, "LAST_WRAPPER_DROPPED")
                            .describedAs("An old consumer misses the end of a compressed batch")
                            .plantedBy(
                                    dropLoad(
                                            "wire.legacy.DownConverter",
                                            "endWrapper",
                                            "wrappedRecords"))
                            .foundBy(LegacyConsumer.READS_THE_LOG, LONG),
                    bug(44, "MARKER_STALLS_OLD_CONSUMER")
                            .describedAs(
                                    "A fetch that reads only a marker returns nothing, each time")
                            .plantedBy(
                                    dropStore(
                                            "broker.request.legacy.FetchedPartition",
                                            "add",
                                            "hasSkipped"))
                            .foundBy(LegacyConsumer.NEVER_STUCK, LONG));

    private PlantedLegacyBugs() {}

    public static void finishEarly(FrameProgress progress) {
        progress.finished();
    }
}
