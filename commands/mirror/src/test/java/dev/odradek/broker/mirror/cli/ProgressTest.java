package dev.odradek.broker.mirror.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.mirror.copy.CopyProgress;
import dev.odradek.wire.TopicPartition;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    @Test
    void printsAStaleLagAsUnknown() {
        var progress =
                new Progress(
                        1_000,
                        0,
                        Map.of(
                                new TopicPartition("orders", 0),
                                new CopyProgress(5, 5, -1, false, "denied", false, 0),
                                new TopicPartition("orders", 1),
                                new CopyProgress(5, 9, -1, true, null, true, 3)),
                        Set.of());
        assertThat(print(progress, false))
                .contains(
                        "records left: unknown (at least 4), time left: unknown, blocked partitions: 1, records skipped: 3");
        assertThat(print(progress, true))
                .contains("\"lagRecords\":null", "\"blockedPartitions\":1", "\"skippedRecords\":3");
    }

    @Test
    void lagIsUnknownWhileATopicIsNotCopied() {
        var progress = new Progress(1_000, 0, at(0, 5, 5).partitions(), Set.of("halted"));
        assertThat(print(progress, false))
                .contains("records left: unknown, time left: unknown, topics not copied: 1");
    }

    private static String print(Progress progress, boolean isJson) {
        var bytes = new ByteArrayOutputStream();
        var stream = new PrintStream(bytes, true, UTF_8);
        progress.print(at(0, 0, 0), new Output(stream, stream, isJson));
        return bytes.toString(UTF_8);
    }

    private static Progress at(long timeMs, long position, long sourceEnd) {
        return new Progress(
                timeMs,
                0,
                Map.of(
                        new TopicPartition("orders", 0),
                        new CopyProgress(position, sourceEnd, -1, true, null, true, 0)),
                Set.of());
    }
}
