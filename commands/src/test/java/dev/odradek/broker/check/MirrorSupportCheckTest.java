package dev.odradek.broker.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.node.NodeReportTag;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MirrorSupportCheckTest {
    private static final TopicMirror MIRROR = TopicMirror.copying("old", Uuid.ZERO, -1, 7, 1);

    private static List<Finding> check(String config, @Nullable DescribeLogDirsResponse response) {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        delta.replay(VersionedRecord.of(new RegisterBrokerRecord().brokerId(3).fenced(false), 0));
        delta.replay(
                VersionedRecord.of(new TopicRecord().name("orders").topicId(new Uuid(1, 2)), 0));
        delta.replay(
                VersionedRecord.of(
                        new ConfigRecord()
                                .resourceType(ConfigResource.Type.TOPIC.code())
                                .resourceName("orders")
                                .name(config)
                                .value(MIRROR.toString()),
                        0));
        var found = new ArrayList<Finding>();
        new MirrorSupportCheck(delta.apply(new Provenance(0, 1, 0)), (_, _) -> response)
                .run(new Findings(found::add));
        return found;
    }

    @Test
    void warnsOfKafkaOnlyBesideMirror() {
        assertThat(check(TopicMirror.CONFIG, new DescribeLogDirsResponse()).toString())
                .contains("Broker 3 runs Apache Kafka", "orders");
        assertThat(check("other", new DescribeLogDirsResponse())).isEmpty();
    }

    @Test
    void acceptsBrokerWithNodeReport() {
        assertThat(
                        check(
                                TopicMirror.CONFIG,
                                new DescribeLogDirsResponse()
                                        .unknownTaggedFields(List.of(NodeReportTag.request()))))
                .isEmpty();
    }

    @Test
    void reportsSilentBrokerAsUnchecked() {
        assertThat(check(TopicMirror.CONFIG, null).toString())
                .contains("Whether broker 3 supports mirrors");
    }
}
