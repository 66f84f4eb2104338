package dev.odradek.broker.tier.copy;

import static dev.odradek.broker.tier.copy.CopyFixture.SEGMENT_BYTES;
import static dev.odradek.broker.tier.copy.CopyFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import java.util.List;
import java.util.Set;
import javax.management.ObjectName;
import org.apache.kafka.server.log.remote.storage.RemoteStorageMetrics;
import org.junit.jupiter.api.Test;

class CopyMetricsTest {
    private static final String TOPICS = "kafka.server:type=BrokerTopicMetrics,name=";
    private static final String MANAGER = "kafka.log.remote:type=RemoteLogManager,name=";

    private final CopyFixture broker = CopyFixture.leader();

    private void assertMetric(String name, String attribute, long expected) throws Exception {
        assertThat(broker.metric(TOPICS + name, attribute)).as(name).isEqualTo(expected);
        assertThat(broker.metric(TOPICS + name + ",topic=" + TOPIC, attribute))
                .as(name + " of the topic")
                .isEqualTo(expected);
    }

    @Test
    void countsCopiesAndTheirLag() throws Exception {
        broker.configure("retention.bytes", 10 * SEGMENT_BYTES);
        broker.configure("local.retention.bytes", 5 * SEGMENT_BYTES);
        broker.tier(3);
        broker.holdNextUpload();
        broker.addSegments(2);
        broker.run();

        assertMetric("RemoteCopyRequestsPerSec", "Count", 4);
        assertMetric("RemoteCopyBytesPerSec", "Count", 3L * SEGMENT_BYTES);
        assertMetric("RemoteCopyLagSegments", "Value", 2);
        assertMetric("RemoteCopyLagBytes", "Value", 2L * SEGMENT_BYTES);
        assertMetric("RemoteLogMetadataCount", "Value", 4);
        assertMetric("RemoteLogSizeBytes", "Value", 3L * SEGMENT_BYTES);
        assertThat(broker.metric(MANAGER + "RemoteLogManagerTasksAvgIdlePercent", "Value"))
                .isEqualTo(0.9);
        String partition = ",topic=orders,partition=0";
        assertThat(broker.metric(MANAGER + "RetentionSizeInPercent" + partition, "Value"))
                .isEqualTo(50);
        assertThat(broker.metric(MANAGER + "LocalRetentionSizeInPercent" + partition, "Value"))
                .isEqualTo(100);
    }

    @Test
    void countsFailuresAndTheDeleteLag() throws Exception {
        broker.tier(3);
        broker.store.fail(Kind.UNAVAILABLE, Operation.DELETE);
        broker.partition(0).deleteRecordsBefore(20, _ -> {});
        broker.run();

        int deletes = broker.store.calls(Operation.DELETE).size();
        assertMetric("RemoteDeleteRequestsPerSec", "Count", deletes);
        assertMetric("RemoteDeleteErrorsPerSec", "Count", deletes);
        assertMetric("RemoteDeleteLagSegments", "Value", 2);
        assertMetric("RemoteDeleteLagBytes", "Value", 2L * SEGMENT_BYTES);

        broker.store.fail(Kind.UNAVAILABLE, Operation.COPY);
        broker.addSegments(1);
        broker.run();

        assertMetric(
                "RemoteCopyErrorsPerSec", "Count", broker.store.calls(Operation.COPY).size() - 3);
    }

    @Test
    void removesTheGaugesOfAPartitionThatItNoLongerLeads() throws Exception {
        broker.tier(1);
        broker.elect(2);
        broker.run();

        assertThat(broker.metric(TOPICS + "RemoteLogSizeBytes", "Value")).isEqualTo(0L);
        assertThat(broker.metric(TOPICS + "RemoteLogSizeBytes,topic=orders", "Value")).isNull();
    }

    @Test
    void hasAllOfKafkasMetricsExceptThoseOfTheReaders() throws Exception {
        broker.tier(1);
        Set<?> kafkas = RemoteStorageMetrics.allMetrics();
        List<String> names =
                kafkas.stream()
                        .map(Object::toString)
                        .filter(name -> !name.contains("RemoteLogReader"))
                        .toList();

        assertThat(names).hasSizeGreaterThan(15);
        for (String name : names) {
            String tags = name.endsWith("InPercent") ? ",topic=orders,partition=0" : "";
            assertThat(broker.metrics.find(new ObjectName(name + tags))).as(name).isNotNull();
        }
    }
}
