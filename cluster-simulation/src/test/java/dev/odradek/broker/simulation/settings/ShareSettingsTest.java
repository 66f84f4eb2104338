package dev.odradek.broker.simulation.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.Apis;
import java.util.Collections;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Shows what the settings of record delivery in share groups do.
class ShareSettingsTest extends SettingsFixture {
    private static final String STATE = InternalTopics.SHARE_GROUP_STATE;
    private static final String DEAD_LETTERS = "group:errors.deadletterqueue.topic.name=dlq.t ";

    /// Returns a session that has acquired the only record.
    private ShareSession acquired(String settings) {
        ShareSession session = open(settings);
        write(1, 10);
        assertThat(session.acquire()).isEqualTo(1);
        return session;
    }

    private ShareSession open(String settings) {
        start(settings);
        ShareSession session = ShareSession.joined(this);
        assertThat(session.acquire()).isZero();
        return session;
    }

    @ParameterizedTest
    @CsvSource({
        "group.share.record.lock.duration.ms=20000, 20000",
        "group.share.min.record.lock.duration.ms=4000 group:share.record.lock.duration.ms=1000, 4000",
        "group.share.max.record.lock.duration.ms=35000 group:share.record.lock.duration.ms=90000, 35000"
    })
    void deliversAgainAfterLockDuration(String settings, long durationMs) {
        ShareSession session = acquired(settings);
        run(durationMs - 500);
        assertThat(session.acquire()).isZero();
        run(1_000);
        assertThat(session.acquire()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "group.share.delivery.count.limit=3, 3",
        "group.share.min.delivery.count.limit=4 group:share.delivery.count.limit=2, 4",
        "group.share.max.delivery.count.limit=7 group:share.delivery.count.limit=20, 7"
    })
    void archivesAtDeliveryLimit(String settings, int limit) {
        ShareSession session = acquired(settings);
        for (int delivery = 1; delivery <= limit; delivery++) {
            assertError(session.acknowledge(0, ShareSession.RELEASE), ErrorCode.NONE);
            assertThat(session.acquire()).isEqualTo(delivery < limit ? 1 : 0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "group.share.partition.max.record.locks=200, 200",
        "group.share.min.partition.max.record.locks=300 group:share.partition.max.record.locks=100, 300",
        "group.share.max.partition.max.record.locks=2500 group:share.partition.max.record.locks=9000, 2500"
    })
    void limitsRecordsInFlight(String settings, int limit) {
        ShareSession session = open(settings);
        for (int i = 0; i < 30; i++) {
            produce(
                    batch(
                            Codec.NONE,
                            records ->
                                    IntStream.range(0, 100)
                                            .forEach(_ ->
                                                    records.append(
                                                            wallMs(), new byte[1], new byte[1]))));
        }
        assertThat(session.acquire() + session.acquire()).isEqualTo(limit);
    }

    @Test
    void startsAtEarliestOffset() {
        start("group:share.auto.offset.reset=earliest");
        write(3, 1);
        assertThat(ShareSession.joined(this).acquire()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"read_uncommitted, 1", "read_committed, 0"})
    void deliversOpenTransactionByIsolationLevel(String level, int expected) {
        ShareSession session = open("group:share.isolation.level=" + level);
        var producer = initProducer(60_000);
        assertError(
                produce(transactional(producer.producerId(), producer.producerEpoch()), 12)
                        .errorCode(),
                ErrorCode.NONE);
        assertThat(session.acquire()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void renewsLockIfEnabled(boolean isEnabled) {
        ShareSession session = acquired("group:share.renew.acknowledge.enable=" + isEnabled);
        assertThat(session.acknowledge(0, ShareSession.RENEW) == 0).isEqualTo(isEnabled);
    }

    @Test
    void limitsSessions() {
        open("group.share.max.share.sessions=1 group.share.max.size=1");
        assertError(
                new ShareSession(this, 2).fetch().errorCode(),
                ErrorCode.SHARE_SESSION_LIMIT_REACHED);
    }

    @Test
    void copiesRejectedRecordToCreatedTopic() {
        reject(
                "errors.deadletterqueue.auto.create.topics.enable=true errors.deadletterqueue.topic.name.prefix=bad."
                        + " group:errors.deadletterqueue.topic.name=bad.t group:errors.deadletterqueue.copy.record.enable=true");
        assertThat(read("bad.t", (_, record) -> record.valueSizeBytes())).containsExactly(10);
    }

    @ParameterizedTest
    @CsvSource({
        "topic:errors.deadletterqueue.group.enable=true, 1",
        "topic:errors.deadletterqueue.group.enable=false, 0",
        "topic:errors.deadletterqueue.group.enable=true group.share.dlq.manager.class.name=org.apache.kafka.server.share.dlq.NoOpShareGroupDLQManager, 0"
    })
    void writesDeadLetterOnlyWhereEnabled(String settings, int expected) {
        ShareSession session = acquired(DEAD_LETTERS + settings);
        createTopic("dlq.t", 1, 1);
        session.acknowledge(0, ShareSession.REJECT);
        run(5_000);
        assertThat(log("dlq.t").logEndOffset()).isEqualTo(expected);
    }

    private void reject(String settings) {
        acquired(settings).acknowledge(0, ShareSession.REJECT);
        run(5_000);
    }

    @Test
    void writesSnapshotAfterUpdates() {
        ShareSession session = open("share.coordinator.snapshot.update.records.per.snapshot=2");
        long before = snapshots();
        accept(session, 6);
        assertThat(snapshots() - before).isEqualTo(2);
    }

    @Test
    void snapshotsColdPartitionAndPrunesOlderRecords() {
        accept(
                open(
                        "share.coordinator.cold.partition.snapshot.interval.ms=5000 share.coordinator.state.topic.prune.interval.ms=1000"),
                2);
        long end = log(STATE).logEndOffset();
        assertThat(msUntil(() -> log(STATE).logStartOffset() >= end)).isBetween(3_000L, 12_000L);
    }

    private void accept(ShareSession session, int records) {
        for (int offset = 0; offset < records; offset++) {
            write(1, 1);
            assertThat(session.acquire()).isEqualTo(1);
            assertError(session.acknowledge(offset, ShareSession.ACCEPT), ErrorCode.NONE);
        }
    }

    private long snapshots() {
        return Collections.frequency(
                read(STATE, (_, record) -> record.buffer().getShort(record.keyAt()) == 0), true);
    }

    /// The group coordinator initializes the state again if it finds none.
    @Test
    void verifiesStateAtRetryInterval() {
        ClusterSetup setup = setup(1, 2, "group.share.initialize.retry.interval.ms=4000");
        setup.spares = 1;
        launch(setup);
        createTopic(TOPIC, 1, 1);
        coordinator(CoordinatorType.GROUP);
        startSpare(2);
        createTopic(STATE, 1, 2);
        var member = new ScriptedMember(this, ScriptedMember.Protocol.SHARE, "a");
        for (int second = 0; second < 22; second++) {
            member.beat();
            run(1_000);
        }
        assertThat(received(Apis.READ_SHARE_GROUP_STATE_SUMMARY, 0)).hasSizeBetween(4, 5);
    }
}
