package dev.odradek.broker.partition;

import java.util.List;

/// The faulty methods that planted bugs call instead of the correct ones.
public final class PlantedPartition {
    private PlantedPartition() {}

    public static int committedBytes(DelayedOperations.Completed completed) {
        return completed.committedBytes();
    }

    public static List<Integer> surelyInSync(Leadership.Leading leading) {
        return leading.isr();
    }
}
