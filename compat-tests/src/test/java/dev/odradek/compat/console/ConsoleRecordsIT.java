package dev.odradek.compat.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Browser;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.ClusterAdmin;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the record browser in Chromium. The steps are in `console/records.mjs`.
@Tag("long")
class ConsoleRecordsIT {
    private static final int ORDERS = 130;
    private static final String ORDER =
            """
            {
              "id": %d,
              "customer": {"name": "Customer %d", "address": {"city": "Köln", "street": "Domkloster 4"}},
              "items": [{"article": 4711, "count": 2}, {"article": 815, "count": 1}],
              "status": "%s",
              "payment": 9007199254740993
            }\
            """;

    private final int port = Ports.free();

    @Test
    void findsCopiesAndResendsRecords() throws Exception {
        Browser.require();
        var shape = new Shape(List.of(Shape.Role.COMBINED, Shape.Role.BROKER), Shape.Voters.STATIC);
        try (Cluster cluster =
                Cluster.create("console-records", shape, this::settings, each -> each)) {
            cluster.of(Kind.ODRADEK).format().start();
            createTopics(cluster.bootstrap());
            try (var producer = producer(cluster.bootstrap(), Map.of());
                    var payments =
                            producer(cluster.bootstrap(), Map.of("transactional.id", "payments"))) {
                fill(producer);
                leaveTransactionOpen(payments);
                damage(
                        cluster.member(1)
                                .node()
                                .dataDirectory()
                                .resolve("odd-0/%020d.log".formatted(0)));

                Browser.run("records", "http://127.0.0.1:" + port);
                enableVerification(cluster.bootstrap());
                Browser.run("withheld", "http://127.0.0.1:" + port);
            }
            cluster.member(2).pause();
            try {
                Browser.run("unavailable", "http://127.0.0.1:" + port);
            } finally {
                cluster.member(2).resume();
            }
        }
    }

    /// No schema registry listens at the configured port. The frozen broker is not fenced during
    /// the test. At first, the leader does not verify batches, so it serves the damaged one.
    private Map<String, String> settings(int node) {
        return Map.of(
                "odradek.http.port", Integer.toString(node == 1 ? port : Ports.free()),
                "odradek.http.console.schema.registry.url", "http://127.0.0.1:" + Ports.free(),
                "odradek.scrub.bytes.per.second", "0",
                "broker.session.timeout.ms", "120000",
                "min.insync.replicas", "1",
                "transaction.state.log.num.partitions", "1",
                "transaction.state.log.replication.factor", "1",
                "transaction.state.log.min.isr", "1");
    }

    private static void createTopics(String bootstrap) throws Exception {
        try (Admin admin = Clients.of(bootstrap).admin()) {
            var topics =
                    List.of(
                            new NewTopic("orders", Map.of(0, List.of(1), 1, List.of(2))),
                            new NewTopic("odd", Map.of(0, List.of(1))),
                            new NewTopic("wide", 101, (short) 1));
            admin.createTopics(topics).all().get();
        }
    }

    private static void enableVerification(String bootstrap) {
        try (var admin = new ClusterAdmin(bootstrap)) {
            admin.set(
                    ClusterAdmin.ALL_BROKERS, Map.of("odradek.scrub.bytes.per.second", "16777216"));
        }
    }

    private static KafkaProducer<String, String> producer(
            String bootstrap, Map<String, Object> settings) {
        return Clients.of(bootstrap)
                .with(settings)
                .with("transaction.timeout.ms", 600_000)
                .textProducer();
    }

    private static void fill(KafkaProducer<String, String> producer) throws Exception {
        long startMs = System.currentTimeMillis() - ORDERS * 1_000;
        for (int i = 0; i < ORDERS; i++) {
            String order = ORDER.formatted(i, i, i % 40 == 7 ? "refunded" : "paid");
            var record =
                    new ProducerRecord<>(
                            "orders", i % 2, startMs + i * 1_000L, "order-" + i, order);
            record.headers().add("trace", new byte[] {(byte) i, -1});
            var _ = producer.send(record);
        }
        var odd =
                List.of(
                        new ProducerRecord<>("odd", "damaged", "bit rot"),
                        new ProducerRecord<>("odd", "large", "x".repeat(200_000) + "the end"),
                        new ProducerRecord<>("odd", "9007199254740993", "=1+1;@SUM(A1)"),
                        new ProducerRecord<>("odd", "markup", "<html><script>alert(1)</script>"),
                        new ProducerRecord<>("odd", "schema", "\0\0\0\0\7data"),
                        new ProducerRecord<>("wide", 100, "far", "away"));
        for (var record : odd) {
            producer.send(record).get();
        }
        producer.flush();
    }

    private static void leaveTransactionOpen(KafkaProducer<String, String> producer)
            throws Exception {
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("odd", "first try", "1")).get();
        producer.abortTransaction();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("odd", "second try", "2")).get();
    }

    /// Changes one byte of the first record.
    private static void damage(Path segment) throws IOException {
        int at = Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("bit rot");
        try (var file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            assertThat(file.write(ByteBuffer.wrap(new byte[] {'B'}), at)).isOne();
        }
    }
}
