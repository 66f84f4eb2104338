package dev.odradek.broker.simulation.client;

import dev.odradek.wire.TopicPartition;
import java.util.SplittableRandom;

/// The compacted topic of a run. The key of each record follows from its value.
public final class CompactedTopic {
    public static final TopicPartition PARTITION = new TopicPartition("compacted", 0);

    private CompactedTopic() {}

    /// A producer overwrites each key a few times and then moves on, so that no later record hides
    /// a wrong value.
    static long keyOf(long value) {
        return (int) value / 4L + new SplittableRandom(value).nextInt(8);
    }

    static boolean isTombstone(long value) {
        return new SplittableRandom(~value).nextInt(3) == 0;
    }
}
