package dev.odradek.compat.legacy;

import static dev.odradek.compat.legacy.RawFetch.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.hostile.Wire;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// 200 old consumers of large, highly compressed batches fit the default memory. One decompressed
/// batch for each would take 6 GiB.
@Tag("long")
class ManyOldConsumersIT {
    private static final String TOPIC = "large";
    // Its responses are large enough to fill the buffers of a socket.
    private static final String INCOMPRESSIBLE = "random";
    private static final int CONSUMERS = 200;
    private static final int UNREAD_REQUESTS = 50;
    private static final int BATCHES = 4;
    private static final int BATCH_RECORDS = 32 * 1024;
    private static final int RECORDS = BATCHES * BATCH_RECORDS;

    @Test
    void servesAllWhoReadWhileOthersDoNot() throws Exception {
        List<Wire> wires = new ArrayList<>();
        try (Node node = Node.create("many-old-consumers", Map.of()).asShipped()) {
            fill(node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK));
            for (int i = 0; i < CONSUMERS; i++) {
                wires.add(new Wire(node.port()));
            }
            List<Wire> reading = wires.subList(CONSUMERS / 4, CONSUMERS);
            for (Wire stalled : wires.subList(0, CONSUMERS / 4)) {
                fetch(0).send(stalled);
                for (int i = 0; i < UNREAD_REQUESTS; i++) {
                    RawFetch.of(2, INCOMPRESSIBLE, 0, 50 * MIB).send(stalled);
                }
            }

            long[] offsets = new long[reading.size()];
            for (int round = 0; round < 5; round++) {
                for (int i = 0; i < offsets.length; i++) {
                    fetch(offsets[i]).send(reading.get(i));
                }
                readAsCurrentConsumer(node);
                for (int i = 0; i < offsets.length; i++) {
                    long next = fetch(offsets[i]).receive(reading.get(i)).getFirst().nextOffset();
                    assertThat(next).isGreaterThan(offsets[i]);
                    offsets[i] = next;
                }
            }
            for (long offset = offsets[0]; offset < RECORDS; ) {
                for (var record :
                        fetch(offset).call(reading.getFirst()).getFirst().messages().records()) {
                    assertThat(record.offset()).isLessThanOrEqualTo(offset);
                    offset = Math.max(offset, record.offset() + 1);
                }
            }

            assertThat(node.process().output()).doesNotContain("OutOfMemoryError", " ERROR ");
            node.stop();
        } finally {
            for (Wire wire : wires) {
                wire.close();
            }
        }
    }

    private static RawFetch fetch(long offset) {
        return RawFetch.of(2, TOPIC, offset, 50 * MIB);
    }

    private static void readAsCurrentConsumer(Node node) {
        var partition = new TopicPartition(TOPIC, 0);
        try (var consumer =
                Clients.of(node.bootstrap()).with("max.poll.records", BATCH_RECORDS).consumer()) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            Await.until(
                    "the current consumer has read everything",
                    () -> {
                        consumer.poll(Duration.ofSeconds(1));
                        return consumer.position(partition) == RECORDS;
                    });
        }
    }

    private static void fill(Node node) throws Exception {
        Clients clients = Clients.of(node.bootstrap());
        var large =
                Map.of(
                        "batch.size",
                        40 * MIB,
                        "max.request.size",
                        40 * MIB,
                        "buffer.memory",
                        80 * MIB,
                        "linger.ms",
                        60_000,
                        "compression.type",
                        "lz4");
        try (Admin admin = clients.admin();
                var producer = clients.with(large).producer()) {
            admin.createTopics(
                            List.of(
                                    new NewTopic(TOPIC, 1, (short) 1),
                                    new NewTopic(INCOMPRESSIBLE, 1, (short) 1)))
                    .all()
                    .get();
            byte[] noise = new byte[MIB / 2];
            new Random(1).nextBytes(noise);
            for (int i = 0; i < 16; i++) {
                var sent = producer.send(new ProducerRecord<>(INCOMPRESSIBLE, noise));
                producer.flush();
                sent.get();
            }
            for (int i = 1; i <= RECORDS; i++) {
                var sent = producer.send(new ProducerRecord<>(TOPIC, new byte[1024]));
                if (i % BATCH_RECORDS == 0) {
                    producer.flush();
                    sent.get();
                }
            }
        }
    }
}
