package dev.odradek.broker.share;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static dev.odradek.broker.share.ShareMember.acquired;
import static dev.odradek.broker.share.ShareMember.data;
import static dev.odradek.broker.share.ShareMember.fetchRequest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.dispatch.ScriptedAdmission;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.fixture.MetricReader;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.partition.metrics.TrafficMetrics;
import dev.odradek.broker.share.ShareMember.Pending;
import dev.odradek.broker.share.deadletter.FakeDeadLetterTopics;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ShareAcknowledgeResponse;
import dev.odradek.wire.message.ShareFetchResponse;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import io.netty.buffer.ByteBuf;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("NullAway.Init") // initialized in open()
class ShareFetchServiceTest {
    private static final int LOCK_MS = 30_000;
    private static final int ACCEPT = Acknowledgement.ACCEPT;
    private static final int RELEASE = Acknowledgement.RELEASE;
    private static final String GROUP_METRICS = "kafka.server:type=ShareGroupMetrics,name=";
    private static final String PARTITION_METRICS = "kafka.server:type=SharePartitionMetrics,*";

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(7));
    private final Queue<Runnable> held = new ArrayDeque<>();
    private boolean holdsResponses;
    private ErrorCode coordinatorError = ErrorCode.NONE;
    private ShareFetchConfig config =
            new ShareFetchConfig(LOCK_MS, 5, 2_000, "earliest", false, true, false);
    private final FakeShareStates states =
            new FakeShareStates(
                    pending -> {
                        if (holdsResponses) {
                            held.add(pending);
                        } else {
                            pending.run();
                        }
                    },
                    () -> coordinatorError);
    private TestLogs logs;
    private Partition partition;
    private ShareFetchService service;

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path, new RealDisk(), tasks);
        partition = logs.led(0);
        PartitionLookup lookup =
                (topicId, _, index, _) ->
                        topicId.equals(TOPIC_ID) && index == 0
                                ? new PartitionLookup.Found(partition)
                                : new PartitionLookup.NotHosted(ErrorCode.UNKNOWN_TOPIC_ID);
        service =
                new ShareFetchService(
                        lookup,
                        new ShareContext(
                                clock,
                                tasks.queue("share-timer", 100),
                                states,
                                new FakeDeadLetterTopics().writer(tasks, clock),
                                _ -> config),
                        new ColdReads(tasks.pool("cold-read", 1), 4, clock),
                        new FetchService.Limits(1_000_000, 300_000, true),
                        3);
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private ShareMember member(String id) {
        return new ShareMember(id, service, tasks.queue("loop-" + id, 100));
    }

    private void append(ByteBuf batch) {
        assertThat(partition.append(batch, AppendOrigin.CLIENT, true))
                .isInstanceOf(AppendOutcome.Appended.class);
        tasks.runDue();
    }

    private ShareFetchResponse complete(Pending<ShareFetchResponse> fetch) {
        tasks.runDue();
        return fetch.response();
    }

    private static ErrorCode error(ShareAcknowledgeResponse response) {
        return ErrorCode.of(response.responses().getFirst().partitions().getFirst().errorCode());
    }

    private MetricReader metrics() {
        var metrics = new Metrics();
        ShareMetrics.add(metrics, service.meters());
        ShareMetrics.addSessions(metrics, service);
        TrafficMetrics.add(metrics, partition.meters().broker());
        return new MetricReader(metrics);
    }

    private static String partitionMetric(String name) {
        return "kafka.server:type=SharePartitionMetrics,group=g,topic=orders,partition=0,name="
                + name;
    }

    private static String topicMetric(String name) {
        return "kafka.server:type=BrokerTopicMetrics,topic=orders,name=" + name + "RequestsPerSec";
    }

    @ParameterizedTest
    @EnumSource(names = {"EXHAUSTED", "EXHAUSTED_DURING_READ"})
    void exhaustedQuotaLeavesRecordsToOtherMembers(ScriptedAdmission.State exhausted) {
        ShareMember throttled = member("m1");
        var denied = throttled.fetch(fetchRequest(10, 500));
        tasks.runDue();
        var other = member("m2").fetch(fetchRequest(10, 500));
        tasks.runDue();

        throttled.quota.state = exhausted;
        append(batch("a", "b"));

        assertThat(acquired(denied.response())).isEmpty();
        assertThat(acquired(other.response())).containsExactly("0-1/1");
    }

    @Test
    void chargesOnlyAcquiredBatchesAndAcknowledgesDespiteQuota() {
        append(batch("a"));
        append(batch("b"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(1, 500)));
        assertThat(member.quota.chargedBytes).isEqualTo(batch("a").readableBytes());

        member.quota.state = ScriptedAdmission.State.EXHAUSTED;
        complete(member.fetch(fetchRequest(1, 500), ShareMember.batch(0, 0, RELEASE)));

        assertThat(acquired(complete(member("m2").fetch(fetchRequest(1, 500)))))
                .containsExactly("0-0/2");
    }

    @Test
    void countsSuccessfulAcknowledgementsPerRecord() {
        append(batch("a", "b", "c", "d", "e", "f", "g", "h"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(10, 500)));

        member.acknowledge(0, 3, Acknowledgement.RENEW);
        member.acknowledge(0, 9, ACCEPT);
        member.acknowledge(0, 2, ACCEPT);
        complete(
                member.fetch(
                        fetchRequest(10, 0),
                        ShareMember.batch(
                                3,
                                6,
                                RELEASE,
                                Acknowledgement.GAP,
                                Acknowledgement.REJECT,
                                RELEASE)));

        MetricReader metrics = metrics();
        String records = GROUP_METRICS + "RecordAcknowledgementsPerSec,ackType=";
        assertThat(metrics.count(records + "Renew")).isEqualTo(4L);
        assertThat(metrics.count(records + "Accept")).isEqualTo(3L);
        assertThat(metrics.count(records + "Release")).isEqualTo(2L);
        assertThat(metrics.count(records + "Reject")).isEqualTo(1L);
        assertThat(metrics.count(topicMetric("TotalShareAcknowledgement"))).isEqualTo(4L);
        assertThat(metrics.count(topicMetric("FailedShareAcknowledgement"))).isEqualTo(1L);
        assertThat(metrics.count(topicMetric("TotalShareFetch"))).isEqualTo(2L);
        assertThat(metrics.count(topicMetric("FailedShareFetch"))).isNull();
    }

    @Test
    void countsFailedFetch() {
        coordinatorError = ErrorCode.FENCED_LEADER_EPOCH;

        complete(member("m1").fetch(fetchRequest(10, 0)));

        assertThat(metrics().count(topicMetric("FailedShareFetch"))).isEqualTo(1L);
    }

    @Test
    void partitionMetricsExistFromFirstRecordsUntilGroupLeaves() {
        MetricReader metrics = metrics();
        ShareMember member = member("m1");
        member.fetch(fetchRequest(10, 500));
        tasks.runDue();
        assertThat(metrics.names(PARTITION_METRICS)).isEmpty();

        append(batch("a", "b", "c"));
        assertThat(metrics.names(PARTITION_METRICS)).hasSize(6);
        assertThat(metrics.value(partitionMetric("InFlightMessageCount"))).isEqualTo(3);
        assertThat(metrics.value(partitionMetric("InFlightBatchCount"))).isEqualTo(1);
        assertThat(metrics.read(partitionMetric("InFlightBatchMessageCount"), "Max"))
                .isEqualTo(3.0);
        assertThat(metrics.count(partitionMetric("FetchLockTimeMs"))).isEqualTo(1L);

        member.acknowledge(0, 0, ACCEPT);
        tasks.runForMs(LOCK_MS);
        assertThat(metrics.count(partitionMetric("AcquisitionLockTimeoutPerSec"))).isEqualTo(2L);

        member.disconnect();
        tasks.runDue();
        assertThat(metrics.names("kafka.server:group=g,*")).isEmpty();
        assertThat(
                        metrics.count(
                                "kafka.server:type=ShareSessionCache,name=ShareSessionEvictionsPerSec"))
                .isEqualTo(1L);
    }

    @Test
    void metricsDistinguishFullPartitionFromEmptyOne() {
        config = new ShareFetchConfig(LOCK_MS, 5, 2, "earliest", false, true, false);
        MetricReader metrics = metrics();
        String open = GROUP_METRICS + "RequestTopicPartitionsFetchRatio,group=g";
        String waits = GROUP_METRICS + "TopicPartitionsAcquireTimeMs,group=g";
        ShareMember member = member("m1");
        append(batch("a"));
        complete(member.fetch(fetchRequest(10, 500)));

        member.fetch(fetchRequest(10, 500));
        tasks.runForMs(500);
        assertThat(metrics.read(open, "Min")).isEqualTo(100.0);
        assertThat(metrics.read(waits, "Max")).isEqualTo(0.0);

        append(batch("b"));
        complete(member.fetch(fetchRequest(10, 500)));
        member.fetch(fetchRequest(10, 500));
        tasks.runForMs(500);
        assertThat(metrics.read(open, "Min")).isEqualTo(0.0);
        assertThat(metrics.read(waits, "Max")).isEqualTo(500.0);
        assertThat(metrics.count(GROUP_METRICS + "PartitionLoadTimeMs")).isEqualTo(1L);
        assertThat(metrics.count("kafka.server:type=DelayedShareFetchMetrics,name=ExpiresPerSec"))
                .isEqualTo(2L);
    }

    @Test
    void membersAcquireDisjointRecords() {
        append(batch("a", "b"));
        append(batch("c"));

        ShareFetchResponse first = complete(member("m1").fetch(fetchRequest(2, 500)));
        ShareFetchResponse second = complete(member("m2").fetch(fetchRequest(2, 500)));

        assertThat(acquired(first)).containsExactly("0-1/1");
        assertThat(acquired(second)).containsExactly("2-2/1");
        assertThat(first.acquisitionLockTimeoutMs()).isEqualTo(LOCK_MS);
        // The batch that the other member acquired is not sent.
        assertThat(data(second).records().sizeBytes())
                .isLessThan(data(first).records().sizeBytes());
    }

    /// Replaces the partition with one whose first ten offsets are remote.
    private FakeRemoteReader tier() {
        var remote = new FakeRemoteReader();
        partition = logs.tiered(1, 10, remote);
        return remote;
    }

    @Test
    void downloadWakesMembersWhichAcquireDisjointRemoteRecords() {
        FakeRemoteReader remote = tier();
        var first = member("m1").fetch(fetchRequest(1, 500));
        var second = member("m2").fetch(fetchRequest(1, 500));
        tasks.runForMs(100);

        remote.arrive(batch("a"), batch("b"), batch("c"));

        assertThat(List.of(acquired(complete(first)), acquired(complete(second))))
                .containsExactlyInAnyOrder(List.of("0-0/1"), List.of("1-1/1"));
        assertThat(data(first.response()).records().sizeBytes())
                .isEqualTo(batch("a").readableBytes());
        assertThat(remote.held).isZero();
    }

    @Test
    void abortedRemoteRecordsAreNotDelivered() {
        config = new ShareFetchConfig(LOCK_MS, 5, 2_000, "earliest", true, true, false);
        FakeRemoteReader remote = tier();
        remote.aborted = List.of(new AbortedTransaction(7, 0, 12, 13));
        remote.arrive(TestLogs.transactional(7, 0, "a"), batch("b"));

        assertThat(acquired(complete(member("m1").fetch(fetchRequest(10, 500)))))
                .containsExactly("1-1/1");
    }

    @Test
    void failureOfRemoteStorageIsReportedAfterTheWait() {
        FakeRemoteReader remote = tier();
        remote.error = ErrorCode.KAFKA_STORAGE_ERROR;
        ShareMember member = member("m1");
        var fetch = member.fetch(fetchRequest(10, 500));
        tasks.runForMs(499);
        assertThat(remote.isAwaited()).isTrue();

        tasks.runForMs(1);

        assertThat(data(fetch.response()).errorCode()).isEqualTo(remote.error.code());
        assertThat(remote.isAwaited()).isFalse();
        remote.arrive(batch("a"));
        assertThat(acquired(complete(member.fetch(fetchRequest(10, 500)))))
                .containsExactly("0-0/1");
    }

    @Test
    void continuesInTheLocalLogAfterCompactedRemoteOffsets() {
        tier().localStartOffset = 10;
        append(batch("a"));

        assertThat(acquired(complete(member("m1").fetch(fetchRequest(10, 500)))))
                .containsExactly("10-10/1");
    }

    @Test
    void appendWakesOneWaitingFetch() {
        var members = List.of(member("m1"), member("m2"), member("m3"));
        var fetches = new ArrayList<Pending<ShareFetchResponse>>();
        members.forEach(each -> fetches.add(each.fetch(fetchRequest(10, 500))));
        tasks.runDue();
        assertThat(service.waiting().requests()).isEqualTo(3);

        append(batch("a"));

        assertThat(fetches.stream().filter(Pending::isDone)).hasSize(1);
        append(batch("b"));
        append(batch("c"));
        assertThat(fetches).allMatch(Pending::isDone);
        assertThat(fetches.stream().flatMap(each -> acquired(each.response()).stream()))
                .containsExactlyInAnyOrder("0-0/1", "1-1/1", "2-2/1");
        assertThat(service.waiting().requests()).isZero();
    }

    @Test
    void returnsEmptyResponseAfterMaxWait() {
        var fetch = member("m1").fetch(fetchRequest(10, 500));

        tasks.runForMs(499);
        assertThat(fetch.isDone()).isFalse();
        tasks.runForMs(1);

        assertThat(fetch.response().errorCode()).isZero();
        assertThat(acquired(fetch.response())).isEmpty();
    }

    @Test
    void reportsEmptyPartitionOnceWhenItIsReady() {
        ShareMember member = member("m1");
        holdsResponses = true;
        assertThat(complete(member.fetch(fetchRequest(10, 0))).responses()).as("loading").isEmpty();
        holdsResponses = false;
        held.remove().run();
        tasks.runDue();

        ShareFetchResponse ready = complete(member.fetch(fetchRequest(10, 0)));

        assertThat(ready.responses()).hasSize(1);
        assertThat(data(ready).errorCode()).isZero();
        assertThat(data(ready).records().sizeBytes()).isZero();
        assertThat(complete(member.fetch(fetchRequest(10, 0))).responses()).isEmpty();
        assertThat(complete(member("m2").fetch(fetchRequest(10, 0))).responses()).hasSize(1);
    }

    @Test
    void reportsEmptyPartitionAgainAfterError() {
        ShareMember member = member("m1");
        member.fetch(fetchRequest(10, 500));
        tasks.runForMs(500);
        partition.apply(registration(2, 1, List.of(BROKER, 2), List.of(2)));
        assertThat(data(complete(member.fetch(fetchRequest(10, 0)))).errorCode()).isNotZero();
        partition.apply(registration(BROKER, 2, List.of(BROKER), List.of(BROKER)));

        ShareFetchResponse recovered = complete(member.fetch(fetchRequest(10, 0)));

        assertThat(recovered.responses()).hasSize(1);
        assertThat(data(recovered).errorCode()).isZero();
    }

    @Test
    void storesStartOffsetBeforeFirstDelivery() {
        append(batch("old"));
        config = new ShareFetchConfig(LOCK_MS, 5, 2_000, "latest", false, true, false);
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(10, 0)));
        append(batch("new"));
        assertThat(acquired(complete(member.fetch(fetchRequest(10, 500)))))
                .containsExactly("1-1/1");

        partition.apply(registration(2, 1, List.of(BROKER, 2), List.of(2)));
        partition.apply(registration(BROKER, 2, List.of(BROKER), List.of(BROKER)));

        assertThat(acquired(complete(member("m2").fetch(fetchRequest(10, 500)))))
                .containsExactly("1-1/1");
    }

    private void releaseResponses() {
        holdsResponses = false;
        while (!held.isEmpty()) {
            held.remove().run();
        }
        tasks.runDue();
    }

    @Test
    void fetchWithoutMinBytesWaitsOnlyUntilStateIsLoaded() {
        holdsResponses = true;
        var first = member("m1").fetch(fetchRequest(10, 500).minBytes(0));
        var second = member("m2").fetch(fetchRequest(10, 500).minBytes(0));
        tasks.runForMs(100);
        assertThat(List.of(first, second)).noneMatch(Pending::isDone);

        releaseResponses();

        assertThat(first.response().responses()).hasSize(1);
        assertThat(second.response().responses()).hasSize(1);
    }

    @Test
    void newSessionWithoutMinBytesGetsRecordsAfterVerification() {
        complete(member("m1").fetch(fetchRequest(10, 500).minBytes(0)));
        append(batch("a", "b"));
        holdsResponses = true;
        var fetch = member("m1").fetch(fetchRequest(10, 500).minBytes(0));
        tasks.runDue();

        releaseResponses();

        assertThat(acquired(fetch.response())).containsExactly("0-1/1");
    }

    @Test
    void fetchWithoutMinBytesWaitsWhileInFlightLimitIsReached() {
        config = new ShareFetchConfig(LOCK_MS, 5, 2, "earliest", false, true, false);
        append(batch("a", "b"));
        ShareMember holder = member("m1");
        complete(holder.fetch(fetchRequest(10, 500)));
        var fetch = member("m2").fetch(fetchRequest(10, 500).minBytes(0));
        tasks.runForMs(100);
        assertThat(fetch.isDone()).isFalse();

        holder.acknowledge(0, 1, ACCEPT);

        assertThat(acquired(complete(fetch))).isEmpty();
    }

    @Test
    void fetchWithoutMinBytesWaitsForDownload() {
        FakeRemoteReader remote = tier();
        var fetch = member("m1").fetch(fetchRequest(10, 500).minBytes(0));
        tasks.runForMs(100);

        remote.arrive(batch("a"));

        assertThat(acquired(complete(fetch))).containsExactly("0-0/1");
    }

    /// Returns a member whose first fetch has completed while the state is still being read. Offset
    /// 0 was appended before that fetch, and offset 1 after it.
    private ShareMember memberThatFetchedDuringLoad(String offsetReset) {
        config = new ShareFetchConfig(LOCK_MS, 5, 2_000, offsetReset, false, true, false);
        append(batch("old"));
        holdsResponses = true;
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(10, 0)));
        append(batch("new"));
        return member;
    }

    @ParameterizedTest
    @CsvSource({"latest", "by_duration:PT0S"})
    void deliversRecordsAppendedDuringLoad(String offsetReset) {
        ShareMember member = memberThatFetchedDuringLoad(offsetReset);

        releaseResponses();

        assertThat(acquired(complete(member.fetch(fetchRequest(10, 0))))).containsExactly("1-1/1");
    }

    /// INVALID_REQUEST means that the group has no state, so a later group must not inherit its
    /// start.
    @ParameterizedTest
    @CsvSource({
        "false, NOT_COORDINATOR, 1",
        "true, NOT_COORDINATOR, 1",
        "true, UNKNOWN_SERVER_ERROR, 1",
        "false, INVALID_REQUEST, 3"
    })
    void failedLoadKeepsStartOfExistingGroup(boolean isWrite, ErrorCode error, long startOffset) {
        ShareMember member = memberThatFetchedDuringLoad("latest");
        if (isWrite) {
            held.remove().run();
            tasks.runDue();
        }
        coordinatorError = error;
        releaseResponses();
        append(batch("newer"));

        coordinatorError = ErrorCode.NONE;
        complete(member.fetch(fetchRequest(10, 0)));

        assertThat(states.written().getFirst().startOffset()).isEqualTo(startOffset);
    }

    @Test
    void newLeaderEpochDuringLoadKeepsStart() {
        ShareMember member = memberThatFetchedDuringLoad("latest");

        partition.apply(registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));
        releaseResponses();

        assertThat(acquired(complete(member.fetch(fetchRequest(10, 500)))))
                .containsExactly("1-1/1");
    }

    @Test
    void forgetsFirstFetchWhenLastMemberLeaves() {
        memberThatFetchedDuringLoad("latest").disconnect();
        tasks.runDue();
        releaseResponses();

        complete(member("m2").fetch(fetchRequest(10, 0)));

        assertThat(states.written().getFirst().startOffset()).isEqualTo(2);
    }

    @Test
    void recreatedGroupDoesNotStartAtFirstFetchOfItsPredecessor() {
        memberThatFetchedDuringLoad("latest");
        releaseResponses();
        states.initialize(0, StateMessages.NO_OFFSET);

        ShareMember member = member("m2");
        complete(member.fetch(fetchRequest(10, 0)));
        complete(member.fetch(fetchRequest(10, 0)));

        assertThat(states.written().getLast().startOffset()).isEqualTo(2);
    }

    @Test
    void deliversNothingUntilStartOffsetIsStored() {
        append(batch("a"));
        holdsResponses = true;
        var fetch = member("m1").fetch(fetchRequest(10, 500));
        tasks.runDue();
        held.remove().run();
        tasks.runDue();

        coordinatorError = ErrorCode.NOT_COORDINATOR;
        held.remove().run();
        tasks.runForMs(500);

        assertThat(acquired(fetch.response())).isEmpty();
        assertThat(data(fetch.response()).errorCode())
                .isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE.code());
    }

    /// State epoch 0 means that the group was deleted and created again.
    @ParameterizedTest
    @CsvSource({"1, 0, 0-2/1", "1, 2, 2-2/1", "0, -1, 0-2/1", "0, 0, 0-2/1", "0, 2, 2-2/1"})
    void newMemberSeesResetDespiteLingeringSession(int stateEpoch, long offset, String expected) {
        append(batch("a"));
        ShareMember departed = member("m1");
        complete(departed.fetch(fetchRequest(10, 500)));
        departed.acknowledge(0, 0, ACCEPT);
        tasks.runDue();
        append(batch("b", "c"));
        states.initialize(stateEpoch, offset);

        ShareMember member = member("m2");

        assertThat(data(complete(member.fetch(fetchRequest(10, 500)))).errorCode())
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(acquired(complete(member.fetch(fetchRequest(10, 500)))))
                .containsExactly(expected);
    }

    @Test
    void newMemberSeesResetThatFollowsTheReadInFlight() {
        complete(member("m1").fetch(fetchRequest(10, 0)));
        append(batch("a", "b", "c"));
        states.delayReadResponses(held::add);
        complete(member("m2").fetch(fetchRequest(10, 0)));
        states.initialize(1, 2);
        ShareMember member = member("m3");
        var first = member.fetch(fetchRequest(10, 500));
        tasks.runDue();

        states.delayReadResponses(Runnable::run);
        releaseResponses();

        assertThat(acquired(first.response())).isEmpty();
        assertThat(acquired(complete(member.fetch(fetchRequest(10, 500)))))
                .containsExactly("2-2/1");
    }

    /// Kafka also discards a share-partition when the group's last session disconnects.
    @Test
    void newMemberSeesResetThatFollowsTheLoadForADepartedMember() {
        append(batch("a", "b", "c"));
        states.initialize(0, 0);
        states.delayReadResponses(held::add);
        ShareMember departed = member("m1");
        departed.fetch(fetchRequest(10, 500));
        tasks.runDue();
        departed.disconnect();
        tasks.runDue();
        states.initialize(1, 2);
        var fetch = member("m2").fetch(fetchRequest(10, 500));
        tasks.runDue();

        releaseResponses();

        assertThat(acquired(fetch.response())).containsExactly("2-2/1");
    }

    @Test
    void continuingSessionSeesResetOfIdlePartition() {
        append(batch("a", "b"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(10, 500)));
        member.acknowledge(0, 1, ACCEPT);
        tasks.runDue();
        states.initialize(1, 1);
        assertThat(complete(member.fetch(fetchRequest(10, 0))).responses()).isEmpty();

        tasks.runForMs(StateVerifier.VERIFY_INTERVAL_MS);

        assertThat(data(complete(member.fetch(fetchRequest(10, 500)))).errorCode())
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(acquired(complete(member.fetch(fetchRequest(10, 500)))))
                .containsExactly("1-1/1");
    }

    @Test
    void newMemberGetsRecordsWhenStateCannotBeVerified() {
        append(batch("a"));
        append(batch("b"));
        complete(member("m1").fetch(fetchRequest(1, 500)));
        coordinatorError = ErrorCode.COORDINATOR_NOT_AVAILABLE;

        assertThat(acquired(complete(member("m2").fetch(fetchRequest(1, 500)))))
                .containsExactly("1-1/1");
    }

    @Test
    void waitsForMinBytes() {
        append(batch("a"));
        var fetch = member("m1").fetch(fetchRequest(10, 500).minBytes(100));
        tasks.runDue();
        assertThat(fetch.isDone()).isFalse();

        append(batch("b"));

        assertThat(acquired(fetch.response())).containsExactly("0-1/1");
    }

    @Test
    void commitEndsTheWaitForMinBytes() {
        config = new ShareFetchConfig(LOCK_MS, 5, 2_000, "earliest", true, true, false);
        append(TestLogs.transactional(7, 0, "v".repeat(1_000)));
        var fetch = member("m1").fetch(fetchRequest(10, 500).minBytes(1_000));
        tasks.runDue();
        assertThat(fetch.isDone()).isFalse();

        partition.append(
                ControlRecords.markerBatch(7, (short) 0, 1_000, new EndTxnMarker(true, 0)),
                AppendOrigin.COORDINATOR,
                true);
        tasks.runDue();

        assertThat(acquired(fetch.response())).containsExactly("0-1/1");
    }

    @Test
    void doesNotWaitForMinBytesWithMaxRecords() {
        append(batch("a", "b"));

        var fetch = member("m1").fetch(fetchRequest(2, 500).minBytes(100_000));

        assertThat(acquired(complete(fetch))).containsExactly("0-1/1");
    }

    @Test
    void doesNotWaitForMinBytesAtEndOfOldSegment() {
        append(batch("a"));
        partition.log().roll();
        append(batch("b"));

        var fetch = member("m1").fetch(fetchRequest(10, 500).minBytes(100_000));

        assertThat(acquired(complete(fetch))).containsExactly("0-0/1");
    }

    @Test
    void respondsToAcknowledgementAfterStateIsWritten() {
        append(batch("a", "b", "c"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(10, 500)));
        holdsResponses = true;

        var pending = member.acknowledge(0, 2, ACCEPT);
        tasks.runDue();
        assertThat(pending.isDone()).isFalse();
        held.remove().run();
        tasks.runDue();

        assertThat(error(pending.response())).isEqualTo(ErrorCode.NONE);
        var written = states.written().getLast();
        assertThat(written.startOffset()).isZero();
        assertThat(written.deliveryCompleteCount()).isEqualTo(3);
        assertThat(written.stateBatches()).hasSize(1);
        assertThat(written.stateBatches().getFirst().lastOffset()).isEqualTo(2);
    }

    @Test
    void batchesChangesMadeDuringWrite() {
        append(batch("a"));
        append(batch("b"));
        append(batch("c"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(3, 500).batchSize(1)));
        holdsResponses = true;

        var completions =
                List.of(
                        member.acknowledge(0, 0, ACCEPT),
                        member.acknowledge(1, 1, ACCEPT),
                        member.acknowledge(2, 2, RELEASE));
        tasks.runDue();
        assertThat(held).hasSize(1);
        held.remove().run();
        assertThat(held).hasSize(1);
        held.remove().run();
        tasks.runDue();

        assertThat(completions).allMatch(each -> error(each.response()) == ErrorCode.NONE);
        // The first write stores the start offset.
        assertThat(states.written()).hasSize(3);
    }

    @Test
    void rollsBackStateWhenWriteFails() {
        append(batch("a"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(10, 500)));

        assertAcknowledgementFailsUntilCoordinatorRecovers(member);
    }

    private void assertAcknowledgementFailsUntilCoordinatorRecovers(ShareMember member) {
        coordinatorError = ErrorCode.NOT_COORDINATOR;
        var failed = member.acknowledge(0, 0, ACCEPT);
        tasks.runDue();
        coordinatorError = ErrorCode.NONE;
        var repeated = member.acknowledge(0, 0, ACCEPT);
        tasks.runDue();

        assertThat(error(failed.response())).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(error(repeated.response())).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void expiredLockReleasesRecordToWaitingFetch() {
        append(batch("a"));
        complete(member("m1").fetch(fetchRequest(10, 500)));
        var waiting = member("m2").fetch(fetchRequest(10, 60_000));

        tasks.runForMs(LOCK_MS - 1);
        assertThat(waiting.isDone()).isFalse();
        tasks.runForMs(1);

        assertThat(acquired(waiting.response())).containsExactly("0-0/2");
    }

    @Test
    void renewalExtendsLock() {
        append(batch("a"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(10, 500)));
        tasks.runForMs(LOCK_MS / 2);

        var renewed = member.acknowledge(0, 0, Acknowledgement.RENEW);
        tasks.runForMs(LOCK_MS - 1);
        var accepted = member.acknowledge(0, 0, ACCEPT);
        tasks.runDue();

        assertThat(error(renewed.response())).isEqualTo(ErrorCode.NONE);
        assertThat(error(accepted.response())).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void disconnectReleasesRecordsAndCompletesFetch() {
        append(batch("a"));
        ShareMember disconnected = member("m1");
        complete(disconnected.fetch(fetchRequest(10, 500)));
        var endless = disconnected.fetch(fetchRequest(10, 60_000));
        var waiting = member("m2").fetch(fetchRequest(10, 60_000));
        tasks.runDue();

        disconnected.disconnect();
        tasks.runDue();

        assertThat(acquired(endless.response())).isEmpty();
        assertThat(acquired(waiting.response())).containsExactly("0-0/2");
        assertThat(service.sessions()).isEqualTo(1);
    }

    @Test
    void disconnectDropsRecordsThatWaitForAcknowledgements() {
        append(batch("a"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(10, 500)));
        append(batch("b"));
        holdsResponses = true;
        var fetch = member.fetch(fetchRequest(10, 500), ShareMember.batch(0, 0, ACCEPT));
        tasks.runDue();

        member.disconnect();
        holdsResponses = false;
        held.remove().run();
        tasks.runDue();

        assertThat(acquired(fetch.response())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, ShareSessions.FINAL_EPOCH})
    void sessionCannotBeUsedFromAnotherConnection(int epoch) {
        append(batch("a"));
        ShareMember owner = member("m1");
        complete(owner.fetch(fetchRequest(10, 500)));

        var fetch = member("m1").atEpoch(epoch).fetch(fetchRequest(10, 0));
        var foreign = member("m1").atEpoch(epoch).acknowledge(0, 0, Acknowledgement.REJECT);
        tasks.runDue();
        var own = owner.acknowledge(0, 0, ACCEPT);
        tasks.runDue();

        assertThat(List.of(fetch.response().errorCode(), foreign.response().errorCode()))
                .containsOnly(ErrorCode.SHARE_SESSION_NOT_FOUND.code());
        assertThat(error(own.response())).isEqualTo(ErrorCode.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reconnectedMemberKeepsSessionAndRecordsWhenOldSessionCloses(boolean byRequest) {
        append(batch("a", "b"));
        ShareMember old = member("m1");
        complete(old.fetch(fetchRequest(10, 500)));
        holdsResponses = true;
        if (byRequest) {
            old.atEpoch(ShareSessions.FINAL_EPOCH).acknowledge(0, 0, ACCEPT);
            tasks.runDue();
        }
        ShareMember reconnected = member("m1");
        complete(reconnected.fetch(fetchRequest(0, 0)));

        old.disconnect();
        releaseResponses();
        tasks.runDue();
        var acknowledged = reconnected.acknowledge(1, 1, ACCEPT);
        tasks.runDue();

        assertThat(acknowledged.response().errorCode()).isZero();
        assertThat(error(acknowledged.response())).isEqualTo(ErrorCode.NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "-1, 0, maxRecords is -1",
        "1, 2, shareAcquireMode is 2",
        "1, -1, shareAcquireMode is -1"
    })
    void rejectsInvalidFetchWithoutOpeningSession(int recordsMax, byte mode, String reason) {
        var response =
                complete(member("m1").fetch(fetchRequest(recordsMax, 0).shareAcquireMode(mode)));

        assertThat(response.errorCode()).isEqualTo(ErrorCode.INVALID_REQUEST.code());
        assertThat(response.errorMessage()).startsWith(reason);
        assertThat(service.sessions()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 5, INVALID_RECORD_STATE", "5, -9223372036854775808, INVALID_REQUEST"})
    void rejectsAcknowledgementWhileNothingIsInFlight(long first, long last, ErrorCode expected) {
        append(batch("a"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(10, 500)));
        member.acknowledge(0, 0, ACCEPT);
        tasks.runDue();

        var pending = member.acknowledge(first, last, ACCEPT);
        tasks.runDue();

        assertThat(error(pending.response())).isEqualTo(expected);
    }

    @Test
    void acceptsAcknowledgementsPiggybackedOnFetch() {
        append(batch("a", "b"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(10, 500)));
        append(batch("c"));

        ShareFetchResponse next =
                complete(
                        member.fetch(
                                fetchRequest(10, 500), ShareMember.batch(0, 1, ACCEPT, RELEASE)));

        assertThat(data(next).acknowledgeErrorCode()).isZero();
        assertThat(acquired(next)).containsExactly("1-1/2", "2-2/1");
    }

    @Test
    void rejectsAcknowledgementOfRecordAcquiredByAnotherMember() {
        append(batch("a"));
        complete(member("m1").fetch(fetchRequest(10, 500)));
        ShareMember other = member("m2");
        complete(other.fetch(fetchRequest(10, 0)));

        var pending = other.acknowledge(0, 0, ACCEPT);
        tasks.runDue();

        assertThat(error(pending.response())).isEqualTo(ErrorCode.INVALID_RECORD_STATE);
        assertThat(pending.response().responses().getFirst().partitions().getFirst().errorMessage())
                .isEqualTo("The record at offset 0 is acquired by another member.");
    }

    @Test
    void leaderChangeCompletesWaitingFetch() {
        var waiting = member("m1").fetch(fetchRequest(10, 60_000));
        tasks.runDue();

        partition.apply(registration(2, 1, List.of(BROKER, 2), List.of(2)));
        tasks.runDue();

        assertThat(data(waiting.response()).errorCode())
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER.code());
    }

    @Test
    void skipsDeletedRecords() {
        append(batch("a"));
        append(batch("b"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(1, 500)));

        partition.deleteRecordsBefore(2, _ -> {});
        append(batch("c"));

        assertThat(acquired(complete(member.fetch(fetchRequest(10, 500)))))
                .containsExactly("2-2/1");
        var late = member.acknowledge(0, 0, ACCEPT);
        tasks.runDue();
        assertThat(error(late.response())).isEqualTo(ErrorCode.NONE);
    }

    /// Returns a member that has acquired offset 0, which was then deleted and skipped.
    private ShareMember memberWithDeletedRecord() {
        append(batch("a"));
        append(batch("b"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(1, 500)));
        partition.deleteRecordsBefore(2, _ -> {});
        complete(member.fetch(fetchRequest(10, 0)));
        return member;
    }

    @Test
    void storesStartOffsetBeforeConfirmingAcknowledgementOfDeletedRecord() {
        ShareMember member = memberWithDeletedRecord();
        holdsResponses = true;

        var late = member.acknowledge(0, 0, ACCEPT);
        tasks.runDue();
        assertThat(late.isDone()).isFalse();
        held.remove().run();

        assertThat(error(late.response())).isEqualTo(ErrorCode.NONE);
        assertThat(states.written().getLast().startOffset()).isEqualTo(2);

        var repeated = member.acknowledge(0, 0, ACCEPT);
        tasks.runDue();
        assertThat(error(repeated.response())).isEqualTo(ErrorCode.NONE);
        assertThat(held).isEmpty();
    }

    @Test
    void acknowledgementOfDeletedRecordFailsUntilStartOffsetIsStored() {
        ShareMember member = memberWithDeletedRecord();

        assertAcknowledgementFailsUntilCoordinatorRecovers(member);
        assertThat(states.written().getLast().startOffset()).isEqualTo(2);
    }

    @Test
    void fetchThatFindsAllRecordsDeletedReleasesItsTurn() {
        append(batch("a"));
        append(batch("b"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(1, 500)));
        partition.deleteRecordsBefore(2, _ -> {});
        assertThat(acquired(complete(member.fetch(fetchRequest(10, 0))))).isEmpty();

        append(batch("c"));

        assertThat(acquired(complete(member.fetch(fetchRequest(10, 0))))).containsExactly("2-2/1");
    }

    @Test
    void readCommittedGroupSkipsAbortedRecords() {
        config = new ShareFetchConfig(LOCK_MS, 5, 2_000, "earliest", true, true, false);
        append(TestLogs.transactional(7, 0, "aborted"));
        var waiting = member("m1").fetch(fetchRequest(10, 60_000));
        append(batch("a"));
        assertThat(waiting.isDone()).isFalse();

        partition.append(
                ControlRecords.markerBatch(7, (short) 0, 1_000, new EndTxnMarker(false, 0)),
                AppendOrigin.COORDINATOR,
                true);
        tasks.runDue();

        assertThat(acquired(waiting.response())).containsExactly("1-2/1");
    }

    @Test
    void unloadsPartitionAfterLastMemberLeaves() {
        append(batch("a"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(10, 500)));
        holdsResponses = true;

        member.disconnect();
        tasks.runDue();
        assertThat(service.partitions()).isEqualTo(1);
        held.remove().run();

        assertThat(service.partitions()).isZero();
    }

    @Test
    void fetchWaitsWhileShareCoordinatorIsUnavailable() {
        coordinatorError = ErrorCode.COORDINATOR_NOT_AVAILABLE;
        ShareMember member = member("m1");
        var fetch = member.fetch(fetchRequest(10, 500));

        tasks.runForMs(499);
        assertThat(fetch.isDone()).isFalse();
        tasks.runForMs(1);
        coordinatorError = ErrorCode.NONE;
        append(batch("a"));

        assertThat(data(fetch.response()).errorCode())
                .isEqualTo(ErrorCode.OFFSET_NOT_AVAILABLE.code());
        assertThat(acquired(complete(member.fetch(fetchRequest(10, 500)))))
                .containsExactly("0-0/1");
    }

    /// An authorization whose decision is pending until it has been requested asynchronously.
    private static final class DeferredAuthorization implements FetchAuthorization {
        private final ErrorCode decision;
        private final Consumer<Runnable> completions;
        private boolean isKnown;

        /// @param completions runs or defers the task that completes the authorization
        DeferredAuthorization(ErrorCode decision, Consumer<Runnable> completions) {
            this.decision = decision;
            this.completions = completions;
        }

        @Override
        public ErrorCode authorizationError(FetchKey partition, boolean isFollower) {
            if (!isKnown) {
                throw AuthorizationPendingException.INSTANCE;
            }
            return decision;
        }

        @Override
        public void authorizeAsync(List<FetchKey> partitions, boolean isFollower, Runnable onDone) {
            completions.accept(() -> {
                isKnown = true;
                onDone.run();
            });
        }

        @Override
        public long changeCount() {
            return 0;
        }
    }

    @Test
    void acquiresNothingIfDisconnectedDuringAuthorization() {
        append(batch("a"));
        ShareMember member =
                member("m1").with(new DeferredAuthorization(ErrorCode.NONE, held::add));
        var fetch = member.fetch(fetchRequest(10, 500));
        tasks.runDue();

        member.disconnect();
        tasks.runDue();
        held.remove().run();
        tasks.runDue();

        assertThat(acquired(fetch.response())).isEmpty();
        assertThat(service.partitions()).isZero();
    }

    @Test
    void dropsFetchWhoseEventLoopClosesDuringAuthorization() {
        TaskQueue loop = tasks.queue("closing-loop", 100);
        var fetch =
                new ShareMember("m1", service, loop)
                        .with(new DeferredAuthorization(ErrorCode.NONE, held::add))
                        .fetch(fetchRequest(10, 500));
        tasks.runDue();

        loop.close();
        held.remove().run();

        assertThat(fetch.isDone()).isFalse();
    }

    @Test
    void continuesWritingStateAfterEventLoopOfFetchCloses() {
        append(batch("a", "b"));
        append(batch("c"));
        TaskQueue loop = tasks.queue("closing-loop", 100);
        var closing = new ShareMember("m1", service, loop);
        ShareMember other = member("m2");
        complete(closing.fetch(fetchRequest(2, 500)));
        complete(other.fetch(fetchRequest(1, 500)));
        holdsResponses = true;
        var fetch = closing.fetch(fetchRequest(10, 0), ShareMember.batch(0, 1, ACCEPT));
        tasks.runDue();
        var queued = other.acknowledge(2, 2, ACCEPT);
        tasks.runDue();

        loop.close();
        held.remove().run();
        held.remove().run();

        assertThat(fetch.isDone()).isFalse();
        assertThat(error(queued.response())).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void releasesFetchedRecordsIfEventLoopClosesDuringStateWrite(@TempDir Path path) {
        var remote = new FakeRemoteReader();
        logs.close();
        logs = new TestLogs(path, new RealDisk(), tasks);
        partition = logs.tiered(0, 10, remote);
        remote.arrive(batch("a"), batch("b"));
        TaskQueue loop = tasks.queue("closing-loop", 100);
        var member = new ShareMember("m1", service, loop);
        complete(member.fetch(fetchRequest(1, 500)));
        holdsResponses = true;
        member.fetch(fetchRequest(1, 500), ShareMember.batch(0, 0, ACCEPT));
        tasks.runDue();
        assertThat(remote.held).isOne();

        loop.close();
        held.remove().run();

        assertThat(remote.held).isZero();
    }

    @Test
    void unauthorizedMemberCannotFetchOrAcknowledge() {
        append(batch("a"));
        ShareMember member =
                member("m1")
                        .with(
                                new DeferredAuthorization(
                                        ErrorCode.TOPIC_AUTHORIZATION_FAILED, Runnable::run));

        ShareFetchResponse fetched = complete(member.fetch(fetchRequest(10, 500)));
        var acknowledged = member.acknowledge(0, 0, ACCEPT);
        tasks.runDue();

        assertThat(data(fetched).errorCode())
                .isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code());
        assertThat(acquired(fetched)).isEmpty();
        assertThat(error(acknowledged.response())).isEqualTo(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void rejectsSessionOverLimitAfterMaxWait() {
        for (String id : List.of("m1", "m2", "m3")) {
            complete(member(id).fetch(fetchRequest(10, 0)));
        }
        var rejected = member("m4").fetch(fetchRequest(10, 500));

        tasks.runForMs(499);
        assertThat(rejected.isDone()).isFalse();
        tasks.runForMs(1);

        assertThat(rejected.response().errorCode())
                .isEqualTo(ErrorCode.SHARE_SESSION_LIMIT_REACHED.code());
    }

    @Test
    void startsAtConfiguredOffsetReset() {
        append(batch("old"));
        logs.wallMs = 100_000;
        config = new ShareFetchConfig(LOCK_MS, 5, 2_000, "latest", false, true, false);
        var latest = member("m1").fetch(fetchRequest(10, 60_000));
        tasks.runDue();
        assertThat(latest.isDone()).isFalse();

        append(batch("new"));

        assertThat(acquired(latest.response())).containsExactly("1-1/1");
    }

    @Test
    void handlesOverflowingOffsetResetDuration() {
        append(batch("a"));
        config =
                new ShareFetchConfig(
                        LOCK_MS, 5, 2_000, "by_duration:P1000000000000D", false, true, false);

        assertThat(acquired(complete(member("m1").fetch(fetchRequest(10, 500)))))
                .containsExactly("0-0/1");
    }

    @Test
    void redeliversRecordAfterFailedAcknowledgementWriteAndLockExpiry() {
        append(batch("a"));
        append(batch("b"));
        ShareMember member = member("m1");
        complete(member.fetch(fetchRequest(1, 500)));
        tasks.runForMs(LOCK_MS / 2);
        complete(member.fetch(fetchRequest(1, 500)));
        holdsResponses = true;
        var failed = member.acknowledge(1, 1, ACCEPT);
        // The lock on the first record expires while no member holds the second.
        tasks.runForMs(LOCK_MS / 2);
        coordinatorError = ErrorCode.NOT_COORDINATOR;
        held.remove().run();
        coordinatorError = ErrorCode.NONE;
        holdsResponses = false;
        held.remove().run();
        tasks.runDue();
        assertThat(error(failed.response())).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);

        tasks.runForMs(LOCK_MS);

        assertThat(acquired(complete(member("m2").fetch(fetchRequest(10, 500)))))
                .containsExactly("0-0/2", "1-1/2");
    }

    @Test
    void unloadsPartitionWhenLastMemberDisconnectsDuringWait() {
        for (int i = 0; i < 20; i++) {
            ShareMember member = member("m" + i);
            var waiting = member.fetch(fetchRequest(10, 60_000));
            tasks.runDue();

            member.disconnect();
            tasks.runDue();

            assertThat(waiting.isDone()).isTrue();
            assertThat(service.partitions()).isZero();
        }
    }
}
