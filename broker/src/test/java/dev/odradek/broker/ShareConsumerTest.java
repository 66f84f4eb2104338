package dev.odradek.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests Kafka's own share consumers against a whole node.
class ShareConsumerTest {
    private static final int RECORDS = 2_000;

    @Test
    void twoMembersShareThePartition(@TempDir Path path) throws Exception {
        try (var node = start(path)) {
            String servers = "127.0.0.1:" + node.port("PLAINTEXT");
            Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", servers));
            fill(config, RECORDS);
            config.put("group.id", "g");
            config.put("share.acknowledgement.mode", "explicit");
            Set<Integer> seen = new TreeSet<>();
            try (var first =
                            new KafkaShareConsumer<>(
                                    config, new StringDeserializer(), new StringDeserializer());
                    var second =
                            new KafkaShareConsumer<>(
                                    config, new StringDeserializer(), new StringDeserializer())) {
                var members = List.of(first, second);
                members.forEach(each -> each.subscribe(List.of("t")));
                long until = System.nanoTime() + 60_000_000_000L;
                while (seen.size() < RECORDS && System.nanoTime() < until) {
                    for (var member : members) {
                        for (ConsumerRecord<String, String> each :
                                member.poll(Duration.ofMillis(200))) {
                            int value = Integer.parseInt(each.value());
                            boolean releases =
                                    value % 100 == 7 && each.deliveryCount().orElse((short) 0) == 1;
                            member.acknowledge(
                                    each,
                                    releases ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                            if (!releases) {
                                assertThat(seen.add(value))
                                        .as("first acceptance of record %d", value)
                                        .isTrue();
                            }
                        }
                    }
                }
            }
            assertThat(seen).hasSize(RECORDS);
            assertThat(node.bugs).isEmpty();
        }
    }

    /// The member keeps its connection, so the leader keeps the group's old state in memory.
    @Test
    void memberThatSubscribesAgainSeesReset(@TempDir Path path) throws Exception {
        try (var node = start(path)) {
            Map<String, Object> config =
                    new HashMap<>(
                            Map.of("bootstrap.servers", "127.0.0.1:" + node.port("PLAINTEXT")));
            fill(config, 5);
            try (var admin = Admin.create(config)) {
                config.put("group.id", "g");
                try (var member =
                        new KafkaShareConsumer<>(
                                config, new StringDeserializer(), new StringDeserializer())) {
                    member.subscribe(List.of("t"));
                    assertThat(take(member, 5)).containsExactly(0L, 1L, 2L, 3L, 4L);
                    member.commitSync();
                    member.unsubscribe();

                    admin.alterShareGroupOffsets("g", Map.of(new TopicPartition("t", 0), 3L))
                            .all()
                            .get();
                    member.subscribe(List.of("t"));

                    assertThat(take(member, 2)).containsExactly(3L, 4L);
                }
            }
            assertThat(node.bugs).isEmpty();
        }
    }

    private static List<Long> take(KafkaShareConsumer<String, String> member, int count) {
        var offsets = new ArrayList<Long>();
        long deadlineNanos = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (offsets.size() < count && System.nanoTime() < deadlineNanos) {
            member.poll(Duration.ofMillis(200)).forEach(each -> offsets.add(each.offset()));
        }
        return offsets;
    }

    private static RunningNode start(Path path) throws Exception {
        return new RunningNode(path)
                .with("share.coordinator.state.topic.num.partitions", "2")
                .with("share.coordinator.state.topic.replication.factor", "1")
                .with("share.coordinator.state.topic.min.isr", "1")
                .with("group.share.min.heartbeat.interval.ms", "500")
                .with("group.share.heartbeat.interval.ms", "500")
                .format()
                .start();
    }

    /// Creates the topic `t` with records, and configures the group `g` to start at the earliest
    /// offset.
    private static void fill(Map<String, Object> config, int records) throws Exception {
        try (var admin = Admin.create(config)) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.GROUP, "g"),
                                    List.of(
                                            new AlterConfigOp(
                                                    new ConfigEntry(
                                                            "share.auto.offset.reset", "earliest"),
                                                    AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
        }
        try (var producer =
                new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            var sent = new ArrayList<Future<RecordMetadata>>();
            for (int i = 0; i < records; i++) {
                sent.add(producer.send(new ProducerRecord<>("t", "" + i)));
            }
            for (Future<RecordMetadata> each : sent) {
                each.get();
            }
        }
    }
}
