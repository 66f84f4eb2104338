package dev.odradek.broker.request.transaction;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.CoordinatorRuntime;
import dev.odradek.broker.coordinator.MarkerAppender;
import dev.odradek.broker.coordinator.TestFeatures;
import dev.odradek.broker.coordinator.TestGroups;
import dev.odradek.broker.coordinator.TransactionGate;
import dev.odradek.broker.coordinator.cluster.CoordinatorElections;
import dev.odradek.broker.coordinator.cluster.ImageTopics;
import dev.odradek.broker.dispatch.CapturingResponder;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.StandaloneBroker;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.replica.local.HostedPartitions;
import dev.odradek.broker.request.ScriptedCoordinator;
import dev.odradek.broker.request.group.OffsetFetchHandler;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogSlice;
import dev.odradek.log.MessageConfig;
import dev.odradek.log.ReadBound;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestTopics;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import dev.odradek.wire.message.TxnOffsetCommitResponse;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarker;
import dev.odradek.wire.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import dev.odradek.wire.message.WriteTxnMarkersResponse;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.TimestampType;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests writing transaction markers to real logs: two partitions of a topic, of which this broker
/// leads the first, and the only partition of the offsets topic.
@SuppressWarnings("NullAway.Init") // initialized in open()
class TransactionMarkersTest {
    private static final Uuid GROUPS_ID = new Uuid(50, 51);
    private static final TopicPartition GROUPS =
            new TopicPartition(InternalTopics.GROUP_OFFSETS, 0);
    private static final int TIMEOUT_MS = 1_000;
    private static final long PRODUCER = 7;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(3));
    private final TestConnection connection = new TestConnection(tasks, ListenerRole.BROKER);
    private final TestCluster cluster =
            new TestCluster()
                    .broker(BROKER, "PLAINTEXT")
                    .topic(TOPIC, TOPIC_ID)
                    .partition(TOPIC_ID, 0, BROKER, List.of(BROKER))
                    .partition(TOPIC_ID, 1, 2, List.of(BROKER, 2))
                    .topic(InternalTopics.GROUP_OFFSETS, GROUPS_ID)
                    .partition(GROUPS_ID, 0, BROKER, List.of(BROKER));
    private final ScriptedCoordinator coordinator = new ScriptedCoordinator();
    private final CoordinatorRuntime<?> groups =
            TestGroups.open(
                    ScriptedCoordinator.config(Map.of("offsets.topic.num.partitions", "1")),
                    clock,
                    tasks,
                    3,
                    cluster.view().image());
    private TestLogs logs;
    private Partition led;
    private Partition offsets;
    private Partitions partitions;
    private WriteTxnMarkersHandler markers;
    private TxnOffsetCommitHandler commits;
    private OffsetFetchHandler fetches;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        logs.producers.change(86_400_000, true);
        partitions = new Partitions();
        led = logs.led(0);
        partitions.add(led);
        Partition followed = logs.partition(1);
        followed.apply(registration(2, 3, List.of(BROKER, 2), List.of(2)));
        partitions.add(followed);
        offsets =
                new Partition(
                        StandaloneBroker.context(BROKER, logs.clock()),
                        logs.logs.create(GROUPS, GROUPS_ID, LogConfig.defaults()));
        partitions.add(offsets);
        lead(0);
        var lookup = new HostedPartitions(BROKER, cluster.view(), partitions);
        var topics = new ImageTopics(cluster.view());
        var verifier = coordinator.verifier(cluster, tasks, clock, Map.of());
        markers =
                new WriteTxnMarkersHandler(
                        new MarkerAppender(lookup, groups, TransactionGate.OPEN, logs.clock()),
                        TIMEOUT_MS);
        commits = new TxnOffsetCommitHandler(groups, topics, lookup, verifier);
        fetches = new OffsetFetchHandler(groups, topics);
    }

    /// Becomes the leader of the offsets partition, which loads the groups from its log.
    private void lead(int epoch) {
        offsets.apply(registration(BROKER, epoch, List.of(BROKER), List.of(BROKER)));
        new CoordinatorElections(
                        BROKER, partitions, List.of(groups), Runnable::run, TestFeatures::latest)
                .onServed(List.of(GROUPS));
        tasks.runDue();
    }

    @AfterEach
    void close() {
        groups.close();
        logs.close();
    }

    private static ByteBuf batch(long producerId, int epoch) {
        ByteBuf target = Unpooled.buffer();
        try (var builder =
                new RecordBatchBuilder(target, Codec.NONE)
                        .producer(producerId, (short) epoch, 0)
                        .transactional(true)) {
            builder.append(1_000, null, new byte[] {1});
            builder.finish();
        }
        return target;
    }

    /// Appends a transactional batch without verification.
    private void begin(long producerId, int epoch) {
        led.append(batch(producerId, epoch), AppendOrigin.REPLICATION, true);
    }

    private static WritableTxnMarker marker(
            long producerId, int epoch, boolean commit, TopicPartition... written) {
        var marker =
                new WritableTxnMarker()
                        .producerId(producerId)
                        .producerEpoch((short) epoch)
                        .transactionResult(commit)
                        .coordinatorEpoch(5);
        for (TopicPartition partition : written) {
            marker.topics()
                    .add(
                            new WritableTxnMarkerTopic()
                                    .name(partition.topic())
                                    .partitionIndexes(List.of(partition.partition())));
        }
        return marker;
    }

    private CapturingResponder<WriteTxnMarkersResponse> write(WritableTxnMarker... ends) {
        return connection.start(
                markers, 2, new WriteTxnMarkersRequest().markers(new ArrayList<>(List.of(ends))));
    }

    /// Returns the errors of all partitions in response order.
    private static List<ErrorCode> errors(CapturingResponder<WriteTxnMarkersResponse> reply) {
        return reply.get().markers().stream()
                .flatMap(marker -> marker.topics().stream())
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> ErrorCode.of(partition.errorCode()))
                .toList();
    }

    private static TopicPartition partition(int index) {
        return new TopicPartition(TOPIC, index);
    }

    @ParameterizedTest
    @CsvSource({"transaction-markers-2, 2", "broker-2-txn-marker-sender, 2", "adminclient-1, 4"})
    void lateMarkerOfACoordinatorLeavesTheNextTransactionOpen(String clientId, long stableOffset) {
        var abandoned = new TestConnection(tasks, ListenerRole.BROKER, "test-9", clientId);
        var current = new TestConnection(tasks, ListenerRole.BROKER, "test-10", clientId);
        var abort =
                new WriteTxnMarkersRequest()
                        .markers(List.of(marker(PRODUCER, 0, false, partition(0))));
        begin(PRODUCER, 0);
        assertThat(errors(current.start(markers, 2, abort))).containsExactly(ErrorCode.NONE);
        begin(PRODUCER, 0);

        abandoned.start(markers, 2, abort);

        assertThat(led.log().lastStableOffset()).isEqualTo(stableOffset);
        assertThat(errors(current.start(markers, 2, abort))).containsExactly(ErrorCode.NONE);
    }

    @ParameterizedTest
    @EnumSource
    void markerHasTheTimestampTypeOfItsTopic(TimestampType type) throws IOException {
        var messages = new MessageConfig(1_000, 1_000, type, Long.MAX_VALUE, Long.MAX_VALUE, null);
        led.log().reconfigure(led.log().config().with(messages));
        begin(PRODUCER, 0);

        write(marker(PRODUCER, 0, true, partition(0)));

        var slice = (LogSlice) led.log().read(1, 1_000, ReadBound.LOG_END, true);
        ByteBuf bytes = Unpooled.buffer();
        slice.readInto(bytes);
        slice.release();
        RecordBatchView marker = new RecordBatchView().wrap(bytes, 0);
        assertThat(marker.isCrcValid()).isTrue();
        assertThat(marker.isLogAppendTime()).isEqualTo(type == TimestampType.LOG_APPEND_TIME);
    }

    @Test
    void writesMarkersOfSeveralTransactionsInOneRequest() {
        begin(PRODUCER, 0);
        begin(8, 0);
        assertThat(led.log().lastStableOffset()).isZero();

        var reply =
                write(
                        marker(PRODUCER, 0, true, partition(0), partition(1)),
                        marker(8, 0, false, partition(0), new TopicPartition("gone", 3)));

        assertThat(errors(reply))
                .containsExactly(
                        ErrorCode.NONE,
                        ErrorCode.NOT_LEADER_OR_FOLLOWER,
                        ErrorCode.NONE,
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(reply.get().markers())
                .extracting(marker -> marker.producerId())
                .containsExactly(PRODUCER, 8L);
        assertThat(led.log().lastStableOffset()).isEqualTo(4);
        assertThat(write().get().markers()).isEmpty();
    }

    @Test
    void fencesStaleCoordinatorAndProducerEpochs() {
        begin(PRODUCER, 3);
        write(marker(PRODUCER, 3, true, partition(0)));

        assertThat(errors(write(marker(PRODUCER, 3, true, partition(0)).coordinatorEpoch(4))))
                .containsExactly(ErrorCode.TRANSACTION_COORDINATOR_FENCED);
        assertThat(errors(write(marker(PRODUCER, 2, true, partition(0)))))
                .containsExactly(ErrorCode.INVALID_PRODUCER_EPOCH);
        // With transaction version 2, a marker carries the next producer epoch.
        begin(PRODUCER, 3);
        assertThat(
                        errors(
                                write(
                                        marker(PRODUCER, 3, true, partition(0))
                                                .transactionVersion((byte) 2))))
                .containsExactly(ErrorCode.INVALID_PRODUCER_EPOCH);
        assertThat(
                        errors(
                                write(
                                        marker(PRODUCER, 4, true, partition(0))
                                                .transactionVersion((byte) 2))))
                .containsExactly(ErrorCode.NONE);
    }

    @Test
    void respondsWhenMarkerIsReplicatedOrTimesOut() {
        begin(PRODUCER, 0);
        led.apply(registration(BROKER, 1, List.of(BROKER, 2), List.of(BROKER, 2)));

        var first = write(marker(PRODUCER, 0, true, partition(0)));
        assertThat(first.end()).isEqualTo("waits");
        tasks.runForMs(TIMEOUT_MS);
        assertThat(errors(first)).containsExactly(ErrorCode.REQUEST_TIMED_OUT);

        var again = write(marker(PRODUCER, 0, true, partition(0)));
        led.apply(registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));
        tasks.runDue();
        assertThat(errors(again)).containsExactly(ErrorCode.NONE);
    }

    private CapturingResponder<TxnOffsetCommitResponse> commit(
            int version, int epoch, long offset) {
        var request =
                new TxnOffsetCommitRequest()
                        .transactionalId("payments")
                        .groupId("g")
                        .producerId(PRODUCER)
                        .producerEpoch((short) epoch);
        for (String name : List.of(TOPIC, "gone")) {
            var topic = new TxnOffsetCommitRequestTopic().name(name);
            topic.partitions()
                    .add(
                            new TxnOffsetCommitRequestPartition()
                                    .partitionIndex(0)
                                    .committedOffset(offset));
            request.topics().add(topic);
        }
        return connection.start(commits, version, request);
    }

    private void respond(ErrorCode error) {
        coordinator.respond(error);
        tasks.runDue();
    }

    private static ErrorCode error(
            CapturingResponder<TxnOffsetCommitResponse> reply, String topic) {
        return reply.get().topics().stream()
                .filter(each -> each.name().equals(topic))
                .map(each -> ErrorCode.of(each.partitions().getFirst().errorCode()))
                .findFirst()
                .orElseThrow();
    }

    /// Returns the offset that a consumer with `requireStable` receives, or the negated error code.
    private long stableOffset() {
        var topic = new OffsetFetchRequestTopics().name(TOPIC).partitionIndexes(List.of(0));
        var group =
                new OffsetFetchRequestGroup().groupId("g").topics(new ArrayList<>(List.of(topic)));
        var request = new OffsetFetchRequest().requireStable(true).groups(List.of(group));
        var partition =
                connection
                        .call(fetches, 9, request)
                        .groups()
                        .getFirst()
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst();
        return partition.errorCode() == 0 ? partition.committedOffset() : -partition.errorCode();
    }

    @Test
    void offsetsBecomeStableOnceMarkerIsWritten() {
        var committed = commit(3, 0, 17);
        assertThat(coordinator.respond(ErrorCode.NONE).topics().getFirst().name())
                .isEqualTo(InternalTopics.GROUP_OFFSETS);
        tasks.runDue();
        assertThat(error(committed, TOPIC)).isEqualTo(ErrorCode.NONE);
        assertThat(error(committed, "gone")).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(stableOffset()).isEqualTo(-ErrorCode.UNSTABLE_OFFSET_COMMIT.code());

        // The next coordinator loads the pending offset from the log.
        lead(1);
        assertThat(stableOffset()).isEqualTo(-ErrorCode.UNSTABLE_OFFSET_COMMIT.code());
        assertThat(errors(write(marker(PRODUCER, 0, true, GROUPS))))
                .containsExactly(ErrorCode.NONE);
        assertThat(stableOffset()).isEqualTo(17);
        lead(2);
        assertThat(stableOffset()).isEqualTo(17);
        assertThat(offsets.log().lastStableOffset()).isEqualTo(offsets.log().logEndOffset());
    }

    @Test
    void verifiesTransactionBeforeCommittingOffsets() {
        var old = commit(1, 0, 17);
        respond(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(error(old, TOPIC)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        var verified = commit(3, 0, 17);
        respond(ErrorCode.TRANSACTION_ABORTABLE);
        assertThat(error(verified, TOPIC)).isEqualTo(ErrorCode.INVALID_TXN_STATE);

        var added = commit(5, 0, 17);
        assertThat(coordinator.respond(ErrorCode.NONE).verifyOnly()).isFalse();
        tasks.runDue();
        assertThat(error(added, TOPIC)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void fencedProducerCannotCommitOffsets() {
        commit(3, 2, 17);
        respond(ErrorCode.NONE);
        write(marker(PRODUCER, 3, false, GROUPS));

        assertThat(error(commit(3, 2, 18), TOPIC)).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
        assertThat(stableOffset()).isEqualTo(-1);
    }

    /// Apache Kafka's coordinator never completes the transaction after an unknown error.
    @Test
    void failedRequestReturnsRetriableError() {
        var request =
                new WriteTxnMarkersRequest()
                        .markers(List.of(marker(PRODUCER, 0, true, partition(0))));

        var failure = markers.failure(request, (short) 2);

        assertThat(failure.markers().getFirst().topics().getFirst().partitions())
                .extracting(partition -> ErrorCode.of(partition.errorCode()))
                .containsExactly(ErrorCode.REQUEST_TIMED_OUT);
    }

    @Test
    void returnsNotLeaderForResignedOffsetsPartition() {
        groups.onResignation(0);
        tasks.runDue();

        assertThat(errors(write(marker(PRODUCER, 0, true, GROUPS))))
                .containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void failedMarkerOfOffsetsPartitionDoesNotCompleteTheOtherMarkers() {
        begin(8, 0);
        led.apply(registration(BROKER, 1, List.of(BROKER, 2), List.of(BROKER, 2)));
        groups.onResignation(0);

        var reply = write(marker(PRODUCER, 0, true, GROUPS), marker(8, 0, true, partition(0)));
        assertThat(reply.end()).isEqualTo("waits");

        led.apply(registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));
        tasks.runDue();
        assertThat(errors(reply)).containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NONE);
    }
}
