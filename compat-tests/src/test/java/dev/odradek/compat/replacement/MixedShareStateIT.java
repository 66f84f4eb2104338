package dev.odradek.compat.replacement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// An Apache Kafka broker serves a share group whose state is stored on another broker. That broker
/// alternates between the implementation under test and Apache Kafka, on the same directory.
@Tag("long")
class MixedShareStateIT {
    private static final String TOPIC = "jobs";
    private static final String GROUP = "workers";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(200);

    private static final Map<String, String> SETTINGS =
            Map.of(
                    "offsets.topic.num.partitions", "1",
                    "share.coordinator.state.topic.num.partitions", "1",
                    "share.coordinator.state.topic.min.isr", "1",
                    "min.insync.replicas", "1");

    @Test
    @Timeout(400)
    void acknowledgedRecordsAreNotRedelivered()
            throws InterruptedException, ExecutionException, TimeoutException {
        var shape =
                new Shape(List.of(Shape.Role.COMBINED, Shape.Role.BROKER), Shape.Voters.DYNAMIC);
        try (var cluster =
                Cluster.create("mixed-share-state", shape, SETTINGS)
                        .format()
                        .of(Kind.KAFKA, Kind.underTest())
                        .start()) {
            Member shareBroker = cluster.member(1);
            Member stateBroker = cluster.member(2);
            prepare(shareBroker);

            assertThat(produceAndConsume(shareBroker, "a", "b", "c"))
                    .containsExactly("a", "b", "c");
            for (Kind next : List.of(Kind.KAFKA, Kind.underTest())) {
                stateBroker.stop();
                stateBroker.become(next);
                stateBroker.start();
                // The restart forces the broker to read the share state again.
                shareBroker.stop();
                shareBroker.start();

                assertThat(produceAndConsume(shareBroker, "d", "e")).containsExactly("d", "e");
            }
        }
    }

    private static void prepare(Member shareBroker)
            throws InterruptedException, ExecutionException, TimeoutException {
        try (var admin = Clients.of(shareBroker.node().bootstrap()).admin()) {
            admin.createTopics(
                            List.of(
                                    on(1, TOPIC),
                                    on(1, "__consumer_offsets"),
                                    on(2, "__share_group_state")))
                    .all()
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            var group = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
            var earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
            admin.incrementalAlterConfigs(
                            Map.of(
                                    group,
                                    List.of(new AlterConfigOp(earliest, AlterConfigOp.OpType.SET))))
                    .all()
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static NewTopic on(int broker, String topic) {
        return new NewTopic(topic, Map.of(0, List.of(broker)));
    }

    /// Writes the records, and consumes with a group member until as many have arrived.
    ///
    /// @return the values that the member received
    private static List<String> produceAndConsume(Member shareBroker, String... values)
            throws InterruptedException, ExecutionException, TimeoutException {
        try (var producer = Clients.of(shareBroker.node().bootstrap()).textProducer()) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(TOPIC, value))
                        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        }
        var received = new ArrayList<String>();
        try (var consumer =
                Clients.of(shareBroker.node().bootstrap())
                        .with("group.id", GROUP)
                        .textShareConsumer()) {
            consumer.subscribe(List.of(TOPIC));
            Await.within(TIMEOUT)
                    .showing(received::toString)
                    .repeatUntil(
                            "all records",
                            () -> received.size() >= values.length,
                            () -> {
                                consumer.poll(POLL).forEach(record -> received.add(record.value()));
                                consumer.commitSync()
                                        .forEach((partition, error) ->
                                                assertThat(error)
                                                        .as(partition.toString())
                                                        .isEmpty());
                            });
        }
        return received;
    }
}
