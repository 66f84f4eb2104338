package dev.odradek.broker.simulation.planted;

import dev.odradek.controller.decision.LeaderChoice;
import dev.odradek.controller.decision.ReplicaLogs;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/// The faulty methods that [PlantedLossBugs] and [PlantedShareBugs] call instead of the correct
/// ones.
public final class PlantedLosses {
    private PlantedLosses() {}

    public static LeaderChoice nominee(ReplicaLogs logs, ReplicaLogs.Ballot ballot) {
        return ReplicaLogs.UNKNOWN.choose(ballot);
    }

    public static OptionalLong max(LongStream offsets) {
        return offsets.max();
    }
}
