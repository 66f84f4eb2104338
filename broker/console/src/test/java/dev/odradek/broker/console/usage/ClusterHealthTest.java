package dev.odradek.broker.console.usage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.console.usage.NodeStatus.Software;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeProblem.Kind;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.metadata.VersionRange;
import dev.odradek.wire.TopicPartition;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterHealthTest {
    private static final TopicPartition OPEN = new TopicPartition("open", 0);
    private static final NodeStatus KAFKA = new NodeStatus(Software.KAFKA, null);

    private final ClusterHealth health =
            new ClusterHealth(
                    Map.of(
                            1,
                            reporting(0),
                            2,
                            reporting(
                                    0,
                                    NodeProblem.of(Kind.REMOTE_STORAGE_FAILING, "bucket"),
                                    NodeProblem.of(Kind.RECORDS_DAMAGED, OPEN, 5),
                                    NodeProblem.of(
                                            Kind.RECORDS_DAMAGED,
                                            new TopicPartition("secret", 0),
                                            5)),
                            3,
                            KAFKA,
                            4,
                            reporting(1)),
                    Map.of(5, PeerUsage.NO_RESPONSE),
                    "tiered"::equals);

    private static NodeStatus reporting(int omitted, NodeProblem... problems) {
        return new NodeStatus(
                Software.ODRADEK,
                new NodeReport("1.2.3", "", List.of(), List.of(problems), omitted, null, false));
    }

    @ParameterizedTest
    @CsvSource({"1, INTACT", "2, UNREADABLE", "3, UNCHECKED", "4, UNKNOWN", "5, UNKNOWN"})
    void partitionIsIntactOnlyIfAllItsBrokersReportThat(int broker, Integrity expected) {
        assertThat(health.integrity(OPEN, List.of(1, broker))).isEqualTo(expected);
    }

    @Test
    void failingStoreAffectsOnlyTieredPartitionsOfThatBroker() {
        var tiered = new TopicPartition("tiered", 0);

        assertThat(health.integrity(tiered, List.of(1, 2))).isEqualTo(Integrity.STORE_FAILING);
        assertThat(health.integrity(tiered, List.of(2)).isSuspect()).isFalse();
        assertThat(health.integrity(tiered, List.of(1))).isEqualTo(Integrity.INTACT);
        assertThat(health.integrity(new TopicPartition("local", 0), List.of(2)))
                .isEqualTo(Integrity.INTACT);
    }

    @Test
    void namesOnlyTopicsThatTheUserMayDescribe() {
        assertThat(health.problems(Set.of(), false)).isEmpty();
        assertThat(health.problems(Set.of("open"), false).toString())
                .contains("topic=open", "partitions=1")
                .doesNotContain("secret", "bucket");
        assertThat(health.problems(Set.of("open"), true).toString())
                .contains("bucket", "partitions=2")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource({"7, 3.3", "21, 3.9", "999, or later"})
    void derivesKafkaReleaseFromItsHighestLevel(short level, String release) {
        assertThat(KAFKA.describe(Map.of("metadata.version", new VersionRange((short) 1, level))))
                .extractingByKey("version")
                .asString()
                .endsWith(release);
    }

    @Test
    void consoleLinksEveryKindToItsRunbook() {
        assertThat(Path.of("src/main/resources/dev/odradek/broker/console/web/ui/runbooks.js"))
                .content()
                .contains(
                        Arrays.stream(Kind.values())
                                .map(kind -> " %s: '%s'".formatted(kind, kind.runbook()))
                                .toList());
    }
}
