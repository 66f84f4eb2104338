package dev.odradek.broker.fetch;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.ScriptedAdmission;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogSlice;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.ReplicaIds;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.logging.Level;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@SuppressWarnings("NullAway.Init") // initialized in open()
class FetchInProgressTest {
    private static final short VERSION = 12;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(7));
    private final TaskQueue loop = tasks.queue("loop", 100);
    private final List<FetchResponse> responses = new ArrayList<>();
    private final List<FileChannel> files = new ArrayList<>();
    private final ScriptedAdmission quota = new ScriptedAdmission();
    private @Nullable Runnable cancel;
    private TestLogs logs;
    private Partition partition;
    private boolean deleted;
    private Function<WorkerPool, FetchService> service;
    private FetchService fetches;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        partition = logs.led(0);
        PartitionLookup directory =
                (topicId, topic, index, byTopicId) ->
                        topic.equals(TOPIC) && index == 0 && !deleted
                                ? new PartitionLookup.Found(partition)
                                : new PartitionLookup.NotHosted(
                                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        service =
                pool ->
                        new FetchService(
                                directory,
                                ReplicaSelector.LEADER,
                                new ReplicationThrottle(clock, () -> Long.MAX_VALUE),
                                new FetchSessions(10, 100, new Random(1)),
                                new ColdReads(pool, 4, clock),
                                clock,
                                new FetchService.Limits(1_000_000, 300_000, true));
        fetches = service.apply(tasks.pool("cold-read", 1));
    }

    /// Checks that every slice was released exactly once: no file stays open after the cache is
    /// closed.
    @AfterEach
    void noFileStaysOpen() {
        for (FetchResponse response : responses) {
            if (data(response).records() instanceof LogSlice slice && !slice.isEmpty()) {
                FileChannel channel = slice.lease().file().channel();
                if (channel != null) {
                    files.add(channel);
                }
                slice.release();
            }
        }
        logs.close();
        assertThat(files).noneMatch(FileChannel::isOpen);
    }

    private void append(String value) {
        assertThat(partition.append(batch(value), AppendOrigin.CLIENT, true))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    private void fetch(int bytesMin, int waitMs) {
        fetch(0, 0, bytesMin, waitMs, -1);
    }

    private void fetch(int index, long offset, int bytesMin, int waitMs, int epoch) {
        var request =
                new FetchRequest()
                        .minBytes(bytesMin)
                        .maxBytes(1_000_000)
                        .maxWaitMs(waitMs)
                        .sessionEpoch(-1);
        var topic = new FetchRequest.FetchTopic().topic(TOPIC);
        topic.partitions()
                .add(
                        new FetchRequest.FetchPartition()
                                .partition(index)
                                .fetchOffset(offset)
                                .currentLeaderEpoch(epoch)
                                .partitionMaxBytes(1_000_000));
        request.topics().add(topic);
        fetch(request);
    }

    private void fetch(FetchRequest request) {
        loop.execute(() ->
                cancel =
                        fetches.fetch(
                                request,
                                VERSION,
                                FetchAuthorization.ALLOW_ALL,
                                quota,
                                null,
                                loop,
                                responses::add));
        tasks.runDue();
    }

    /// Returns a request that reads the partitions from offset 0 and waits up to 500 ms for one
    /// byte.
    private static FetchRequest requestFor(int... indexes) {
        FetchRequest request = requestAt(0).maxWaitMs(500);
        List<FetchRequest.FetchPartition> partitions = request.topics().getFirst().partitions();
        partitions.clear();
        for (int index : indexes) {
            partitions.add(
                    new FetchRequest.FetchPartition().partition(index).partitionMaxBytes(1_000));
        }
        return request;
    }

    private List<ErrorCode> errors() {
        assertThat(responses).hasSize(1);
        return responses.getFirst().responses().getFirst().partitions().stream()
                .map(each -> ErrorCode.of(each.errorCode()))
                .toList();
    }

    private static PartitionData data(FetchResponse response) {
        return response.responses().isEmpty()
                ? new PartitionData()
                : response.responses().getFirst().partitions().getFirst();
    }

    private static int bytes(FetchResponse response) {
        var records = data(response).records();
        return records == null ? 0 : records.sizeBytes();
    }

    @Test
    void respondsImmediatelyWhenMinBytesAreAvailable() {
        append("a");

        fetch(1, 1_000);

        assertThat(responses).hasSize(1);
        assertThat(bytes(responses.getFirst())).isPositive();
        assertThat(data(responses.getFirst()).highWatermark()).isEqualTo(1);
        assertThat(data(responses.getFirst()).abortedTransactions()).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"EXHAUSTED", "EXHAUSTED_DURING_READ"})
    void sessionReturnsRecordsOnceQuotaAllowsThem(ScriptedAdmission.State exhausted) {
        fetch(requestFor(0).maxWaitMs(0).sessionEpoch(0));
        FetchRequest incremental = requestFor().sessionId(responses.getLast().sessionId());
        fetch(incremental.sessionEpoch(1));

        quota.state = exhausted;
        append("a");
        tasks.runDue();
        assertThat(bytes(responses.getLast())).isZero();
        assertThat(data(responses.getLast()).highWatermark()).isOne();

        quota.state = ScriptedAdmission.State.AVAILABLE;
        fetch(incremental.sessionEpoch(2));
        assertThat(bytes(responses.getLast())).isPositive().isEqualTo(quota.chargedBytes);
    }

    @Test
    void replicaRemovedAfterItsLookupCausesNoStorageError() {
        append("a");
        partition.close(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        logs.logs.delete(partition.topicPartition());

        fetch(1, 1_000);

        assertThat(errors()).containsExactly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void replicaTakenOfflineAfterItsLookupLogsNoFurtherError() {
        append("a");
        partition.close(ErrorCode.KAFKA_STORAGE_ERROR);
        partition.log().maintenance().abandon();

        try (var logged = new CapturedLog(PartitionReader.class.getName(), Level.SEVERE)) {
            fetch(1, 1_000);

            assertThat(errors()).containsExactly(ErrorCode.KAFKA_STORAGE_ERROR);
            assertThat(logged.lines()).isEmpty();
        }
    }

    @Test
    void waitsUntilMaxWaitBelowMinBytes() {
        append("a");
        fetch(100_000, 500);

        tasks.runForMs(499);
        assertThat(responses).isEmpty();
        tasks.runForMs(1);

        assertThat(responses).hasSize(1);
        assertThat(bytes(responses.getFirst())).isPositive();
    }

    @Test
    void recordsTrafficAndDelayedFetchMetrics() {
        BrokerMeters meters = partition.meters().broker();
        FetchMeters waiting = fetches.meters();
        fetch(1, 500);
        assertThat(waiting.waiting().requests()).isEqualTo(1);
        assertThat(waiting.waiting().partitions()).isEqualTo(1);
        assertThat(meters.traffic(Traffic.FETCH_REQUESTS).count()).isZero();

        append("a");
        tasks.runDue();

        assertThat(waiting.waiting().requests()).isZero();
        assertThat(waiting.waiting().partitions()).isZero();
        assertThat(waiting.consumerExpirations().count()).isZero();
        assertThat(meters.traffic(Traffic.FETCH_REQUESTS).count()).isEqualTo(1);
        assertThat(meters.traffic(Traffic.BYTES_OUT).count())
                .isEqualTo(bytes(responses.getFirst()));
        assertThat(meters.traffic(Traffic.REPLICATION_BYTES_OUT).count()).isZero();

        fetch(0, 1, 1, 500, -1);
        tasks.runForMs(500);
        assertThat(waiting.consumerExpirations().count()).isEqualTo(1);
        assertThat(waiting.followerExpirations().count()).isZero();
        assertThat(meters.traffic(Traffic.FETCH_REQUESTS).count()).isEqualTo(2);
    }

    @Test
    void appendCompletesDelayedFetch() {
        fetch(1, 500);
        assertThat(responses).isEmpty();

        append("a");
        tasks.runDue();

        assertThat(responses).hasSize(1);
        assertThat(bytes(responses.getFirst())).isPositive();
        tasks.runForMs(1_000);
        assertThat(responses).as("answers").hasSize(1);
    }

    @Test
    void completesOnlyWhenMinBytesHaveAccumulated() {
        int size = batch("a").readableBytes();
        fetch(3 * size, 500);
        append("a");
        append("a");
        tasks.runDue();
        assertThat(responses).isEmpty();

        append("a");
        tasks.runDue();

        assertThat(bytes(responses.getFirst())).isEqualTo(3 * size);
    }

    @Test
    void leaderChangeCompletesDelayedFetch() {
        fetch(0, 0, 1, 500, 0);

        partition.apply(registration(2, 1, List.of(BROKER, 2), List.of(2)));
        tasks.runDue();

        assertThat(data(responses.getFirst()).errorCode())
                .isEqualTo(ErrorCode.FENCED_LEADER_EPOCH.code());
        assertThat(data(responses.getFirst()).highWatermark()).isEqualTo(-1);
    }

    @Test
    void keepsWaitingThroughIrrelevantStateChanges() {
        fetch(1, 500);
        for (int i = 0; i < 10; i++) {
            partition.apply(registration(BROKER, 0, List.of(BROKER), List.of(BROKER)));
        }
        tasks.runDue();
        assertThat(responses).isEmpty();

        append("a");
        tasks.runDue();

        assertThat(responses).hasSize(1);
    }

    @Test
    void returnsErrorsImmediately() {
        append("a");

        fetch(0, 2, 1, 500, -1);
        fetch(0, -1, 1, 500, -1);
        fetch(0, 0, 1, 500, 999);
        fetch(5, 0, 1, 500, -1);

        assertThat(responses)
                .extracting(response -> ErrorCode.of(data(response).errorCode()))
                .containsExactly(
                        ErrorCode.OFFSET_OUT_OF_RANGE,
                        ErrorCode.OFFSET_OUT_OF_RANGE,
                        ErrorCode.UNKNOWN_LEADER_EPOCH,
                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(responses)
                .extracting(response -> data(response).lastStableOffset())
                .containsOnly(-1L);
    }

    /// Otherwise a client with stale metadata would retry in a tight loop.
    @Test
    void keepsWaitingDespiteUnknownPartition() {
        fetch(requestFor(0, 5));
        tasks.runForMs(499);
        assertThat(responses).isEmpty();

        tasks.runForMs(1);

        assertThat(errors()).containsExactly(ErrorCode.NONE, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void appendCompletesFetchDespiteUnknownPartition() {
        fetch(requestFor(0, 5));

        append("a");
        tasks.runDue();

        assertThat(errors()).containsExactly(ErrorCode.NONE, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void reportsUnknownPartitionToFollowerImmediately() {
        partition.apply(registration(BROKER, 1, List.of(BROKER, 2), List.of(BROKER)));
        fetch(requestFor(0).replicaId(2));
        assertThat(responses).isEmpty();

        fetch(requestFor(0, 5).replicaId(2));

        assertThat(errors()).containsExactly(ErrorCode.NONE, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    /// That ID needs only the permissions of a consumer.
    @Test
    void debuggingConsumerReadsOnlyCommittedRecords() {
        partition.apply(registration(BROKER, 1, List.of(BROKER, 2), List.of(BROKER, 2)));
        append("a");

        fetch(requestFor(0).maxWaitMs(0).replicaId(ReplicaIds.DEBUGGING_CONSUMER));

        assertThat(errors()).containsExactly(ErrorCode.NONE);
        assertThat(bytes(responses.getFirst())).isZero();
    }

    @Test
    void partitionDeletionCompletesDelayedFetch() {
        fetch(requestFor(0, 5));

        deleted = true;
        partition.close(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        tasks.runDue();

        assertThat(errors()).containsOnly(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void cancelsDelayedFetchWhenConnectionCloses() {
        fetch(1, 500);
        Runnable end = cancel;
        assertThat(end).isNotNull();

        loop.execute(end == null ? () -> {} : end);
        tasks.runDue();
        append("a");
        tasks.runForMs(1_000);

        assertThat(responses).hasSize(1);
        assertThat(responses.getFirst().responses()).isEmpty();
    }

    @Test
    void closedEventLoopDoesNotFailAppend() {
        fetch(1, 500);
        loop.close();

        append("a");

        assertThat(responses).isEmpty();
    }

    /// Appends from another thread at varying points while the fetch is being parked. The max wait
    /// is long, so a lost wake-up fails the test.
    @Test
    void neverLosesWakeUpOnConcurrentAppend() throws Exception {
        var threads =
                new ThreadTasks(
                        logs.clock(),
                        (name, failure) -> {
                            throw new AssertionError(name, failure);
                        });
        // The first read in a process may always have to block, so a worker pool is required.
        try (TaskQueue thread = threads.queue("thread", 100);
                WorkerPool pool = threads.pool("cold-read", 1)) {
            FetchService real = service.apply(pool);
            for (int round = 0; round < 500; round++) {
                long offset = partition.log().logEndOffset();
                var responseFuture = new CompletableFuture<FetchResponse>();
                thread.execute(() -> {
                    var _ =
                            real.fetch(
                                    requestAt(offset),
                                    VERSION,
                                    FetchAuthorization.ALLOW_ALL,
                                    FetchAdmission.UNLIMITED,
                                    null,
                                    thread,
                                    responseFuture::complete);
                });
                for (int i = 0; i < round % 100 * 50; i++) {
                    Thread.onSpinWait();
                }
                append("a");
                responses.add(responseFuture.get(10, TimeUnit.SECONDS));
            }
        }
        assertThat(responses).allMatch(response -> bytes(response) > 0);
    }

    private static FetchRequest requestAt(long offset) {
        var request =
                new FetchRequest()
                        .minBytes(1)
                        .maxBytes(1_000_000)
                        .maxWaitMs(300_000)
                        .sessionEpoch(-1);
        var topic = new FetchRequest.FetchTopic().topic(TOPIC);
        topic.partitions()
                .add(
                        new FetchRequest.FetchPartition()
                                .fetchOffset(offset)
                                .partitionMaxBytes(1_000_000));
        request.topics().add(topic);
        return request;
    }
}
