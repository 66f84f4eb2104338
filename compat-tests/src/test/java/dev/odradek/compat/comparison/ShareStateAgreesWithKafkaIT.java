package dev.odradek.compat.comparison;

import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Share consumers see an operator's changes, although the leader has the group's state
/// (`SharePartition`) and settings (`GroupConfigs`) in memory. Each test has a group and a topic of
/// the same name.
@Tag("long")
@ParameterizedClass
@MethodSource("nodes")
class ShareStateAgreesWithKafkaIT {
    private static final Await.Wait WAIT = Await.within(Side.TIMEOUT);
    private static final int CONSUMED = 5;
    private static final int RECORDS = 10;

    private final SingleNode node;

    ShareStateAgreesWithKafkaIT(SingleNode node) {
        this.node = node;
    }

    static Stream<SingleNode> nodes() {
        return SingleNode.ofEachKind(
                "share-state",
                Map.of(
                        "offsets.topic.num.partitions", "1",
                        "transaction.state.log.num.partitions", "1",
                        "share.coordinator.state.topic.num.partitions", "1",
                        "group.share.assignment.interval.ms", "0",
                        "group.share.min.heartbeat.interval.ms", "100",
                        "group.share.heartbeat.interval.ms", "100",
                        "group.share.max.record.lock.duration.ms", "600000",
                        "group.share.record.lock.duration.ms", "600000"));
    }

    /// A change of a group that has accepted [#CONSUMED] of [#RECORDS] records.
    enum Reset {
        REWIND(2),
        SKIP(CONSUMED + 2),
        DELETE_OFFSETS(0),
        DELETE_GROUP(0);

        final long startOffset;

        Reset(long startOffset) {
            this.startOffset = startOffset;
        }

        void apply(Admin admin, String name) throws Exception {
            var result =
                    switch (this) {
                        case REWIND, SKIP ->
                                admin.alterShareGroupOffsets(
                                                name,
                                                Map.of(new TopicPartition(name, 0), startOffset))
                                        .all();
                        case DELETE_OFFSETS ->
                                admin.deleteShareGroupOffsets(name, Set.of(name)).all();
                        case DELETE_GROUP -> admin.deleteShareGroups(List.of(name)).all();
                    };
            result.get();
        }
    }

    @ParameterizedTest
    @EnumSource
    void nextMemberStartsAtTheNewOffset(Reset reset) throws Exception {
        String name = "closed-" + reset;
        create(name);
        write(name, CONSUMED);
        try (var consumer = consumer(name)) {
            assertThat(receive(consumer, CONSUMED, ACCEPT)).isEqualTo(offsets(0, CONSUMED));
        }

        apply(reset, name);

        assertDeliversFrom(reset.startOffset, name);
    }

    /// The session keeps the old state in memory, as that of a hanging former member does. Kafka
    /// then continues with that state, which is a documented difference.
    @ParameterizedTest
    @EnumSource
    void oldSessionHidesTheResetOnlyInKafka(Reset reset) throws Exception {
        String name = "open-" + reset;
        create(name);
        write(name, CONSUMED);
        try (var formerMember = new RawClient(node.process())) {
            try (var consumer = consumer(name)) {
                assertThat(receive(consumer, CONSUMED, ACCEPT)).isEqualTo(offsets(0, CONSUMED));
                assertThat(Side.succeeded(formerMember.call(openSession(name)))).isTrue();
            }

            apply(reset, name);

            if (node.isOdradek()) {
                assertDeliversFrom(reset.startOffset, name);
            } else {
                try (var consumer = consumer(name)) {
                    var records =
                            WAIT.until(
                                    "a delivery",
                                    () -> consumer.poll(Duration.ofSeconds(1)),
                                    polled -> !polled.isEmpty());
                    assertThat(records.iterator().next().offset()).isEqualTo(CONSUMED);
                }
            }
        }
    }

    @Test
    void changedDeliveryLimitAppliesToARunningConsumer() throws Exception {
        String name = "limit";
        create(name);
        try (var consumer = consumer(name)) {
            long offset = 0;
            for (int limit : List.of(4, 2, 7)) {
                set(name, "share.delivery.count.limit", Integer.toString(limit));
                write(name, 1);

                for (int delivery = 0; delivery < limit; delivery++) {
                    assertThat(receive(consumer, 1, RELEASE)).containsExactly(offset);
                }

                write(name, 1);
                assertThat(receive(consumer, 1, ACCEPT)).containsExactly(offset + 1);
                offset += 2;
            }
        }
    }

    @Test
    void changedIsolationLevelAppliesToARunningConsumer() throws Exception {
        String name = "isolation";
        create(name);
        try (var consumer = consumer(name)) {
            long aborted = writeAborted(name);
            assertThat(receive(consumer, 1, ACCEPT)).containsExactly(aborted);

            set(name, "share.isolation.level", "read_committed");
            // A fetch that was waiting during the change may keep the old level.
            long earlier = write(name, 1);
            assertThat(receive(consumer, 1, ACCEPT)).containsExactly(earlier);

            writeAborted(name);
            long committed = write(name, 1);
            assertThat(receive(consumer, 1, ACCEPT)).containsExactly(committed);
        }
    }

    private void create(String name) {
        node.topics().create(name, 1, Map.of());
        set(name, "share.auto.offset.reset", "earliest");
    }

    private void set(String group, String setting, String value) {
        node.set(new ConfigResource(ConfigResource.Type.GROUP, group), Map.of(setting, value));
    }

    private void apply(Reset reset, String name) throws Exception {
        write(name, RECORDS - CONSUMED);
        try (Admin admin = node.clients().admin()) {
            WAIT.until(
                    "an empty group",
                    () -> admin.describeShareGroups(List.of(name)).all().get().values(),
                    groups -> groups.stream().allMatch(group -> group.members().isEmpty()));
            reset.apply(admin, name);
        }
    }

    private void assertDeliversFrom(long offset, String name) {
        List<Long> expected = offsets(offset, RECORDS);
        try (var consumer = consumer(name)) {
            assertThat(receive(consumer, expected.size(), ACCEPT)).isEqualTo(expected);
        }
    }

    private Request openSession(String name) throws Exception {
        try (Admin admin = node.clients().admin()) {
            var described = admin.describeTopics(List.of(name)).allTopicNames().get();
            Uuid topicId = described.values().iterator().next().topicId();
            var topic =
                    Map.of(
                            "topicId",
                            topicId.toString(),
                            "partitions",
                            List.of(Map.of("partitionIndex", 0)));
            return new Request(
                    "ShareFetch",
                    1,
                    Map.of(
                            "groupId",
                            name,
                            "memberId",
                            Uuid.ONE_UUID.toString(),
                            "maxRecords",
                            1,
                            "batchSize",
                            1,
                            "topics",
                            List.of(topic)));
        }
    }

    /// Writes each record in its own batch, and returns the last offset.
    private long write(String topic, int records) throws Exception {
        long offset = -1;
        try (var producer = node.clients().producer()) {
            for (int i = 0; i < records; i++) {
                offset = producer.send(new ProducerRecord<>(topic, new byte[1])).get().offset();
            }
        }
        return offset;
    }

    private long writeAborted(String topic) throws Exception {
        try (var producer = node.clients().with("transactional.id", topic).producer()) {
            producer.initTransactions();
            producer.beginTransaction();
            long offset = producer.send(new ProducerRecord<>(topic, new byte[1])).get().offset();
            producer.abortTransaction();
            return offset;
        }
    }

    private KafkaShareConsumer<byte[], byte[]> consumer(String name) {
        var consumer =
                node.clients()
                        .with("group.id", name)
                        .with("share.acknowledgement.mode", "explicit")
                        .with("fetch.max.wait.ms", 50)
                        .shareConsumer();
        consumer.subscribe(List.of(name));
        return consumer;
    }

    /// Returns the offsets of at least `count` deliveries, after their acknowledgement.
    private static List<Long> receive(
            KafkaShareConsumer<byte[], byte[]> consumer, int count, AcknowledgeType type) {
        var offsets = new ArrayList<Long>();
        WAIT.showing(() -> offsets)
                .repeatUntil(
                        count + " deliveries",
                        () -> offsets.size() >= count,
                        () -> {
                            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                                offsets.add(record.offset());
                                consumer.acknowledge(record, type);
                            }
                            assertThat(consumer.commitSync().values())
                                    .allSatisfy(error -> assertThat(error).isEmpty());
                        });
        return offsets;
    }

    private static List<Long> offsets(long from, long until) {
        return LongStream.range(from, until).boxed().toList();
    }
}
