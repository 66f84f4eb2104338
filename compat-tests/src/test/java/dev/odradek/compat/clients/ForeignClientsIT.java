package dev.odradek.compat.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.clients.programs.Produce;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.ForeignClient;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.NumberedLines;
import dev.odradek.compat.harness.NumberedTopic;
import dev.odradek.compat.traffic.Topics;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs the workload of [JavaClientsIT] with each non-Java client and every codec that it supports.
class ForeignClientsIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final int PARTITIONS = 4;
    private static final long RECORDS = Long.getLong("odradek.compat.records", 12_000L);
    private static final int COPIED = 10_000;
    private static final int TRANSACTION_RECORDS = 200;
    private static final Path LINES = Home.work().resolve("numbered-lines");

    @BeforeAll
    static void writeLines() {
        NumberedLines.write(LINES, PARTITIONS, RECORDS);
    }

    @AfterAll
    static void deleteLines() {
        Folders.deleteTree(LINES);
    }

    @ParameterizedTest
    @CsvSource({"KCAT, zstd", "CONFLUENT_PYTHON, lz4", "KAFKAJS, gzip", "PLATFORMATIC, snappy"})
    void everyRecordIsReadOnceAndInOrderAcrossRestartsAndKills(ForeignClient client, String codec) {
        try (Node node = start("foreign", client)) {
            client.produce(node, "codec-" + codec, codec, LINES, PARTITIONS);
            var check = new NumberedLines(PARTITIONS);

            consume(client, node, codec, check, RECORDS / 3);
            node.stop().start(KIND);
            consume(client, node, codec, check, RECORDS / 3);
            node.kill().start(KIND);
            consume(client, node, codec, check, RECORDS - check.read());

            assertThat(check.read()).isEqualTo(RECORDS);
        }
    }

    /// The default build does not install Go.
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"SARAMA, snappy", "KAFKA_GO, gzip"})
    void goClientsResumeAcrossRestartsAndKills(ForeignClient client, String codec) {
        everyRecordIsReadOnceAndInOrderAcrossRestartsAndKills(client, codec);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void readsTransactionsOfTheJavaClientFromManySegments(ForeignClient client) {
        try (Node node = start("foreign-segments", client)) {
            new Topics(node.bootstrap())
                    .create("codec-lz4", PARTITIONS, Map.of("internal.segment.bytes", "20000"));
            var clients =
                    Clients.of(node.bootstrap())
                            .with("transactional.id", "writer")
                            .with("compression.type", "lz4");
            try (var producer = clients.producer()) {
                producer.initTransactions();
                for (int first = 0; first < COPIED; first += TRANSACTION_RECORDS) {
                    producer.beginTransaction();
                    for (int n = first; n < first + TRANSACTION_RECORDS; n++) {
                        var _ =
                                producer.send(
                                        new ProducerRecord<>(
                                                "codec-lz4",
                                                n % PARTITIONS,
                                                new byte[0],
                                                Produce.value(n)));
                    }
                    producer.commitTransaction();
                }
            }

            consume(client, node, "lz4", new NumberedLines(PARTITIONS), COPIED);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    void everyCodecIsReadOnceAndInOrderAfterAKill(ForeignClient client) {
        try (Node node = start("foreign-codecs", client)) {
            for (String codec : client.codecs()) {
                client.produce(node, "codec-" + codec, codec, LINES, PARTITIONS);
            }
            node.kill().start(KIND);
            for (String codec : client.codecs()) {
                consume(client, node, codec, new NumberedLines(PARTITIONS), RECORDS);
            }
        }
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"CONFLUENT_PYTHON", "KAFKAJS"})
    void recordsAreCopiedInTransactionsAcrossKills(ForeignClient client) {
        try (Node node = start("foreign-copies", client)) {
            var original = new NumberedTopic(node.bootstrap(), "original", PARTITIONS, COPIED);
            original.write();

            long copied = client.copy(node, original.name(), "copy", COPIED / 2, true);
            node.kill().start(KIND);
            client.copy(node, original.name(), "copy", COPIED - copied, false);

            original.copiedTo("copy").checkCommitted();
        }
    }

    /// Starts a node for the client, or skips the test if the client is not installed.
    private static Node start(String test, ForeignClient client) {
        client.require();
        String name = test + "-" + client.name().toLowerCase(Locale.ROOT);
        return Node.create(name, Map.of("num.partitions", "4")).format(KIND).start(KIND);
    }

    private static void consume(
            ForeignClient client, Node node, String codec, NumberedLines check, long count) {
        long before = check.read();
        check.check(client.consume(node, "codec-" + codec, "group-" + codec, count));
        assertThat(check.read() - before).as(codec).isEqualTo(count);
    }
}
