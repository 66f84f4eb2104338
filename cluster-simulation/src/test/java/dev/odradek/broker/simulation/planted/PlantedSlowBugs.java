package dev.odradek.broker.simulation.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropStore;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.BUILD;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.broker.simulation.workload.slow.IsolationChecks;
import dev.odradek.broker.simulation.workload.slow.LatencyProbe;
import dev.odradek.sim.SimLoop;
import dev.odradek.sim.planted.PlantedBug;
import java.util.List;

/// Bugs that let a slow disk or follower delay others, for `SlowWorkload`.
final class PlantedSlowBugs {
    private static final int ENTRY = 48;
    private static final String REPLACEMENTS = "broker.simulation.planted.PlantedWaits#";

    static final List<PlantedBug> ALL =
            List.of(
                    bug(ENTRY, "APPEND_OWNS_THE_LOOP")
                            .describedAs("an append runs on the event loop, not as a detached call")
                            .plantedBy(
                                    replaceCall(
                                            "base.disk.WriteLane",
                                            "submit",
                                            "runDetached",
                                            REPLACEMENTS + "runAtOnce"))
                            .foundBy(SimLoop.LOOPS_NEVER_WAIT, 1, BUILD),
                    bug(ENTRY, "FETCHER_WAITS_FOR_ALL_DIRECTORIES")
                            .describedAs(
                                    "a follower fetches nothing while one of its directories is blocked")
                            .plantedBy(
                                    dropStore(
                                            "broker.replica.BusyDirectories$Directory",
                                            "onLate",
                                            "isLate"))
                            .foundBy(LatencyProbe.HEALTHY_REQUESTS_SERVED, 3, LONG),
                    bug(ENTRY, "BACKGROUND_WORKERS_SHARED")
                            .describedAs(
                                    "all directories share the workers that flush in the background")
                            .plantedBy(
                                    replaceCall(
                                            "log.DirectoryIo",
                                            "<init>",
                                            "pool",
                                            REPLACEMENTS + "sharedBackgroundPool"))
                            .foundBy(IsolationChecks.HEALTHY_LOGS_FLUSHED, 6, LONG),
                    bug(ENTRY, "METADATA_WAITS_FOR_A_DIRECTORY")
                            .describedAs(
                                    "the metadata thread waits without a limit until a log is created")
                            .plantedBy(
                                    replaceCall(
                                            "base.disk.TimedWorker",
                                            "run",
                                            "runAndWait",
                                            REPLACEMENTS + "waitWithoutLimit"))
                            .foundBy(IsolationChecks.METADATA_APPLIED, 14, LONG),
                    bug(ENTRY, "ANY_STALL_FENCES_THE_BROKER")
                            .describedAs(
                                    "a broker fences itself for a stalled directory that does not hold its metadata")
                            .plantedBy(
                                    dropCall(
                                            "broker.replica.local.SelfFencing",
                                            "shouldFence",
                                            "isDirectoryAssignmentSupported"),
                                    dropCall(
                                            "broker.replica.local.SelfFencing", "fence", "suspend"))
                            .foundBy(IsolationChecks.NO_BROKER_FENCED, 17, LONG),
                    bug(ENTRY, "HEALTHY_REPLICAS_WITHDRAWN")
                            .describedAs(
                                    "a broker with a stalled directory gives up the replicas of all its directories")
                            .plantedBy(
                                    replaceCall(
                                            "broker.replica.local.DirectoryHandover",
                                            "check",
                                            "contains",
                                            REPLACEMENTS + "containsAnyDirectory"))
                            .foundBy(IsolationChecks.HEALTHY_REPLICAS_STAY, 8, LONG),
                    bug(ENTRY, "STALLED_DIRECTORY_KEEPS_LEADING")
                            .describedAs("no other replica takes over from a stalled directory")
                            .plantedBy(
                                    dropCall(
                                            "broker.replica.local.DirectoryHandover",
                                            "check",
                                            "mayWithdraw"))
                            .foundBy(IsolationChecks.STALLED_DIRECTORY_FAILS, 8, LONG),
                    bug(ENTRY, "FRAME_HELD_UNTIL_THE_RESPONSE")
                            .describedAs(
                                    "a produce request keeps its memory while it waits for a slow follower")
                            .plantedBy(
                                    dropCall(
                                            "broker.request.produce.DelayedProduce",
                                            "countDown",
                                            "finished"))
                            .foundBy(IsolationChecks.REQUEST_MEMORY_RELEASED, 3, BUILD),
                    bug(ENTRY, "FRAME_LEAKS")
                            .describedAs("an append never releases its reference to the request")
                            .plantedBy(
                                    dropCall(
                                            "broker.request.produce.PartitionAppend",
                                            "complete",
                                            "releaseRecords"))
                            .foundBy(IsolationChecks.REQUEST_MEMORY_RELEASED, 1, BUILD));

    static final List<PlantedBug> WITH_ONE_REPLICA =
            List.of(
                    bug(ENTRY, "LAST_REPLICA_FAILED")
                            .describedAs(
                                    "a stalled directory fails although no other replica can take over")
                            .plantedBy(
                                    dropCall(
                                            "broker.replica.local.DirectoryHandover",
                                            "isReplaced",
                                            "contains"))
                            .foundBy(IsolationChecks.NO_NEEDLESS_FAILURE, 41, LONG));

    private PlantedSlowBugs() {}
}
