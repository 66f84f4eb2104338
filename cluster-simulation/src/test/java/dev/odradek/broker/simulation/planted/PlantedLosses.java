package dev.odradek.broker.simulation.planted;

import dev.odradek.controller.decision.LeaderChoice;
import dev.odradek.controller.decision.ReplicaLogs;

/// The faulty methods that [PlantedLossBugs] call instead of the correct ones.
public final class PlantedLosses {
    private PlantedLosses() {}

    public static LeaderChoice nominee(ReplicaLogs logs, ReplicaLogs.Ballot ballot) {
        return ReplicaLogs.UNKNOWN.choose(ballot);
    }
}
