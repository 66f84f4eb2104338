package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.simulation.scripted.ProducerLeakScheduleTest;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Tests that the random leaks of producers find the planted bugs.
class PlantedProducerLeakBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 8;
    private static final String KIND = "log.producer.EntryKind";

    /// The row of sim/faults.md.
    private static final int FAULT = 30;

    @Override
    protected List<Simulation> simulations() {
        List<PlantedBug> bugs =
                List.of(
                        bug(FAULT, "RECENT_PRODUCER_EXPIRED_EARLY")
                                .describedAs(
                                        "early expiry takes an entry whose producer still retries")
                                .plantedBy(dropCall(KIND, "of", "appendOffset"))
                                .foundBy(ProducerLeakScheduleTest.RETRY_DETECTED, 1, LONG),
                        bug(FAULT, "NEW_PRODUCERS_NOT_DELAYED")
                                .describedAs(
                                        "leaders admit more recent entries than their replicas can keep")
                                .plantedBy(
                                        dropCall("log.producer.ProducerBudget", "admit", "reserve"))
                                .foundBy(ProducerLeakScheduleTest.RETRY_DETECTED, 1, LONG),
                        bug(FAULT, "OPEN_TRANSACTION_EXPIRED_EARLY")
                                .describedAs("early expiry takes an entry with an open transaction")
                                .plantedBy(dropCall(KIND, "of", "hasOpenTransaction"))
                                .foundBy(ProducerLeakScheduleTest.TRANSACTION_KEPT, 1, LONG),
                        bug(FAULT, "IDLE_PRODUCERS_KEPT")
                                .describedAs("no entry expires early")
                                .plantedBy(
                                        dropCall(
                                                "log.LogMaintenance",
                                                "expireProducersEarly",
                                                "expireEarly"))
                                .foundBy(ProducerLeakScheduleTest.WITHIN_BUDGET, 1, LONG));
        return List.of(new Simulation(ProducerLeakScheduleTest::run, SEEDS_MAX, bugs));
    }
}
