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
import dev.odradek.broker.partition.FollowerFetch;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.FetchableTopicResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a fetch session reads a partition again only if it may have changed, and misses no
/// change.
@SuppressWarnings("NullAway.Init") // initialized in open()
class QuietPartitionsTest {
    private static final short VERSION = 12;
    private static final int PARTITIONS = 3;
    private static final byte READ_COMMITTED = 1;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(7));
    private final TaskQueue loop = tasks.queue("loop", 100);
    private final List<FetchResponse> responses = new ArrayList<>();
    private final List<Integer> lookedUp = new ArrayList<>();
    private final List<Partition> partitions = new ArrayList<>();
    private TestLogs logs;
    private FetchSessions sessions;
    private Function<WorkerPool, FetchService> service;
    private FetchService fetches;
    private int sessionId;
    private int epoch;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        for (int index = 0; index < PARTITIONS; index++) {
            partitions.add(logs.led(index));
        }
        PartitionLookup directory =
                (_, _, index, _) -> {
                    lookedUp.add(index);
                    return new PartitionLookup.Found(partitions.get(index));
                };
        sessions = new FetchSessions(2, 100, new Random(1));
        service =
                pool ->
                        new FetchService(
                                directory,
                                ReplicaSelector.LEADER,
                                new ReplicationThrottle(clock, () -> Long.MAX_VALUE),
                                sessions,
                                new ColdReads(pool, 4, clock),
                                clock,
                                new FetchService.Limits(1_000_000, 300_000, true));
        fetches = service.apply(tasks.pool("cold-read", 1));
    }

    @AfterEach
    void close() {
        responses.forEach(QuietPartitionsTest::release);
        logs.close();
    }

    private static void release(FetchResponse response) {
        response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(each -> {
                    if (each.records() instanceof LogSlice slice && !slice.isEmpty()) {
                        slice.release();
                    }
                });
    }

    private void append(int index) {
        assertThat(partitions.get(index).append(batch("a"), AppendOrigin.CLIENT, true))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    /// Creates a session with all partitions, none of which has new data.
    private void createIdleSession() {
        fetch(0, request(positions(0, 0, 0)));
        sessionId = responses.getLast().sessionId();
        assertThat(sessionId).isPositive();
        epoch = 1;
        // One fetch finds the partitions quiet, and the next stops visiting them.
        fetch(0, request(Map.of()));
        fetch(0, request(Map.of()));
        lookedUp.clear();
        responses.clear();
    }

    private static Map<Integer, Long> positions(long... offsets) {
        Map<Integer, Long> positions = new TreeMap<>();
        for (int index = 0; index < offsets.length; index++) {
            positions.put(index, offsets[index]);
        }
        return positions;
    }

    private FetchRequest request(Map<Integer, Long> offsets) {
        var request =
                new FetchRequest()
                        .minBytes(1)
                        .maxBytes(1_000_000)
                        .sessionId(sessionId)
                        .sessionEpoch(epoch++);
        if (!offsets.isEmpty()) {
            var topic = new FetchRequest.FetchTopic().topic(TOPIC);
            offsets.forEach((index, offset) ->
                    topic.partitions()
                            .add(
                                    new FetchRequest.FetchPartition()
                                            .partition(index)
                                            .fetchOffset(offset)
                                            .currentLeaderEpoch(0)
                                            .partitionMaxBytes(1_000_000)));
            request.topics().add(topic);
        }
        return request;
    }

    private void fetch(int waitMs, FetchRequest request) {
        request.maxWaitMs(waitMs);
        loop.execute(() -> {
            var _ =
                    fetches.fetch(
                            request,
                            VERSION,
                            FetchAuthorization.ALLOW_ALL,
                            FetchAdmission.UNLIMITED,
                            null,
                            loop,
                            responses::add);
        });
        tasks.runDue();
    }

    private List<PartitionData> returnedPartitions() {
        assertThat(responses).hasSize(1);
        return responses.getFirst().responses().stream()
                .map(FetchableTopicResponse::partitions)
                .flatMap(List::stream)
                .toList();
    }

    /// Matches Kafka, which examines every partition of the session on each fetch.
    @Test
    void countsFetchForSkippedPartitions() {
        var counted = partitions.getFirst().meters().broker().traffic(Traffic.FETCH_REQUESTS);
        createIdleSession();
        assertThat(counted.count()).as("the first fetch").isEqualTo(PARTITIONS);

        tasks.runForMs(5_000);
        fetch(0, request(Map.of()));

        assertThat(lookedUp).isEmpty();
        assertThat(counted.count()).isEqualTo(4 * PARTITIONS);
    }

    @Test
    void skipsUnchangedPartitions() {
        createIdleSession();

        fetch(0, request(Map.of()));

        assertThat(returnedPartitions()).isEmpty();
        assertThat(lookedUp).isEmpty();
    }

    @Test
    void visitsOnlyPartitionsThatHaveNotifiedIt() {
        createIdleSession();
        commitWithoutNotification(0);

        append(1);
        fetch(500, request(Map.of()));

        assertThat(lookedUp).containsOnly(1);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "500, 0"})
    void fetchThatCannotWaitFindsACommitBeforeItsNotification(int waitMs, int minBytes) {
        createIdleSession();
        commitWithoutNotification(0);

        fetch(waitMs, request(Map.of()).minBytes(minBytes));

        assertThat(returnedPartitions())
                .extracting(PartitionData::highWatermark)
                .containsExactly(1L);
        assertThat(lookedUp).containsOnly(0);
    }

    /// Acts as a thread that is preempted just after it has raised the high watermark.
    private void commitWithoutNotification(int index) {
        PartitionLog log = partitions.get(index).log();
        log.appendAsLeader(batch("a"), 0, AppendOrigin.CLIENT);
        log.highWatermark(log.logEndOffset());
    }

    @Test
    void followerLearnsOfACommitThatAnotherFollowerHasCompleted() {
        Partition partition = partitions.getFirst();
        partition.apply(registration(BROKER, 0, List.of(BROKER, 2, 3), List.of(BROKER, 2, 3)));
        append(0);
        fetch(0, request(positions(1)).replicaId(2));
        sessionId = responses.getLast().sessionId();
        fetch(0, request(Map.of()).replicaId(2));
        fetch(0, request(Map.of()).replicaId(2));
        responses.clear();

        assertThat(partition.onFollowerFetch(new FollowerFetch(3, -1, 0, 1, 0, 1)))
                .isEqualTo(ErrorCode.NONE);
        fetch(0, request(Map.of()).replicaId(2));

        assertThat(returnedPartitions())
                .extracting(PartitionData::highWatermark)
                .containsExactly(1L);
    }

    @Test
    void readsOnlyAppendedPartitionOnWakeUp() {
        createIdleSession();
        fetch(500, request(Map.of()));
        assertThat(responses).isEmpty();

        append(1);
        tasks.runDue();

        assertThat(returnedPartitions())
                .extracting(PartitionData::partitionIndex)
                .containsExactly(1);
        assertThat(lookedUp).containsOnly(1);
    }

    @Test
    void nextFetchReadsAppendBetweenFetches() {
        createIdleSession();
        append(2);

        fetch(500, request(Map.of()));

        assertThat(returnedPartitions())
                .extracting(PartitionData::partitionIndex)
                .containsExactly(2);
    }

    @Test
    void fullyReadPartitionStillWakesNextFetch() {
        createIdleSession();
        for (long offset = 0; offset < 5; offset++) {
            append(0);
            fetch(500, request(Map.of(0, offset)));
            assertThat(returnedPartitions())
                    .extracting(PartitionData::highWatermark)
                    .containsExactly(offset + 1);
            responses.forEach(QuietPartitionsTest::release);
            responses.clear();
        }
        fetch(500, request(Map.of(0, 5L)));
        assertThat(responses).isEmpty();

        append(0);
        tasks.runDue();

        assertThat(returnedPartitions())
                .extracting(PartitionData::highWatermark)
                .containsExactly(6L);
    }

    @Test
    void reportsLeaderChange() {
        createIdleSession();
        fetch(500, request(Map.of()));

        partitions.get(1).apply(registration(2, 1, List.of(BROKER, 2), List.of(2)));
        tasks.runDue();

        assertThat(returnedPartitions())
                .extracting(PartitionData::errorCode)
                .containsExactly(ErrorCode.FENCED_LEADER_EPOCH.code());
    }

    @Test
    void fencesStaleLeaderEpoch() {
        append(0);
        var request = request(positions(1, 0, 0));
        request.topics().getFirst().partitions().getFirst().currentLeaderEpoch(0);
        fetch(0, request);
        sessionId = responses.getLast().sessionId();
        epoch = 1;
        fetch(0, request(Map.of()));
        responses.clear();
        partitions.get(0).apply(registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));

        fetch(0, request(Map.of()));

        assertThat(returnedPartitions())
                .extracting(PartitionData::errorCode)
                .containsExactly(ErrorCode.FENCED_LEADER_EPOCH.code());
    }

    /// A follower ignores the high watermark of a response that makes it truncate.
    @Test
    void repeatsHighWatermarkAfterDivergingEpoch() {
        append(0);
        var diverged = request(positions(5, 0, 0));
        diverged.topics().getFirst().partitions().getFirst().lastFetchedEpoch(0);
        fetch(0, diverged);
        assertThat(returnedPartitions().getFirst().divergingEpoch().endOffset()).isEqualTo(1);
        sessionId = responses.getLast().sessionId();
        epoch = 1;
        responses.clear();

        fetch(0, request(Map.of(0, 1L)));

        assertThat(returnedPartitions())
                .extracting(PartitionData::highWatermark)
                .containsExactly(1L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportsNewLogStartOffset(boolean isRequested) {
        append(1);
        fetch(0, request(positions(0, 1, 0)));
        sessionId = responses.getLast().sessionId();
        epoch = 1;
        fetch(0, request(Map.of()));
        fetch(0, request(Map.of()));
        responses.clear();

        if (isRequested) {
            assertThat(partitions.get(1).deleteRecordsBefore(1, _ -> {})).isEqualTo(ErrorCode.NONE);
        } else {
            // Like retention, or a follower that takes the offset from its leader.
            partitions.get(1).log().deleteRecordsBefore(1);
        }
        append(0);
        fetch(500, request(Map.of()));

        assertThat(returnedPartitions())
                .extracting(PartitionData::logStartOffset)
                .containsExactly(0L, 1L);
    }

    @Test
    void servesFetcherThatRewinds() {
        append(0);
        fetch(0, request(positions(1, 0, 0)));
        sessionId = responses.getLast().sessionId();
        epoch = 1;
        fetch(0, request(Map.of()));
        responses.clear();

        fetch(0, request(Map.of(0, 0L)));

        assertThat(returnedPartitions())
                .singleElement()
                .satisfies(data ->
                        assertThat(Objects.requireNonNull(data.records()).sizeBytes())
                                .isPositive());
    }

    @Test
    void rereadsAllPartitionsWhenIsolationLevelChanges() {
        createIdleSession();

        fetch(0, request(Map.of()).isolationLevel(READ_COMMITTED));

        assertThat(returnedPartitions()).isEmpty();
        assertThat(lookedUp).containsExactly(0, 1, 2);
    }

    @Test
    void closedSessionStopsWatchingPartitions() {
        createIdleSession();
        fetch(500, request(Map.of()));

        sessions.remove(sessionId);
        append(0);
        tasks.runDue();
        assertThat(responses).isEmpty();
        tasks.runForMs(500);

        // The append is not lost: the fetch reads once more when its max wait expires.
        assertThat(returnedPartitions())
                .extracting(PartitionData::partitionIndex)
                .containsExactly(0);
    }

    /// Appends from another thread at varying points between fetches and during the wait. The max
    /// wait is long, so a lost wake-up fails the test.
    @Test
    void neverLosesWakeUpOnConcurrentAppend() throws Exception {
        createIdleSession();
        var threads =
                new ThreadTasks(
                        logs.clock(),
                        (name, failure) -> {
                            throw new AssertionError(name, failure);
                        });
        try (TaskQueue thread = threads.queue("thread", 100);
                WorkerPool pool = threads.pool("cold-read", 1)) {
            FetchService real = service.apply(pool);
            long[] offsets = new long[PARTITIONS];
            for (int round = 0; round < 1_500; round++) {
                int index = round % PARTITIONS;
                // Like a client, include the partition that had records in the previous response.
                int before = (index + PARTITIONS - 1) % PARTITIONS;
                FetchRequest request = request(Map.of(before, offsets[before])).maxWaitMs(300_000);
                var responseFuture = new CompletableFuture<FetchResponse>();
                thread.execute(() -> {
                    var _ =
                            real.fetch(
                                    request,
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
                append(index);
                offsets[index]++;
                FetchResponse response = responseFuture.get(10, TimeUnit.SECONDS);
                assertThat(response.errorCode()).isZero();
                assertThat(response.responses().getFirst().partitions())
                        .extracting(PartitionData::partitionIndex)
                        .containsExactly(index);
                release(response);
            }
        }
    }

    /// The follower joins the ISR only after a read that follows its latest registration.
    @Test
    void readsIdlePartitionsOfFollowerWithoutBrokerEpochPeriodically() {
        partitions.forEach(
                each -> each.apply(registration(BROKER, 0, List.of(BROKER, 2), List.of(BROKER))));
        fetch(0, request(positions(0, 0, 0)).replicaId(2));
        sessionId = responses.getLast().sessionId();
        fetch(0, request(Map.of()).replicaId(2));
        lookedUp.clear();
        fetch(0, request(Map.of()).replicaId(2));
        assertThat(lookedUp).isEmpty();

        tasks.runForMs(5_000);
        fetch(0, request(Map.of()).replicaId(2));

        assertThat(lookedUp).containsOnly(0, 1, 2);
    }
}
