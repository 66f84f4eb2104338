package dev.odradek.broker.mirror.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.mirror.copy.CopyProgress;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProgressTest {
    @Test
    void estimatesFromTheShrinkingLagWhileTheSourceGrows() {
        assertThat(at(10_000, 300, 1_100).remainingSeconds(at(0, 0, 1_000))).isEqualTo(40);
    }

    @Test
    void remainingTimeIsUnknownUnlessTheLagShrinks() {
        assertThat(at(10_000, 300, 1_300).remainingSeconds(at(0, 0, 1_000))).isNull();
        assertThat(at(10_000, 300, -1).remainingSeconds(at(0, 0, 1_000))).isNull();
        assertThat(at(10_000, 300, 1_000).remainingSeconds(at(0, -1, -1))).isNull();
    }

    @Test
    void lagIsUnknownBeforeTheFirstPartitionIsFound() {
        assertThat(Progress.lag(List.of())).isNull();
    }

    @Test
    void noTimeRemainsWithoutLag() {
        assertThat(at(10_000, 5, 5).remainingSeconds(at(0, 5, 5))).isZero();
    }

    private static Progress at(long timeMs, long position, long sourceEnd) {
        return new Progress(
                timeMs,
                0,
                Map.of(
                        new TopicPartition("orders", 0),
                        new CopyProgress(position, sourceEnd, -1, true, null)));
    }
}
