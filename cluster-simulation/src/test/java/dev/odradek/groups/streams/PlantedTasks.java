package dev.odradek.groups.streams;

/// The faulty methods that planted bugs call instead of the correct ones.
final class PlantedTasks {
    private PlantedTasks() {}

    static AssignedTasks revokedImmediately(CurrentTasks current) {
        return AssignedTasks.NONE;
    }
}
