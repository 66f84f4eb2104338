package dev.odradek.broker.metrics.lag;

import static dev.odradek.broker.metrics.lag.ConsumerLagsScheduleTest.IDLE_WITHOUT_LOOKUPS;
import static dev.odradek.broker.metrics.lag.ConsumerLagsScheduleTest.LAG_IS_TRUE;
import static dev.odradek.broker.metrics.lag.ConsumerLagsScheduleTest.NO_REPEATED_READ;
import static dev.odradek.broker.metrics.lag.ConsumerLagsScheduleTest.OTHERS_UNAFFECTED;
import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropLoad;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Tests that the random schedules of lag lookups find the planted bugs.
class PlantedLagBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 200;
    private static final String LAG = "broker.metrics.lag.";

    /// The row of sim/faults.md.
    private static final int FAULT = 55;

    private static final List<PlantedBug> BUGS =
            List.of(
                    bug(FAULT, "MARKER_COUNTED")
                            .describedAs("an unread transaction marker counts as a record")
                            .plantedBy(dropCall(LAG + "RecordScan", "scan", "isControl"))
                            .foundBy(LAG_IS_TRUE, 1, BUILD),
                    bug(FAULT, "ABORT_MARKER_IGNORED")
                            .describedAs("records before an abort marker count")
                            .plantedBy(dropCall(LAG + "RecordScan", "outcome", "contains"))
                            .foundBy(LAG_IS_TRUE, 17, BUILD),
                    bug(FAULT, "ABORTED_LIST_IGNORED")
                            .describedAs("aborted records count if their marker was not read")
                            .plantedBy(dropCall(LAG + "RecordScan", "scan", "isNextAborted"))
                            .foundBy(LAG_IS_TRUE, 1, BUILD),
                    bug(FAULT, "CACHED_AFTER_ABORT")
                            .describedAs("a record stays cached after its transaction is aborted")
                            .plantedBy(
                                    dropCall(LAG + "UnreadRecordSearch", "onWanted", "isOutdated"))
                            .foundBy(LAG_IS_TRUE, 1, BUILD),
                    bug(FAULT, "CACHED_ACROSS_EPOCHS")
                            .describedAs("a record stays cached after an unclean election")
                            .plantedBy(dropCall(LAG + "RecordSearches", "get", "leaderEpoch"))
                            .foundBy(LAG_IS_TRUE, 1, BUILD),
                    bug(FAULT, "FROZEN_LEADER_AWAITED")
                            .describedAs("every lookup waits for a frozen leader")
                            .plantedBy(dropCall(LAG + "ConsumerLags", "requestRanges", "add"))
                            .foundBy(OTHERS_UNAFFECTED, 1, BUILD),
                    bug(FAULT, "READ_IN_EVERY_LOOKUP")
                            .describedAs("a cached record is read again")
                            .plantedBy(dropLoad(LAG + "UnreadRecordSearch", "needsRead", "found"))
                            .foundBy(NO_REPEATED_READ, 1, BUILD),
                    bug(FAULT, "CACHE_NEVER_EXPIRES")
                            .describedAs("searches stay cached after the last lookup")
                            .plantedBy(dropCall(LAG + "RecordSearches", "get", "scheduleExpiry"))
                            .foundBy(IDLE_WITHOUT_LOOKUPS, 1, BUILD),
                    bug(FAULT, "LOOKUP_NEVER_ENDS")
                            .describedAs("a lookup has no deadline and is never completed")
                            .plantedBy(dropCall(LAG + "ConsumerLags", "start", "schedule"))
                            .foundBy(ModelCluster.LOOKUP_ENDS_IN_TIME, 1, BUILD),
                    bug(FAULT, "READS_PILE_UP")
                            .describedAs("a source gets a request while one is in flight")
                            .plantedBy(dropLoad(LAG + "ReadQueue", "nextRequest", "inFlight"))
                            .foundBy(ModelCluster.ONE_READ_PER_SOURCE, 1, BUILD));

    @Override
    protected List<Simulation> simulations() {
        return List.of(new Simulation(ConsumerLagsScheduleTest::run, SEEDS_MAX, BUGS));
    }
}
