package dev.odradek.broker.tier.copy;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.tier.lookup.SearchSchedule;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Set;

/// Tests that the random schedules of catalog losses find the planted bugs.
class PlantedCatalogLossBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 300;

    private static final List<PlantedBug> IN_EXPIRY =
            List.of(
                    bug(50, "ONLY_COPY_DELETED_AS_UNFINISHED")
                            .describedAs(
                                    "a copy whose completion the catalog has lost counts as abandoned")
                            .plantedBy(
                                    dropCall("broker.tier.copy.Expirer", "mayBeNeeded", "firstGap"))
                            .foundBy(CatalogLossSchedule.ONLY_COPY_KEPT, 2, BUILD),
                    bug(50, "RECORDS_WITHOUT_EPOCHS_TAKEN_FOR_DELETED")
                            .describedAs(
                                    "a log without epochs and metadata skips records that the store has")
                            .plantedBy(
                                    replaceCall(
                                            "broker.tier.copy.UnlistedRecords",
                                            "search",
                                            "copiesBefore",
                                            "broker.tier.copy.PlantedCatalogLossBugsTest#noCopies"))
                            .foundBy(CatalogLossSchedule.START_KEPT, 1, BUILD),
                    bug(50, "LOG_START_NOT_STORED")
                            .describedAs("a restore brings back records that DeleteRecords removed")
                            .plantedBy(
                                    dropCall(
                                            "broker.tier.copy.StoredLogStart", "update", "acquire"))
                            .foundBy(CatalogLossSchedule.DELETION_STORED, 1, BUILD));

    private static final List<PlantedBug> IN_SEARCHES =
            List.of(
                    bug(52, "LARGEST_TIMESTAMP_IGNORES_A_GAP")
                            .describedAs("a search passes over a gap after its first candidate")
                            .plantedBy(
                                    dropCall(
                                            "broker.tier.lookup.TimestampSearch",
                                            "largest",
                                            "hasGapBefore"))
                            .foundBy(SearchSchedule.SEARCH_MATCHES_SCAN, 2, BUILD));

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(seed -> new CatalogLossSchedule(seed).run(), SEEDS_MAX, IN_EXPIRY),
                new Simulation(seed -> new SearchSchedule(seed).run(), SEEDS_MAX, IN_SEARCHES));
    }

    /// Replaces [SegmentStore#copiesBefore].
    public static Set<Uuid> noCopies(SegmentStore store, RemotePartitionId partition, long offset) {
        return Set.of();
    }
}
