package dev.odradek.broker.fetch;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.ScriptedAdmission;
import dev.odradek.broker.fetch.PipelineTags.Grant;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.record.BatchLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A fetch waits for its minimum size only while its partitions have less than that, and its
/// response has room for more.
class FetchMinimumTest {
    private static final short VERSION = 12;
    private static final int FOLLOWER = 2;
    private static final int WAIT_MS = 500;
    private static final String VALUE = "v".repeat(1_000);
    private static final int BATCH_BYTES = batch(VALUE).readableBytes();
    private static final int UNLIMITED = 1_000_000;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(7));
    private final TaskQueue loop = tasks.queue("loop", 100);
    private final TestLogs logs = TestLogs.inMemory(tasks);
    private final List<Partition> partitions = List.of(led(0), led(1));
    private final List<FetchResponse> responses = new ArrayList<>();
    private final ScriptedAdmission passes = new ScriptedAdmission();
    private final FetchService fetches =
            new FetchService(
                    (_, _, index, _) -> new PartitionLookup.Found(partitions.get(index)),
                    ReplicaSelector.LEADER,
                    new ReplicationThrottle(clock, () -> Long.MAX_VALUE),
                    new FetchSessions(10, 100, new Random(1)),
                    new ColdReads(tasks.pool("cold-read", 1), 4, clock),
                    clock,
                    new FetchService.Limits(UNLIMITED, 300_000, true));

    enum Kind {
        CONSUMER,
        READ_COMMITTED,
        CONSUMER_IN_SESSION,
        FOLLOWER,
        PIPELINED_FOLLOWER
    }

    @AfterEach
    void close() {
        logs.close();
    }

    @ParameterizedTest
    @EnumSource
    void backlogDoesNotWaitForMinimumThatEqualsPartitionLimit(Kind kind) {
        int limitBytes = 5 * BATCH_BYTES / 2;
        FetchRequest request = request(kind, limitBytes, limitBytes).minBytes(limitBytes);
        append(0, 3);

        fetch(request);

        assertThat(respondedBytes()).isBetween(2 * BATCH_BYTES, limitBytes);
    }

    @ParameterizedTest
    @EnumSource
    void backlogDoesNotWaitForIdlePartition(Kind kind) {
        FetchRequest request = request(kind, BATCH_BYTES, UNLIMITED).minBytes(3 * BATCH_BYTES);
        append(0, 3);

        fetch(request);

        assertThat(respondedBytes()).isEqualTo(BATCH_BYTES);
    }

    @ParameterizedTest
    @EnumSource
    void doesNotWaitAtEndOfOldSegment(Kind kind) {
        FetchRequest request = request(kind, UNLIMITED, UNLIMITED).minBytes(UNLIMITED);
        append(0, 1);
        partitions.getFirst().log().roll();
        append(0, 1);

        fetch(request);

        assertThat(respondedBytes()).isEqualTo(BATCH_BYTES);
    }

    @ParameterizedTest
    @EnumSource
    void fullResponseDoesNotWait(Kind kind) {
        int limitBytes = 3 * BATCH_BYTES / 2;
        FetchRequest request =
                request(kind, UNLIMITED, UNLIMITED).maxBytes(limitBytes).minBytes(limitBytes);
        append(0, 1);
        append(1, 1);

        fetch(request);

        assertThat(respondedBytes()).isEqualTo(BATCH_BYTES);
    }

    @ParameterizedTest
    @EnumSource
    void unreachableMinimumWaitsOnlyUntilPartitionsAreFull(Kind kind) {
        fetch(request(kind, BATCH_BYTES, BATCH_BYTES).minBytes(UNLIMITED));
        append(0, 1);
        assertThat(responses).isEmpty();

        append(1, 1);

        assertThat(respondedBytes()).isEqualTo(2 * BATCH_BYTES);
    }

    @ParameterizedTest
    @EnumSource
    void partitionLimitOfZeroStillWaitsForFirstBatch(Kind kind) {
        fetch(request(kind, 0, 0).minBytes(1));
        assertThat(responses).isEmpty();

        append(0, 1);

        assertThat(respondedBytes()).isEqualTo(BATCH_BYTES);
    }

    /// The batch of the second partition exceeds its limit, so it is never part of the response.
    @ParameterizedTest
    @EnumSource
    void sparseFetchIsWokenOnceWhenMinimumExists(Kind kind) {
        FetchRequest request = request(kind, UNLIMITED, 100).minBytes(5 * BATCH_BYTES);
        append(0, 1);
        append(1, 1);
        fetch(request);
        int before = passes.checks;

        append(0, 2);
        tasks.runForMs(WAIT_MS - 1);
        assertThat(responses).isEmpty();
        append(0, 1);

        assertThat(respondedBytes()).isEqualTo(4 * BATCH_BYTES);
        assertThat(passes.checks - before).as("reads").isOne();
    }

    /// A truncation into an offset gap leaves the log end after the last batch.
    @ParameterizedTest
    @EnumSource(names = {"FOLLOWER", "PIPELINED_FOLLOWER"})
    void waitsWithoutReadingAgainIfLogEndsInGap(Kind kind) {
        FetchRequest request = request(kind, UNLIMITED, UNLIMITED).minBytes(1);
        PartitionLog log = partitions.getFirst().log();
        var _ = log.appendAsFollower(batch(VALUE).setLong(BatchLayout.BASE_OFFSET_AT, 10));
        log.truncateTo(5);
        int before = passes.checks;

        fetch(request);
        tasks.runForMs(WAIT_MS - 1);

        assertThat(responses).isEmpty();
        assertThat(passes.checks - before).as("reads").isLessThan(3);
    }

    private Partition led(int index) {
        Partition partition = logs.partition(index);
        partition.apply(registration(BROKER, 0, List.of(BROKER, FOLLOWER), List.of(BROKER)));
        return partition;
    }

    private void append(int index, int batches) {
        for (int i = 0; i < batches; i++) {
            assertThat(partitions.get(index).append(batch(VALUE), AppendOrigin.CLIENT, true))
                    .isInstanceOf(AppendOutcome.Appended.class);
            tasks.runDue();
        }
    }

    /// Returns a request for both partitions, after opening its session on the empty logs.
    private FetchRequest request(Kind kind, int... limitsBytes) {
        var topic = new FetchRequest.FetchTopic().topic(TOPIC);
        for (int i = 0; i < limitsBytes.length; i++) {
            topic.partitions()
                    .add(
                            new FetchRequest.FetchPartition()
                                    .partition(i)
                                    .partitionMaxBytes(limitsBytes[i]));
        }
        var request = new FetchRequest().topics(List.of(topic)).sessionEpoch(-1);
        switch (kind) {
            case CONSUMER -> {}
            case READ_COMMITTED -> request.isolationLevel((byte) 1);
            case CONSUMER_IN_SESSION -> openSession(request);
            case FOLLOWER -> request.replicaId(FOLLOWER);
            case PIPELINED_FOLLOWER -> {
                new Grant(4, 0, Long.MAX_VALUE).addTo(request.replicaId(FOLLOWER));
                openSession(request);
            }
        }
        return request.maxWaitMs(WAIT_MS);
    }

    private void openSession(FetchRequest request) {
        fetch(request.sessionEpoch(0));
        request.sessionId(responses.removeLast().sessionId()).sessionEpoch(1).topics(List.of());
    }

    private void fetch(FetchRequest request) {
        loop.execute(() -> {
            var _ =
                    fetches.fetch(
                            request,
                            VERSION,
                            FetchAuthorization.ALLOW_ALL,
                            passes,
                            null,
                            loop,
                            responses::add);
        });
        tasks.runDue();
    }

    private int respondedBytes() {
        assertThat(responses).hasSize(1);
        return responses.getFirst().responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .mapToInt(data -> data.records() == null ? 0 : data.records().sizeBytes())
                .sum();
    }
}
