package dev.odradek.broker.simulation;

import dev.odradek.controller.decision.ReplicaLogs;

/// The faulty methods that [PlantedLossBugs] call instead of the correct ones.
public final class PlantedLosses {
    private PlantedLosses() {}

    public static int nominee(ReplicaLogs logs, ReplicaLogs.Ballot ballot) {
        return ballot.nominee();
    }
}
