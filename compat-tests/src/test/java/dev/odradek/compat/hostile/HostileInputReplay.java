package dev.odradek.compat.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Replays the hostile input cases against one node. Odradek responds as Apache Kafka does, except
/// in the cases that are marked as deliberate differences.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class HostileInputReplay {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration SILENCE = Duration.ofSeconds(2);
    private static final int MUTATIONS = 2_000;

    /// Longer than any case takes.
    private static final Duration IDLE = Duration.ofSeconds(8);

    private final Node.Kind kind;
    private final Node node;

    HostileInputReplay(Node.Kind kind) {
        var settings =
                Map.of(
                        "auto.create.topics.enable",
                        "false",
                        "connections.max.idle.ms",
                        Long.toString(IDLE.toMillis()));
        this.kind = kind;
        this.node = Node.create("hostile-" + kind.name().toLowerCase(Locale.ROOT), settings);
    }

    @BeforeAll
    void start() throws Exception {
        node.format(kind).start(kind);
        prepare(node);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void everyCaseGetsExpectedResponse() throws Exception {
        List<Case> cases = HostileInput.cases();
        assertThat(cases).extracting(Case::name).doesNotHaveDuplicates();
        var differences = new ArrayList<String>();
        for (Case one : cases) {
            String expected = one.expected(kind);
            String response =
                    one.play(
                            node.port(),
                            expected.equals(Case.SILENCE) ? SILENCE : RESPONSE_TIMEOUT);
            if (!response.equals(expected)) {
                differences.add(one.name() + ": got " + response + ", expected " + expected);
            }
        }

        assertThat(differences).isEmpty();
        assertThat(node.process().isAlive()).isTrue();
    }

    @Test
    void doesNotStoreClientValuesOfBrokerOwnedFields() throws Exception {
        try (var wire = new Wire(node.port())) {
            long now = System.currentTimeMillis();
            Stored clean = new Stored(0, now, true);

            assertThat(Stored.of(wire, stamped(now))).isEqualTo(clean);
            assertThat(Stored.of(wire, stamped(now).setLong(Batch.MAX_TIMESTAMP_AT, 5)))
                    .isEqualTo(clean);
            assertThat(Stored.of(wire, stamped(now).attributes(0x08))).isEqualTo(clean);
            // Apache Kafka keeps the delete horizon bit, which its cleaner then treats as the end
            // of the tombstone retention period.
            int kept =
                    switch (kind) {
                        case ODRADEK -> 0;
                        case KAFKA -> 0x40;
                    };
            assertThat(Stored.of(wire, stamped(now).attributes(0x40)))
                    .isEqualTo(new Stored(kept, now, true));
        }
    }

    private static Batch stamped(long now) {
        return Batch.of(Compression.NONE, new SimpleRecord(now, new byte[3]));
    }

    @Test
    void duplicateBatchGetsOriginalOffset() throws Exception {
        try (var wire = new Wire(node.port())) {
            byte[] batch = Batch.plain().producer(4711, 0, 0).sealed();
            long first = Stored.offsetOf(wire, batch);
            Stored.offsetOf(wire, Batch.plain().sealed());

            assertThat(Stored.offsetOf(wire, batch)).isEqualTo(first);
        }
    }

    @Test
    void closesIdleConnectionsAndIncompleteRequests() throws Exception {
        try (var silent = new Wire(node.port());
                var half = new Wire(node.port());
                var announced = new Wire(node.port())) {
            half.send(Wire.bytes(0, 0, 0, 40, 0, 3));
            announced.send(Wire.bytes(0x06, 0, 0, 0));

            Duration within = IDLE.plus(RESPONSE_TIMEOUT);
            assertThat(silent.receive(within)).isEqualTo(new Wire.Result.Closed());
            assertThat(half.receive(within)).isEqualTo(new Wire.Result.Closed());
            assertThat(announced.receive(within)).isEqualTo(new Wire.Result.Closed());
        }
    }

    /// After UNKNOWN_SERVER_ERROR (-1), a stock producer may write a batch twice. Apache Kafka does
    /// return that error, which shows that these batches are hostile enough.
    @Test
    void neverReturnsUnknownServerErrorForMutatedBatch() throws Exception {
        long seed = Long.getLong("seed", 1);
        var random = new Random(seed);
        SortedMap<Short, Integer> errorCounts = new TreeMap<>();
        try (var wire = new Wire(node.port())) {
            for (int n = 0; n < MUTATIONS; n++) {
                short code = Stored.codeOf(wire, Mutations.batch(random));
                errorCounts.merge(code, 1, Integer::sum);
            }
        }

        var codes = assertThat(errorCounts.keySet()).as("seed %d: %s", seed, errorCounts);
        codes.contains(Errors.NONE.code(), Errors.INVALID_RECORD.code());
        switch (kind) {
            case ODRADEK -> codes.doesNotContain(Errors.UNKNOWN_SERVER_ERROR.code());
            case KAFKA -> codes.contains(Errors.UNKNOWN_SERVER_ERROR.code());
        }
    }

    /// Creates the topics, and also a group and a transactional ID so that every case finds its
    /// coordinator loaded.
    private static void prepare(Node node) throws Exception {
        try (Admin admin = Clients.of(node.bootstrap()).admin()) {
            var compacted =
                    topic(HostileInput.COMPACTED, 1).configs(Map.of("cleanup.policy", "compact"));
            admin.createTopics(
                            List.of(
                                    topic(HostileInput.EMPTY, 1),
                                    topic(HostileInput.WRITTEN, 1),
                                    compacted))
                    .all()
                    .get(30, TimeUnit.SECONDS);
            var at = new TopicPartition(HostileInput.EMPTY, 0);
            admin.alterConsumerGroupOffsets(
                            HostileInput.GROUP, Map.of(at, new OffsetAndMetadata(0)))
                    .all()
                    .get(60, TimeUnit.SECONDS);
        }
        try (var producer =
                Clients.of(node.bootstrap())
                        .with("transactional.id", HostileInput.TRANSACTIONAL_ID)
                        .textProducer()) {
            producer.initTransactions();
        }
        try (var wire = new Wire(node.port())) {
            Stored.offsetOf(wire, Batch.plain().sealed());
        }
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, Optional.of(partitions), Optional.empty());
    }
}
