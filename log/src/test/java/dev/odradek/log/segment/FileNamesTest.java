package dev.odradek.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.segment.PartitionDirectoryName.Purpose;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.log.segment.SegmentFiles.Name;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import dev.odradek.wire.TopicPartition;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FileNamesTest {
    @Test
    void segmentFileNamesRoundTrip() {
        for (long offset : new long[] {0, 1, 4711, Integer.MAX_VALUE + 1L, Long.MAX_VALUE}) {
            for (Kind kind : Kind.values()) {
                for (Suffix suffix : Suffix.values()) {
                    String name = SegmentFiles.name(offset, kind, suffix);
                    assertThat(SegmentFiles.parse(name)).isEqualTo(new Name(offset, kind, suffix));
                }
            }
        }
        assertThat(SegmentFiles.name(4711, Kind.TIME_INDEX))
                .isEqualTo("00000000000000004711.timeindex");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ".log",
                "00000000000000000000",
                "00000000000000000000.logs",
                "00000000000000000000.log.bak",
                "0000000000000000000x.log",
                "99999999999999999999.log",
                "00000000000000000010-0000000001.checkpoint",
                "leader-epoch-checkpoint",
                "partition.metadata"
            })
    void rejectsOtherFileNames(String name) {
        assertThat(SegmentFiles.parse(name)).isNull();
    }

    @Test
    void directoryNamesRoundTrip() {
        var partition = new TopicPartition("my-topic.a_b", 17);
        assertThat(PartitionDirectoryName.parse(PartitionDirectoryName.name(partition)))
                .isEqualTo(new PartitionDirectoryName(partition, Purpose.CURRENT));
        for (Purpose purpose : new Purpose[] {Purpose.DELETE, Purpose.STRAY, Purpose.FUTURE}) {
            String name = PartitionDirectoryName.name(partition, purpose, -1, 5);
            assertThat(name).contains("my-topic.a_b-17.ffffffffffffffff0000000000000005-");
            assertThat(PartitionDirectoryName.parse(name))
                    .isEqualTo(new PartitionDirectoryName(partition, purpose));
        }
    }

    @Test
    void longestDirectoryNameFitsIn255Characters() {
        var partition = new TopicPartition("t".repeat(249), 1_000_000);
        assertThat(PartitionDirectoryName.name(partition, Purpose.DELETE, 1, 2)).hasSize(255);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lost+found",
                "-0",
                "topic",
                "topic-",
                "topic-x",
                "topic-0-delete",
                "topic-0.-delete"
            })
    void rejectsOtherDirectoryNames(String name) {
        assertThat(PartitionDirectoryName.parse(name)).isNull();
    }

    @Test
    void recognizesTheDirectoryOfAFutureLog() {
        Path future = Path.of("/data/orders-0.0123456789abcdef0123456789abcdef-future");

        assertThat(PartitionDirectoryName.isFuture(future)).isTrue();
        assertThat(PartitionDirectoryName.isFuture(Path.of("/data/orders-0"))).isFalse();
        assertThat(PartitionDirectoryName.isFuture(Path.of("/data/lost+found"))).isFalse();
    }
}
