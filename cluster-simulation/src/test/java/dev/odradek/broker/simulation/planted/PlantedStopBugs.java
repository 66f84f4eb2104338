package dev.odradek.broker.simulation.planted;

import static dev.odradek.broker.simulation.workload.mirror.StopReport.NAMES_EVERY_DIFFERENCE;
import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;
import static dev.odradek.sim.planted.PlantedBug.Tier.LONG;
import static dev.odradek.sim.planted.PlantedBug.bug;

import dev.odradek.sim.planted.PlantedBug;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/// Bugs with which the stop of a mirror succeeds, and is silent about what it leaves behind.
public final class PlantedStopBugs {
    static final List<PlantedBug> ALL =
            List.of(
                    bug(145, "UNSELECTED_GROUP_NOT_NAMED")
                            .describedAs("A stop is silent about the groups outside --groups")
                            .plantedBy(
                                    dropCall(
                                            "broker.mirror.groups.GroupComparison",
                                            "warnings",
                                            "forEach"))
                            .foundBy(NAMES_EVERY_DIFFERENCE, LONG),
                    bug(145, "GROUP_OF_STOPPED_TOPIC_FORGOTTEN")
                            .describedAs("A stop compares groups only in topics that are mirrors")
                            .plantedBy(
                                    replaceCall(
                                            "broker.mirror.groups.FinalOffsets",
                                            "writableTopics",
                                            "retainAll",
                                            "broker.simulation.planted.PlantedStopBugs#retainNone"),
                                    dropCall(
                                            "broker.mirror.groups.GroupComparison",
                                            "warnings",
                                            "addRemarks"))
                            .foundBy(NAMES_EVERY_DIFFERENCE, LONG),
                    bug(145, "EXCLUDED_TOPIC_NOT_NAMED")
                            .describedAs("A stop is silent about the topics that it excludes")
                            .plantedBy(
                                    dropCall(
                                            "broker.mirror.MirrorStop",
                                            "planned",
                                            "warnOfExclusions"))
                            .foundBy(NAMES_EVERY_DIFFERENCE, LONG),
                    bug(145, "WAIVED_TRANSACTION_ABORTED_SILENTLY")
                            .describedAs(
                                    "A planned stop does not list a transaction that it aborts")
                            .plantedBy(dropCall("broker.mirror.MirrorStop", "reportOnce", "accept"))
                            .foundBy(NAMES_EVERY_DIFFERENCE, LONG));

    private PlantedStopBugs() {}

    public static boolean retainNone(TreeSet<?> topics, Collection<?> kept) {
        return topics.retainAll(List.of());
    }
}
