package dev.odradek.broker.simulation.planted;

import static dev.odradek.broker.simulation.scripted.DoubtChecks.DOUBT_ENDS_WITH_FETCH;
import static dev.odradek.broker.simulation.scripted.DoubtChecks.NO_NEEDLESS_DOUBT;
import static dev.odradek.broker.simulation.scripted.IsolationScheduleTest.CLIENTS_LEAVE_IN_TIME;
import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropLoad;
import static dev.odradek.sim.planted.CodeEdit.dropStore;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.simulation.scripted.IsolationScheduleTest;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.sim.planted.CodeEdit;
import dev.odradek.sim.planted.PlantedBug;
import dev.odradek.sim.planted.PlantedBugSuite;
import dev.odradek.sim.planted.Simulation;
import java.util.List;

/// Tests that the random cuts between nodes find the planted bugs.
public class PlantedIsolationBugsTest extends PlantedBugSuite {
    private static final int SEEDS_MAX = 100;
    private static final String PART = "broker.replica.IsolationPart";
    private static final String FETCH = "broker.request.log.FetchHandler$PendingFetch";

    /// The row of sim/faults.md.
    private static final int FAULT = 147;

    /// Replaces [MetadataQuorum#leaderlessMs].
    public static long leaderlessForever(MetadataQuorum quorum) {
        return Long.MAX_VALUE;
    }

    @Override
    protected List<Simulation> simulations() {
        return List.of(
                new Simulation(IsolationScheduleTest::injectFaults, SEEDS_MAX, needlessDoubts()),
                new Simulation(
                        IsolationScheduleTest::killOtherNodes,
                        SEEDS_MAX,
                        List.of(
                                bug(FAULT, "LAST_SURVIVOR_DOUBTS")
                                        .describedAs(
                                                "a leader rejects records although the other voters have exited")
                                        .plantedBy(dropCall(PART, "check", "isQuorumDown"))
                                        .foundBy(NO_NEEDLESS_DOUBT, 1, BUILD))),
                new Simulation(IsolationScheduleTest::isolateLeader, SEEDS_MAX, strandedClients()));
    }

    private static List<PlantedBug> needlessDoubts() {
        return List.of(
                bug(FAULT, "DOUBTS_WHILE_FOLLOWERS_FETCH")
                        .describedAs("an outage of the quorum disconnects clients")
                        .plantedBy(dropCall(FETCH, "start", "isAuthorized"))
                        .foundBy(NO_NEEDLESS_DOUBT, 12, BUILD),
                bug(FAULT, "DOUBTS_WITH_CONTROLLER")
                        .describedAs("a leader that can shrink its ISR disconnects clients")
                        .plantedBy(
                                replaceCall(
                                        "broker.node.ControllerContact",
                                        "isLost",
                                        "leaderlessMs",
                                        "broker.simulation.planted.PlantedIsolationBugsTest#leaderlessForever"))
                        .foundBy(NO_NEEDLESS_DOUBT, 3, BUILD),
                bug(FAULT, "DOUBTS_AFTER_OWN_PAUSE")
                        .describedAs(
                                "a leader counts its own pause as the silence of its followers")
                        .plantedBy(dropStore("base.time.PauseDetector", "onRun", "runningSinceMs"))
                        .foundBy(NO_NEEDLESS_DOUBT, 4, BUILD),
                bug(FAULT, "DOUBT_OUTLASTS_FETCH")
                        .describedAs("a follower's fetch counts only once it has a response")
                        .plantedBy(
                                dropLoad(
                                        "broker.liveness.FollowerFetches$FetchingBroker",
                                        "isSilentSince",
                                        "pending"))
                        .foundBy(DOUBT_ENDS_WITH_FETCH, 4, BUILD));
    }

    private static List<PlantedBug> strandedClients() {
        return List.of(
                stranded(
                        "ISOLATED_LEADER_APPENDS",
                        "an isolated leader acknowledges records with acks=1",
                        dropCall(
                                "broker.request.produce.ProduceHandler", "append", "isAnyInDoubt")),
                stranded(
                        "ISOLATED_LEADER_KEEPS_WAITING_PRODUCER",
                        "a produce request waits on an isolated leader until its timeout",
                        dropCall("broker.partition.Partition", "markInDoubt", "onDoubt")),
                stranded(
                        "ISOLATED_LEADER_KEEPS_CONSUMER",
                        "an isolated leader returns empty fetch responses",
                        dropCall(FETCH, "onResponse", "isStarvedByDoubt")),
                stranded(
                        "ISOLATED_COORDINATOR_RESPONDS",
                        "an isolated coordinator responds to heartbeats",
                        dropCall("broker.coordinator.CoordinatorRuntime", "submit", "isInDoubt")),
                stranded(
                        "ISOLATED_LEADER_NAMES_ITSELF",
                        "an isolated leader's metadata brings its clients back",
                        dropCall(PART, "withholdsMetadata", "withholdsMetadata")));
    }

    private static PlantedBug stranded(String name, String description, CodeEdit edit) {
        return bug(FAULT, name)
                .describedAs(description)
                .plantedBy(edit)
                .foundBy(CLIENTS_LEAVE_IN_TIME, 1, BUILD);
    }
}
