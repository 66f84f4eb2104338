package dev.odradek.broker.share.deadletter;

import static dev.odradek.broker.share.deadletter.FakeDeadLetterTopics.destination;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assertions.tuple;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.share.FakeRemoteReader;
import dev.odradek.broker.share.deadletter.DeadLetterRange.Cause;
import dev.odradek.broker.share.deadletter.FakeDeadLetterTopics.Letter;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.sim.Seeds;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.logging.Level;
import java.util.stream.LongStream;
import org.apache.kafka.server.share.dlq.ShareGroupDLQManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("NullAway.Init") // initialized in open()
class DeadLetterWriterTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(7));
    private final FakeDeadLetterTopics topics = new FakeDeadLetterTopics();
    private final DeadLetterWriter writer = topics.writer(tasks, clock);
    private final CapturedLog log =
            new CapturedLog(DeadLetterWriter.class.getName(), Level.WARNING);
    private TestLogs logs;
    private Partition partition;
    private boolean isActive = true;
    private int completions;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path, new RealDisk(), tasks);
        partition = logs.led(0);
        topics.route = destination(1, 10_000, true);
    }

    @AfterEach
    void close() {
        logs.close();
        log.close();
    }

    /// Returns a batch in which each value has the key "k". An empty value is a compacted record.
    private static ByteBuf batch(Compression compression, String... values) {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.of(compression))) {
            for (int i = 0; i < values.length; i++) {
                if (!values[i].isEmpty()) {
                    builder.append(
                            i,
                            1_000,
                            "k".getBytes(UTF_8),
                            values[i].getBytes(UTF_8),
                            EncodedHeaders.NONE);
                }
            }
            builder.finish();
        }
        return batch;
    }

    /// Returns a batch of one record with the key "k".
    ///
    /// @param headers each as `key=value`, or as `key` for a null value
    private static ByteBuf withHeaders(Compression compression, String value, String... headers) {
        var parsed = new EncodedHeaders();
        for (String header : headers) {
            String[] parts = header.split("=", 2);
            parsed.addBytes(parts[0], parts.length == 1 ? null : parts[1].getBytes(UTF_8));
        }
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.of(compression))) {
            builder.append(0, 1_000, "k".getBytes(UTF_8), value.getBytes(UTF_8), parsed);
            builder.finish();
        }
        return batch;
    }

    private void append(ByteBuf batch) {
        assertThat(partition.append(batch, AppendOrigin.CLIENT, true))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    private void append(String... values) {
        append(batch(Compression.NONE, values));
    }

    private static DeadLetterRange rejected(long first, long last) {
        return new DeadLetterRange(first, last, 1, Cause.REJECTED);
    }

    private void write(DeadLetterRange... ranges) {
        writer.write(
                new DeadLetterSource("g", partition, () -> isActive),
                List.of(ranges),
                () -> completions++);
        tasks.runDue();
    }

    private DeadLetterMeters meters() {
        return Objects.requireNonNull(writer.meters().get("g"));
    }

    @Test
    void writesOnlyHeadersByDefault() {
        topics.route = destination(1, 10_000, false);
        append("a", "b");
        append(withHeaders(Compression.NONE, "c", "trace=1"));

        write(rejected(0, 0), new DeadLetterRange(2, 2, 5, Cause.DELIVERY_LIMIT));

        assertThat(topics.offsets()).containsExactly(0L, 2L);
        assertThat(topics.stored).allMatch(each -> each.key() == null && each.value() == null);
        assertThat(topics.stored.getLast().headers())
                .containsExactly(
                        entry("__dlq.errors.topic", "orders"),
                        entry("__dlq.errors.partition", "0"),
                        entry("__dlq.errors.offset", "2"),
                        entry("__dlq.errors.group", "g"),
                        entry("__dlq.errors.delivery.count", "5"),
                        entry("__dlq.errors.message", Cause.DELIVERY_LIMIT.message()));
        assertThat(completions).isEqualTo(1);
        assertThat(meters().records().count()).isEqualTo(2);
        assertThat(meters().requests().count()).isEqualTo(1);
        assertThat(meters().failures().count()).isZero();
    }

    @Test
    void causesHaveKafkasMessages() {
        assertThat(ShareGroupDLQManager.CLIENT_REJECT).hasMessage(Cause.REJECTED.message());
        assertThat(ShareGroupDLQManager.DELIVERY_COUNT_EXCEEDED)
                .hasMessage(Cause.DELIVERY_LIMIT.message());
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void copiesKeysAndValuesFromSeveralBatches(Compression compression) {
        append(batch(compression, "a", "b", "c"));
        append(batch(compression, "d"));
        append(batch(compression, "e", "f", "g"));

        write(rejected(1, 4), rejected(6, 6));

        assertThat(topics.stored)
                .extracting(Letter::value)
                .containsExactly("b", "c", "d", "e", "g");
        assertThat(topics.stored).extracting(Letter::key).containsOnly("k");
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void copiesHeadersInOrder(Compression compression) {
        append(withHeaders(compression, "a", "z=1", "null", "empty=", "=no key", "z=2", "größe=é"));
        append(batch(compression, "b"));

        write(rejected(0, 1));

        assertThat(topics.stored.getFirst().copiedHeaders())
                .containsExactly("z=1", "null=null", "empty=", "=no key", "z=2", "größe=é");
        assertThat(topics.stored.getLast().copiedHeaders()).isEmpty();
    }

    @Test
    void replacesDeadLetterHeadersOfResubmittedRecord() {
        append(withHeaders(Compression.NONE, "a", "trace=1", "__dlq.errors.custom=2"));
        write(rejected(0, 0));
        var resubmitted = new ArrayList<>(topics.stored.getFirst().allHeaders());
        resubmitted.add("__dlq.errors.earlier.topics=dlq.other");
        append(withHeaders(Compression.NONE, "a", resubmitted.toArray(String[]::new)));

        write(new DeadLetterRange(1, 1, 5, Cause.DELIVERY_LIMIT));

        assertThat(topics.stored.getLast().allHeaders())
                .containsExactly(
                        "trace=1",
                        "__dlq.errors.custom=2",
                        "__dlq.errors.topic=orders",
                        "__dlq.errors.partition=0",
                        "__dlq.errors.offset=1",
                        "__dlq.errors.group=g",
                        "__dlq.errors.delivery.count=5",
                        "__dlq.errors.message=" + Cause.DELIVERY_LIMIT.message());
    }

    @Test
    void keepsHeadersAndTrailOfRecordThatFailsInDeadLetterTopic() {
        partition = logs.partition("dlq.first", 0, LogConfig.defaults());
        List<Integer> replicas = List.of(TestLogs.BROKER);
        partition.apply(TestLogs.registration(TestLogs.BROKER, 0, replicas, replicas));
        append(withHeaders(Compression.GZIP, "a", "trace=1", "__dlq.errors.topic=orders"));

        write(rejected(0, 0));

        assertThat(topics.stored.getFirst().allHeaders())
                .startsWith("trace=1", "__dlq.errors.topic=dlq.first")
                .endsWith("__dlq.errors.earlier.topics=orders");
    }

    @Test
    void omitsHeadersBeforeKeyAndValueToMeetSizeLimit() {
        String large = "x".repeat(6_000);
        append(withHeaders(Compression.NONE, "a", "trace=0"));
        append(withHeaders(Compression.GZIP, large, "trace=" + large));
        append(withHeaders(Compression.GZIP, large + large, "trace=2"));
        append(withHeaders(Compression.NONE, "d", "trace=" + large));
        append(withHeaders(Compression.NONE, "e", "trace=" + large));

        write(rejected(0, 4));

        assertThat(topics.stored)
                .extracting(Letter::value, Letter::copiedHeaders)
                .containsExactly(
                        tuple("a", List.of("trace=0")),
                        tuple(large, List.of()),
                        tuple(null, List.of()),
                        tuple("d", List.of("trace=" + large)),
                        tuple("e", List.of("trace=" + large)));
        assertThat(log.lines().getFirst()).contains("offset 1 of orders-0", "without its headers");
        assertThat(completions).isOne();
    }

    @Test
    void waitsForRemoteRecordsAndCopiesThem() {
        var remote = new FakeRemoteReader();
        partition = logs.tiered(1, 2, remote);
        append("c");
        write(rejected(0, 2));
        tasks.runForMs(1_000);
        assertThat(topics.stored).isEmpty();

        remote.arrive(batch(Compression.NONE, "a"));
        tasks.runForMs(1_000);
        assertThat(topics.stored).extracting(Letter::value).containsExactly("a");
        assertThat(meters().failures().count()).isZero();

        remote.error = ErrorCode.KAFKA_STORAGE_ERROR;
        tasks.runForMs(1_000);
        assertThat(log.lines()).isNotEmpty().allMatch(line -> line.contains("from remote storage"));

        remote.arrive(withHeaders(Compression.GZIP, "b", "trace=1"));
        tasks.runForMs(10_000);
        assertThat(topics.stored).extracting(Letter::value).containsExactly("a", "b", "c");
        assertThat(topics.stored.get(1).copiedHeaders()).containsExactly("trace=1");
        assertThat(remote.held).isZero();
    }

    @Test
    void writesOnlyHeadersForDeletedCompactedAndTruncatedRecords() {
        append("a");
        append("b", "", "d");
        partition.deleteRecordsBefore(1, _ -> {});

        write(rejected(0, 5));

        assertThat(topics.stored)
                .extracting(Letter::value)
                .containsExactly(null, "b", null, "d", null, null);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void writesNothingForGapsThatReachTheDeliveryLimit(boolean copiesRecords) {
        topics.route = destination(1, 10_000, copiesRecords);
        append("a");
        append("b", "", "", "e", "", "g");
        partition.deleteRecordsBefore(1, _ -> {});

        write(new DeadLetterRange(0, 0, 5, DeadLetterRange.Cause.DELIVERY_LIMIT));
        write(new DeadLetterRange(2, 6, 5, DeadLetterRange.Cause.DELIVERY_LIMIT));

        assertThat(topics.offsets()).containsExactly(0L, 4L, 6L);
        assertThat(completions).isEqualTo(2);
    }

    @Test
    void writesNothingForRejectedMarker() {
        append("a");
        partition.append(
                ControlRecords.markerBatch(7, (short) 0, 1_000, new EndTxnMarker(true, 0)),
                AppendOrigin.COORDINATOR,
                true);
        append("c");

        write(rejected(0, 2));

        assertThat(topics.offsets()).containsExactly(0L, 2L);
    }

    @Test
    void reportsGroupThatConsumesItsOwnDeadLetterTopic() {
        topics.route =
                new DeadLetterRoute.Destination(
                        partition.topicPartition(), TestLogs.TOPIC_ID, 1, 10_000, true);
        append("a", "b");

        write(rejected(0, 1));

        assertThat(topics.stored).isEmpty();
        assertThat(completions).isOne();
        assertThat(meters().failures().count()).isOne();
        assertThat(log.lines()).singleElement().asString().contains("dead-letter loop", "[0-1]");
    }

    @Test
    void invariantsHoldForRandomChains() {
        Seeds.forEach(20, seed -> new DeadLetterChainSchedule(seed).run());
    }

    @Test
    void writesOnlyHeadersForBatchThatCannotBeDecoded() {
        ByteBuf corrupt = batch(Compression.GZIP, "a", "b");
        corrupt.setLong(BatchLayout.HEADER_BYTES, 0);
        corrupt.setInt(BatchLayout.CRC_AT, new RecordBatchView().wrap(corrupt, 0).computeCrc());
        append(corrupt);
        append("c");

        write(rejected(0, 2));

        assertThat(topics.stored).extracting(Letter::value).containsExactly(null, null, "c");
    }

    @Test
    void waitsUntilDamagedOriginalIsRepaired() throws IOException {
        append("a");
        Path segment = SegmentFiles.path(partition.log().directory(), 0, SegmentFiles.Kind.LOG);
        byte[] intact = Files.readAllBytes(segment);
        byte[] damaged = intact.clone();
        damaged[damaged.length - 2] ^= 1;
        Files.write(segment, damaged);

        write(rejected(0, 0));
        tasks.runForMs(60_000);
        assertThat(topics.stored).isEmpty();

        Files.write(segment, intact);
        tasks.runForMs(10_000);
        assertThat(topics.stored).extracting(Letter::value).containsExactly("a");
        assertThat(completions).isOne();
    }

    @Test
    void splitsRecordsIntoBatchesWithinSizeLimit() {
        for (int i = 0; i < 10; i++) {
            append("x".repeat(3_000));
        }

        write(rejected(0, 9));

        assertThat(topics.offsets()).isEqualTo(LongStream.range(0, 10).boxed().toList());
        assertThat(topics.stored).allMatch(each -> each.value() != null);
        assertThat(meters().requests().count()).isEqualTo(4);
    }

    @Test
    void omitsCopyThatExceedsSizeLimit() {
        append(batch(Compression.GZIP, "a", "x".repeat(20_000), "c"));

        write(rejected(0, 2));

        assertThat(topics.stored).extracting(Letter::value).containsExactly("a", null, "c");
        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("offset 1 of orders-0", "max.message.bytes");
    }

    /// A compacted topic rejects a whole batch for one record without a key.
    @Test
    void skipsOnlyRecordThatLeaderRejects() {
        append("a", "b", "", "d", "e");
        topics.leader =
                (batch, callback) -> {
                    if (batch.stream().anyMatch(each -> each.key() == null)) {
                        callback.onResult(ErrorCode.INVALID_RECORD, "no key");
                    } else {
                        topics.store(batch, callback);
                    }
                };

        write(rejected(0, 4));

        assertThat(topics.stored).extracting(Letter::value).containsExactly("a", "b", "d", "e");
        assertThat(log.lines()).singleElement().asString().contains("no key", "Offsets: [2]");
        assertThat(completions).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "NOT_ENOUGH_REPLICAS",
                "NETWORK_EXCEPTION",
                "UNKNOWN_SERVER_ERROR",
                "INVALID_TIMESTAMP"
            })
    void retriesThroughLongOutage(ErrorCode error) {
        topics.failWith(error);
        write(rejected(0, 1));
        tasks.runForMs(600_000);
        topics.route = new DeadLetterRoute.Leaderless(new TopicPartition("dlq.orders", 0));
        tasks.runForMs(600_000);
        assertThat(completions).isZero();

        topics.route = destination(2, 10_000, true);
        topics.leader = topics::store;
        tasks.runForMs(10_000);

        assertThat(topics.offsets()).containsExactly(0L, 1L);
        assertThat(completions).isEqualTo(1);
        assertThat(meters().failures().count()).isBetween(120L, 130L);
    }

    @ParameterizedTest
    @CsvSource({
        "7200000, 9223372036854775807, 3600000",
        "-7200000, 3600000, 9223372036854775807",
        "7200000, 1000, 1000"
    })
    void adoptsTimestampThatLeaderAccepts(long aheadMs, long beforeMaxMs, long afterMaxMs) {
        topics.leader =
                (batch, callback) -> {
                    long leaderMs = clock.wallMs() - aheadMs;
                    long ageMs = leaderMs - batch.getFirst().timestampMs();
                    if (ageMs <= beforeMaxMs && -ageMs <= afterMaxMs) {
                        topics.store(batch, callback);
                    } else {
                        // Kafka's bounds overflow in the same way.
                        callback.onResult(
                                ErrorCode.INVALID_TIMESTAMP,
                                "The timestamp should be within [%d, %d]"
                                        .formatted(leaderMs - beforeMaxMs, leaderMs + afterMaxMs));
                    }
                };

        write(rejected(0, 1));
        tasks.runForMs(1_000);

        assertThat(topics.offsets()).containsExactly(0L, 1L);
        assertThat(log.lines()).singleElement().asString().contains("check the clocks");
    }

    @Test
    void retriesWhenLeaderDoesNotRespondAndIgnoresLateResponse() {
        var unanswered = new ArrayList<DeadLetterTopics.Callback>();
        topics.leader = (_, callback) -> unanswered.add(callback);
        write(rejected(0, 0));
        topics.leader = topics::store;

        tasks.runForMs(3 * FakeDeadLetterTopics.TIMEOUT_MS);
        unanswered.getFirst().onResult(ErrorCode.NONE, null);
        tasks.runDue();

        assertThat(topics.offsets()).containsExactly(0L);
        assertThat(completions).isEqualTo(1);
    }

    @Test
    void limitsRequestsToEachLeaderSeparately() {
        var unanswered = new ArrayList<DeadLetterTopics.Callback>();
        topics.leader = (_, callback) -> unanswered.add(callback);
        for (int i = 0; i < 20; i++) {
            write(rejected(i, i));
        }
        assertThat(unanswered).hasSize(RequestSlots.SLOTS_PER_NODE);

        topics.leader = topics::store;
        topics.route = destination(2, 10_000, true);
        write(rejected(20, 20));
        assertThat(topics.offsets()).containsExactly(20L);

        unanswered.forEach(each -> each.onResult(ErrorCode.NONE, null));
        tasks.runDue();
        assertThat(completions).isEqualTo(21);
    }

    @Test
    void stopsWhenLeadershipIsLost() {
        topics.failWith(ErrorCode.NOT_ENOUGH_REPLICAS);
        write(rejected(0, 0));

        isActive = false;
        topics.leader = topics::store;
        tasks.runForMs(60_000);

        assertThat(topics.stored).isEmpty();
        assertThat(completions).isZero();
    }

    @Test
    void endsRetriesWhenGroupNoLongerHasTopic() {
        topics.failWith(ErrorCode.NOT_ENOUGH_REPLICAS);
        write(rejected(0, 0));

        topics.route = new DeadLetterRoute.None();
        tasks.runForMs(1_000);

        assertThat(completions).isEqualTo(1);
    }

    @Test
    void logsOffsetsWhenSettingsRuleOutWriting() {
        topics.route = new DeadLetterRoute.Unusable("Topic dlq.orders does not exist");

        write(rejected(3, 5), rejected(9, 9));

        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("orders-0 for share group g", "does not exist", "Offsets: [3-5, 9]");
        assertThat(completions).isEqualTo(1);
        assertThat(meters().failures().count()).isEqualTo(1);
    }

    @Test
    void givesUpWhenBrokerIsNotAuthorized() {
        topics.failWith(ErrorCode.TOPIC_AUTHORIZATION_FAILED);

        write(rejected(0, 1));

        assertThat(log.lines()).singleElement().asString().contains("allow the brokers", "[0-1]");
        assertThat(completions).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUEST_TIMED_OUT", "INVALID_REPLICATION_FACTOR"})
    void createsMissingTopicOnceControllerAndBrokersAreAvailable(ErrorCode error) {
        topics.route = new DeadLetterRoute.Missing("dlq.orders");
        topics.controller = (_, callback) -> callback.onResult(error, null);
        write(rejected(0, 0));
        tasks.runForMs(60_000);

        topics.controller =
                (_, callback) -> {
                    topics.route = destination(1, 10_000, false);
                    callback.onResult(ErrorCode.NONE, null);
                };
        tasks.runForMs(20_000);

        assertThat(topics.offsets()).containsExactly(0L);
    }

    @Test
    void givesUpWhenPolicyForbidsTopic() {
        topics.route = new DeadLetterRoute.Missing("dlq.orders");
        topics.controller = (_, callback) -> callback.onResult(ErrorCode.POLICY_VIOLATION, "no");

        write(rejected(0, 0));

        assertThat(log.lines()).singleElement().asString().contains("POLICY_VIOLATION");
        assertThat(completions).isEqualTo(1);
    }
}
