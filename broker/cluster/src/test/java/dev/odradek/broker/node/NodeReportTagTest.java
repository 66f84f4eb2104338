package dev.odradek.broker.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.node.NodeProblem.Kind;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.MessageReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NodeReportTagTest {
    private static final NodeProblem DAMAGE =
            NodeProblem.of(Kind.RECORDS_DAMAGED, new TopicPartition("orders", 3), 7);
    private static final NodeReport REPORT =
            new NodeReport(
                    "1.2.3",
                    "abc",
                    List.of(new NodeReport.Directory("/data", "I/O error", 1, -1)),
                    List.of(NodeProblem.of(Kind.SCHEMAS_LOST, "detail"), DAMAGE),
                    2,
                    new NodeReport.Space("/meta", 100, 7),
                    true);

    /// Two flags, a path and two sizes.
    private static final int DISK_BYTES = 2 + 6 + 2 * Long.BYTES;

    private final byte[] data = NodeReportTag.write(REPORT).data();

    private static @Nullable NodeReport read(byte[] field) {
        return NodeReportTag.read(List.of(PrivateTag.NODE_REPORT.field(field)));
    }

    @Test
    void ignoresAppendedDataAndRejectsTruncation() {
        assertThat(read(Arrays.copyOf(data, data.length + 3))).isEqualTo(REPORT);
        for (int length = 0; length < data.length; length++) {
            byte[] truncated = Arrays.copyOf(data, length);
            if (length != data.length - DISK_BYTES) {
                assertThatThrownBy(() -> read(truncated))
                        .isInstanceOf(MalformedMessageException.class);
            }
        }
    }

    @Test
    void readsReportOfReleaseWithoutMetadataDisk() {
        assertThat(read(Arrays.copyOf(data, data.length - DISK_BYTES)))
                .extracting(NodeReport::omitted, NodeReport::metadataDisk)
                .containsExactly(2, null);
    }

    @Test
    void countsUnknownKindAsOmitted() {
        data[new String(data, StandardCharsets.ISO_8859_1).indexOf("SCHEMAS")] = 'X';

        assertThat(read(data))
                .extracting(NodeReport::problems, NodeReport::omitted)
                .containsExactly(List.of(DAMAGE), 3);
    }

    @Test
    void keepsTheMostUrgentProblemsWithinTheSizeLimit() {
        var builder = new NodeReport.Builder();
        String topic = "t".repeat(249);
        for (int i = 0; i < 100_000; i++) {
            builder.add(NodeProblem.of(Kind.LOG_DAMAGED, new TopicPartition(topic, i), -1));
        }
        builder.add(DAMAGE);
        NodeReport report = builder.build("");
        byte[] field = NodeReportTag.write(report).data();

        assertThat(report.problems()).startsWith(DAMAGE);
        assertThat(report.omitted()).isEqualTo(100_001 - NodeReport.PROBLEMS_MAX);
        assertThat(field.length).isLessThan(MessageReader.UNKNOWN_TAG_BYTES_MAX / 2);
        assertThat(read(field)).isEqualTo(report);
    }
}
