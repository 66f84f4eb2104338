package dev.odradek.broker.share;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.registration;
import static dev.odradek.broker.share.ShareMember.acquired;
import static dev.odradek.broker.share.ShareMember.fetchRequest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.fixture.MetricReader;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.share.deadletter.DeadLetterRange.Cause;
import dev.odradek.broker.share.deadletter.DeadLetterWriter;
import dev.odradek.broker.share.deadletter.FakeDeadLetterTopics;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how the records of a share-partition pass through ARCHIVING.
@SuppressWarnings("NullAway.Init") // initialized in open()
class ArchiverTest {
    private static final int LOCK_MS = 30_000;
    private static final int COORDINATOR_MS = 10;

    /// Longer than any delay between two attempts to produce.
    private static final int RETRY_MS = 11_000;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(7));
    private final FakeDeadLetterTopics topics = new FakeDeadLetterTopics();
    private final DeadLetterWriter writer = topics.writer(tasks, clock);
    private final List<RecordState> stored = new ArrayList<>();
    private ErrorCode coordinatorError = ErrorCode.NONE;
    private boolean usesDeadLetterTopic = true;
    private TestLogs logs;
    private Partition partition;
    private ShareFetchService service;
    private ShareMember member;

    /// Lets a member acquire the first two of three records, which is the in-flight limit.
    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path, new RealDisk(), tasks);
        partition = logs.led(0);
        var timers = tasks.queue("timers", 100);
        var states =
                new FakeShareStates(
                        task -> timers.schedule(COORDINATOR_MS, task), () -> coordinatorError);
        states.onStored(write ->
                write.stateBatches()
                        .forEach(batch -> stored.add(RecordState.of(batch.deliveryState()))));
        service =
                new ShareFetchService(
                        (_, _, _, _) -> new PartitionLookup.Found(partition),
                        new ShareContext(
                                clock,
                                timers,
                                states,
                                writer,
                                _ ->
                                        new ShareFetchConfig(
                                                LOCK_MS,
                                                2,
                                                2,
                                                "earliest",
                                                false,
                                                true,
                                                usesDeadLetterTopic)),
                        new ColdReads(tasks.pool("cold-read", 1), 4, clock),
                        new FetchService.Limits(1_000_000, 300_000, true),
                        3);
        member = new ShareMember("m", service, tasks.queue("loop", 100));
        partition.append(TestLogs.batch("a", "b"), AppendOrigin.CLIENT, true);
        partition.append(TestLogs.batch("c"), AppendOrigin.CLIENT, true);
        assertThat(fetch()).containsExactly("0-1/1");
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private List<String> fetch() {
        var response = member.fetch(fetchRequest(2, 100));
        tasks.runForMs(200);
        return acquired(response.response());
    }

    private void acknowledge(int type) {
        var response = member.acknowledge(0, 1, type);
        tasks.runForMs(100);
        assertThat(response.isDone()).isTrue();
    }

    private void acquireForLastTime() {
        acknowledge(Acknowledgement.RELEASE);
        assertThat(fetch()).containsExactly("0-1/2");
        stored.clear();
    }

    private void restoreTopic() {
        topics.leader = topics::store;
        tasks.runForMs(RETRY_MS);
    }

    private void assertWrittenFor(Cause cause) {
        assertThat(topics.offsets()).containsExactly(0L, 1L);
        assertThat(topics.stored)
                .extracting(each -> each.header("message"))
                .containsOnly(cause.message());
        assertThat(stored).containsExactly(RecordState.ARCHIVING, RecordState.ARCHIVED);
    }

    @Test
    void pausesAtInFlightLimitUntilTopicRecovers() {
        topics.failWith(ErrorCode.NOT_ENOUGH_REPLICAS);
        acknowledge(Acknowledgement.REJECT);
        assertThat(fetch()).isEmpty();
        assertThat(stored).containsExactly(RecordState.ARCHIVING);

        restoreTopic();

        assertWrittenFor(Cause.REJECTED);
        assertThat(fetch()).containsExactly("2-2/1");
    }

    @Test
    void rejectionOfLastDeliveryIsReportedAsRejection() {
        acquireForLastTime();

        acknowledge(Acknowledgement.REJECT);

        assertWrittenFor(Cause.REJECTED);
    }

    @Test
    void gapGetsNoDeadLetterRecord() {
        acknowledge(Acknowledgement.GAP);

        assertThat(stored).containsExactly(RecordState.ARCHIVED);
        assertThat(topics.stored).isEmpty();
    }

    @Test
    void finishesAfterLastMemberDisconnectsAndKeepsMetrics() {
        acquireForLastTime();
        topics.failWith(ErrorCode.NOT_ENOUGH_REPLICAS);
        member.disconnect();
        tasks.runForMs(COORDINATOR_MS + 50);

        restoreTopic();

        assertWrittenFor(Cause.DELIVERY_LIMIT);
        assertThat(service.partitions()).isZero();
        var metrics = new Metrics();
        ShareMetrics.addDeadLetters(metrics, writer.meters());
        var reader = new MetricReader(metrics);
        String prefix = "kafka.server:type=ShareGroupMetrics,group=g,name=DeadLetterQueue";
        assertThat(reader.count(prefix + "RecordCount")).isEqualTo(2L);
        assertThat(reader.count(prefix + "TotalProduceRequestsPerSec")).isEqualTo(2L);
        assertThat(reader.count(prefix + "FailedProduceRequestsPerSec")).isEqualTo(1L);
    }

    @Test
    void newLeaderContinuesEvenAfterDowngrade() {
        topics.failWith(ErrorCode.NOT_ENOUGH_REPLICAS);
        acknowledge(Acknowledgement.REJECT);
        usesDeadLetterTopic = false;
        partition.apply(registration(2, 1, List.of(BROKER, 2), List.of(2)));
        partition.apply(registration(BROKER, 2, List.of(BROKER), List.of(BROKER)));
        restoreTopic();
        assertThat(topics.stored).isEmpty();

        fetch();

        assertThat(topics.offsets()).containsExactly(0L, 1L);
        assertThat(stored).startsWith(RecordState.ARCHIVING).endsWith(RecordState.ARCHIVED);
    }

    @Test
    void rolledBackRejectionGetsNoDeadLetterRecord() {
        coordinatorError = ErrorCode.NOT_COORDINATOR;
        acknowledge(Acknowledgement.REJECT);
        coordinatorError = ErrorCode.NONE;

        acknowledge(Acknowledgement.ACCEPT);

        assertThat(stored).containsExactly(RecordState.ACKNOWLEDGED);
        assertThat(topics.stored).isEmpty();
    }

    @Test
    void expiredLastDeliveryWaitsForShareCoordinator() {
        acquireForLastTime();
        coordinatorError = ErrorCode.NOT_COORDINATOR;
        tasks.runForMs(2 * LOCK_MS);
        assertThat(topics.stored).isEmpty();

        coordinatorError = ErrorCode.NONE;
        tasks.runForMs(2 * Archiver.STATE_RETRY_MS);

        assertWrittenFor(Cause.DELIVERY_LIMIT);
    }

    @Test
    void doesNotRepeatArchivingAfterDowngrade() {
        acquireForLastTime();
        coordinatorError = ErrorCode.NOT_COORDINATOR;
        tasks.runForMs(LOCK_MS);
        usesDeadLetterTopic = false;
        tasks.runForMs(COORDINATOR_MS);

        coordinatorError = ErrorCode.NONE;
        tasks.runForMs(2 * Archiver.STATE_RETRY_MS);

        assertThat(stored).containsExactly(RecordState.ARCHIVED);
        assertThat(fetch()).containsExactly("2-2/1");
    }

    /// Kafka archives such records without a dead-letter record.
    @Test
    void lastLockThatExpiresDuringFailedWriteLeadsToTopic() {
        acknowledge(Acknowledgement.RELEASE);
        stored.clear();
        member.fetch(fetchRequest(2, 100));
        tasks.runForMs(LOCK_MS - COORDINATOR_MS / 2);
        coordinatorError = ErrorCode.NOT_COORDINATOR;
        member.acknowledge(0, 1, Acknowledgement.REJECT);
        tasks.runForMs(COORDINATOR_MS + 1);

        coordinatorError = ErrorCode.NONE;
        tasks.runForMs(100);

        assertWrittenFor(Cause.DELIVERY_LIMIT);
    }

    @Test
    void repeatsFailedWriteOfArchivedWithoutProducingAgain() {
        topics.leader =
                (batch, callback) -> {
                    coordinatorError = ErrorCode.NOT_COORDINATOR;
                    topics.store(batch, callback);
                };
        acknowledge(Acknowledgement.REJECT);

        coordinatorError = ErrorCode.NONE;
        tasks.runForMs(2 * Archiver.STATE_RETRY_MS);

        assertWrittenFor(Cause.REJECTED);
    }

    @Test
    void continuesWhenArchivingRecordsAreDeleted() {
        topics.failWith(ErrorCode.NOT_ENOUGH_REPLICAS);
        acknowledge(Acknowledgement.REJECT);
        partition.deleteRecordsBefore(2, _ -> {});

        restoreTopic();

        assertThat(topics.offsets()).containsExactly(0L, 1L);
        assertThat(fetch()).containsExactly("2-2/1");
    }
}
