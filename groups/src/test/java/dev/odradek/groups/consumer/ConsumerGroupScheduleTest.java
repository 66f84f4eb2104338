package dev.odradek.groups.consumer;

import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/// The laws of [ConsumerGroupSchedule] hold. `-Dseed=<n>` repeats the runs from one on,
/// `-Druns=<n>` makes more.
class ConsumerGroupScheduleTest {
    @Test
    void lawsHoldWhateverMembersDo() {
        forEachSeed(seed -> new ConsumerGroupSchedule(seed).run());
    }

    @Test
    void everySubscribedPartitionGetsAnOwner() {
        forEachSeed(seed -> new SubscriptionSchedule(seed).run());
    }

    private static void forEachSeed(LongConsumer schedule) {
        long first = Long.getLong("seed", 1);
        long runs = Long.getLong("runs", 200);
        for (long seed = first; seed < first + runs; seed++) {
            try {
                schedule.accept(seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("-Dseed=" + seed, e);
            }
        }
    }
}
