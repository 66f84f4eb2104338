package dev.odradek.compat.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.OldClient;
import dev.odradek.compat.harness.RecordLines;
import dev.odradek.compat.harness.SaslLogin;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Clients that Kafka 4 rejects exchange records with current clients. With
/// `-Dodradek.compat.kind=KAFKA`, the node runs Kafka 3.9.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OldClientsIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final String SECURED = "SECURED";
    private static final SaslLogin ALICE = new SaslLogin("PLAIN", "alice", "alice-secret");
    private static final int COUNT = 200;
    private static final int MARKERS = 2;

    // Positions in a record batch.
    private static final int MAGIC_BYTE = 16;
    private static final int CODEC_BYTE = 22;

    private final Certificates certificates =
            Certificates.make(Home.work().resolve("old-clients-certificates"), "node");
    private final Node node = Node.create("old-clients", settings());
    private final Topics topics = new Topics(node.bootstrap());

    private Map<String, String> settings() {
        var settings = new HashMap<>(certificates.settings("node"));
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SECURED:SASL_SSL");
        settings.put("sasl.enabled.mechanisms", ALICE.mechanism());
        settings.put(ALICE.setting(SECURED), ALICE.jaas(Map.of("user_alice", ALICE.password())));
        return settings;
    }

    @BeforeAll
    void start() {
        if (KIND == Node.Kind.KAFKA) {
            KafkaRelease.LAST_OF_3.installOn(node);
        }
        // The levels of a cluster that came from Kafka 3.9. Burrow cannot read later offset
        // records.
        node.format(KIND, List.of("--standalone", "--release-version", "3.9")).start(KIND);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void oldestJavaClientExchangesRecordsInEveryCodec() throws IOException {
        exchangesRecordsInEveryCodec(OldClient.JAVA_0_9);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "JAVA_0_9")
    void exchangesRecordsInEveryCodec(OldClient client) throws IOException {
        exchange(
                client.on(node.directory(), node.bootstrap(), client.name(), Map.of()),
                client.codecs());
    }

    @Tag("long")
    @Test
    void authenticatesOverTlsWithoutSaslAuthenticate() throws IOException {
        var settings = new HashMap<>(ALICE.settings());
        settings.putAll(certificates.trust());
        settings.put("security.protocol", "SASL_SSL");
        var client = OldClient.JAVA_0_10;

        exchange(
                client.on(node.directory(), node.bootstrap(SECURED), "secured", settings),
                client.codecs());
    }

    @Tag("long")
    @Test
    void burrowReportsLag() throws IOException {
        var old = OldClient.JAVA_0_10.on(node.directory(), node.bootstrap(), "lagging", Map.of());
        topics.create(old.topic(), 1, Map.of());
        old.produce(List.of("none"), COUNT);
        // Burrow needs the offsets topic at startup.
        old.consume(1, 1);

        try (var burrow = Burrow.start(node)) {
            var wait = Await.within(Duration.ofMinutes(2)).showing(burrow.process()::printed);
            // Burrow drops the commits of a partition until it knows the end offset.
            wait.until(
                    "the end offset",
                    () -> burrow.get("topic/lagging", "/offsets/0"),
                    end -> end.asInt() == COUNT);
            old.consume(1, COUNT - 42);
            wait.until(
                    "a lag of 42",
                    () -> burrow.get("consumer/lagging", "/topics/lagging/0/current-lag"),
                    lag -> lag.asInt() == 42);
        }
    }

    /// Each codec has a partition, to which the old client writes first, and then a current one.
    private void exchange(OldClient.Program old, List<String> codecs) throws IOException {
        int partitions = codecs.size();
        topics.create(old.topic(), partitions, Map.of());

        assertThat(old.produce(codecs, COUNT))
                .hasSize(partitions * COUNT)
                .isEqualTo(RecordLines.read(node.bootstrap(), old.topic()));
        for (int partition = 0; partition < partitions; partition++) {
            assertStoredInCurrentFormat(old.topic(), partition);
            produceCurrentRecords(old.topic(), partition, codecs.get(partition));
        }

        // The second consumer resumes inside a batch, and passes both transaction markers.
        // Like any consumer with read_uncommitted, it gets the aborted records.
        var read = new ArrayList<>(old.consume(partitions, COUNT + COUNT / 2));
        read.addAll(old.consume(partitions, 4 * COUNT + MARKERS));
        assertThat(RecordLines.byPartition(read))
                .hasSize(partitions * 4 * COUNT)
                .isEqualTo(RecordLines.read(node.bootstrap(), old.topic()));
    }

    private void assertStoredInCurrentFormat(String topic, int partition) throws IOException {
        Path log = node.dataDirectory().resolve(topic + "-" + partition);
        byte[] segment = Files.readAllBytes(log.resolve("00000000000000000000.log"));
        assertThat(segment[MAGIC_BYTE]).as("the format in %s", log).isEqualTo((byte) 2);
        assertThat(segment[CODEC_BYTE]).as("the codec in %s", log).isEqualTo((byte) partition);
    }

    /// Writes records in an aborted transaction, in a committed one, and in none. These come last,
    /// because on Kafka 3.9 some old consumers mistake a trailing marker for an oversized record.
    private void produceCurrentRecords(String topic, int partition, String codec) {
        var clients =
                Clients.of(node.bootstrap())
                        .with("compression.type", codec)
                        .with("linger.ms", 60_000);
        try (var plain = clients.textProducer();
                var transactional =
                        clients.with("transactional.id", topic + partition).textProducer()) {
            transactional.initTransactions();
            transactional.beginTransaction();
            send(transactional, topic, partition, "aborted");
            transactional.abortTransaction();
            transactional.beginTransaction();
            send(transactional, topic, partition, "committed");
            transactional.commitTransaction();
            Await.until(
                    "the commit marker", () -> topics.end(topic, partition) == 3 * COUNT + MARKERS);
            send(plain, topic, partition, "plain");
        }
    }

    private static void send(
            Producer<String, String> producer, String topic, int partition, String label) {
        for (int n = 0; n < COUNT; n++) {
            var record = new ProducerRecord<>(topic, partition, "key-" + n, label + "-" + n);
            record.headers().add("number", new byte[] {(byte) n});
            var _ = producer.send(record);
        }
        producer.flush();
    }
}
