package dev.odradek.broker.simulation.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.sim.DiskCall;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.EndTxnRequest;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.InitializeShareGroupStateRequest.InitializeStateData;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.ProduceRequest;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Shows what the settings of the coordinators' topics, of offsets and of transactions do.
class CoordinatorSettingsTest extends SettingsFixture {
    @ParameterizedTest
    @CsvSource({
        "GROUP, offsets.topic",
        "TRANSACTION, transaction.state.log",
        "SHARE, share.coordinator.state.topic"
    })
    void createsInternalTopicAsConfigured(CoordinatorType type, String prefix) {
        startReplicated(
                "*.num.partitions=3 *.replication.factor=2 *.segment.bytes=2000000 *.min.isr=1"
                        .replace("*", prefix));
        coordinator(type);
        assertThat(topic(type.topic()).partitions().values())
                .hasSize(3)
                .allMatch(each -> each.replicas().size() == 2);
        assertThat(cluster.state.image().configs().ofTopic(type.topic()))
                .containsEntry("segment.bytes", "2000000");
    }

    /// The default minimum exceeds the number of replicas, which then is the limit.
    @ParameterizedTest
    @CsvSource({"TRANSACTION, transaction.state.log", "SHARE, share.coordinator.state.topic"})
    void writesWithAsFewReplicasAsConfigured(CoordinatorType type, String prefix) {
        startWithFollower(type, prefix + ".replication.factor=2 " + prefix + ".min.isr=1")
                .machine
                .kill();
        await(() -> partition(type.topic()).isr().size() == 1);
        run(100);
        assertError(writeState(type, 0), ErrorCode.NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "GROUP, offsets.topic.replication.factor=2 offsets.commit.timeout.ms=2000",
        "SHARE, share.coordinator.state.topic.replication.factor=2 share.coordinator.write.timeout.ms=2000",
        "TRANSACTION, transaction.state.log.replication.factor=2 request.timeout.ms=2000"
    })
    void failsWriteThatIsNotReplicatedInTime(CoordinatorType type, String settings) {
        startWithFollower(type, settings).machine.process().pause();
        assertAbout(msOf(() -> assertThat(writeState(type, 0)).isNotZero()), 2_000);
    }

    /// Starts a cluster whose coordinator has one follower, and returns that follower.
    private ClusterNode startWithFollower(CoordinatorType type, String settings) {
        launch(setup(3, 3, settings));
        createTopic(TOPIC, 1, 1);
        coordinator(type);
        assertError(writeState(type, 0), ErrorCode.NONE);
        return node(partition(type.topic()).replicas().get(1));
    }

    @ParameterizedTest
    @CsvSource({
        "GROUP, offsets.topic.compression.codec=1",
        "SHARE, share.coordinator.state.topic.compression.codec=1"
    })
    void compressesState(CoordinatorType type, String settings) {
        start(settings);
        coordinator(type);
        writeState(type, 0);
        assertThat(read(type.topic(), (batch, _) -> batch.compression()))
                .containsOnly(Compression.GZIP);
    }

    @ParameterizedTest
    @CsvSource({
        "GROUP, offsets.load.buffer.size=200",
        "SHARE, share.coordinator.load.buffer.size=200",
        "TRANSACTION, transaction.state.log.load.buffer.size=200"
    })
    void loadsStateInSmallerReads(CoordinatorType type, String settings) {
        assertThat(readsToLoad(type, settings)).isGreaterThan(readsToLoad(type, "") + 5);
    }

    private long readsToLoad(CoordinatorType type, String settings) {
        start(settings);
        coordinator(type);
        for (int i = 0; i < 20; i++) {
            assertError(writeState(type, i), ErrorCode.NONE);
        }
        LongSupplier reads = countDiskCalls(DiskCall.READ, type.topic());
        restart(1);
        run(1_000);
        return reads.getAsLong();
    }

    /// Makes a coordinator write a record, and returns the error code.
    private short writeState(CoordinatorType type, int number) {
        int leader = partition(type.topic()).leader();
        return switch (type) {
            case GROUP -> commit("");
            case TRANSACTION ->
                    call(
                                    leader,
                                    Apis.INIT_PRODUCER_ID,
                                    new InitProducerIdRequest()
                                            .transactionalId("id" + number)
                                            .transactionTimeoutMs(1_000))
                            .errorCode();
            case SHARE -> {
                var partition =
                        new InitializeShareGroupStateRequest.PartitionData().stateEpoch(number + 1);
                var topic =
                        new InitializeStateData().topicId(topicId()).partitions(List.of(partition));
                yield call(
                                leader,
                                Apis.INITIALIZE_SHARE_GROUP_STATE,
                                new InitializeShareGroupStateRequest()
                                        .groupId(GROUP + nowMs() + "-" + number)
                                        .topics(List.of(topic)))
                        .results()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .errorCode();
            }
        };
    }

    @Test
    void limitsOffsetMetadata() {
        start("offset.metadata.max.bytes=5");
        coordinator(CoordinatorType.GROUP);
        assertError(commit("12345"), ErrorCode.NONE);
        assertError(commit("123456"), ErrorCode.OFFSET_METADATA_TOO_LARGE);
    }

    @Test
    void expiresOffsets() {
        start("offsets.retention.minutes=1 offsets.retention.check.interval.ms=1000");
        coordinator(CoordinatorType.GROUP);
        commit("");
        var request = new OffsetFetchRequest().groupId(GROUP).topics(null);
        run(55_000);
        assertThat(call(1, Apis.OFFSET_FETCH, 7, request).topics()).hasSize(1);
        run(7_000);
        assertThat(call(1, Apis.OFFSET_FETCH, 7, request).topics()).isEmpty();
    }

    @Test
    void limitsTransactionTimeout() {
        start("transaction.max.timeout.ms=5000");
        assertError(initProducer(5_000).errorCode(), ErrorCode.NONE);
        assertError(initProducer(5_001).errorCode(), ErrorCode.INVALID_TRANSACTION_TIMEOUT);
    }

    @Test
    void abortsTimedOutTransactionAtNextCheck() {
        start("transaction.abort.timed.out.transaction.cleanup.interval.ms=25000");
        var producer = initProducer(1_000);
        produce(transactional(producer.producerId(), producer.producerEpoch()), 12);
        assertAbout(msUntil(() -> log().lastStableOffset() > 0), 25_000);
    }

    @Test
    void expiresTransactionalId() {
        start(
                "transactional.id.expiration.ms=9000 transaction.remove.expired.transaction.cleanup.interval.ms=200");
        initProducer(1_000);
        var request = new DescribeTransactionsRequest().transactionalIds(List.of(GROUP));
        assertAbout(
                msUntil(() ->
                        call(1, Apis.DESCRIBE_TRANSACTIONS, request)
                                        .transactionStates()
                                        .getFirst()
                                        .errorCode()
                                != 0),
                9_000);
    }

    /// An old producer must add the partition to its transaction before it writes.
    @ParameterizedTest
    @CsvSource({"true, TRANSACTION_ABORTABLE", "false, NONE"})
    void verifiesPartitionIfEnabled(boolean isEnabled, ErrorCode expected) {
        start("transaction.partition.verification.enable=" + isEnabled);
        var producer = initProducer(60_000);
        assertError(
                produce(transactional(producer.producerId(), producer.producerEpoch()), 11)
                        .errorCode(),
                expected);
    }

    /// The previous transaction cannot end, because one of its partitions has no running leader.
    /// Node 1 is the coordinator, and holds its own request until the time limit. On another node,
    /// the backoff doubles from 1 ms, and the first retry after the time limit is the last.
    @ParameterizedTest
    @CsvSource({"1, 2500", "3, 4047"})
    void retriesConcurrentTransactionWithBackoff(int leader, long expectedMs) {
        ClusterSetup setup =
                setup(
                        1,
                        3,
                        "add.partitions.to.txn.retry.backoff.ms=2000 add.partitions.to.txn.retry.backoff.max.ms=2500");
        setup.spares = 2;
        launch(setup);
        var producer = initProducer(60_000);
        startSpare(2);
        startSpare(3);
        createTopic(TOPIC, 1, leader);
        createTopic("other", 1, 2);
        ProduceRequest first = transactional(producer.producerId(), producer.producerEpoch());
        first.topicData().getFirst().name("other");
        call(2, Apis.PRODUCE, 12, first);
        node(2).machine.kill();
        var next =
                call(
                        1,
                        Apis.END_TXN,
                        new EndTxnRequest()
                                .transactionalId(GROUP)
                                .producerId(producer.producerId())
                                .producerEpoch(producer.producerEpoch())
                                .committed(true));

        long waitedMs =
                msOf(() ->
                        assertThat(
                                        produce(
                                                        transactional(
                                                                next.producerId(),
                                                                next.producerEpoch()),
                                                        12)
                                                .errorCode())
                                .isNotZero());

        assertAbout(waitedMs, expectedMs);
    }

    /// Kafka 3 accepts such a size for a topic, so an old properties file may have it.
    @ParameterizedTest
    @CsvSource({
        "GROUP, offsets.topic",
        "TRANSACTION, transaction.state.log",
        "SHARE, share.coordinator.state.topic"
    })
    void raisesSegmentSizeToMinimumOfTopics(CoordinatorType type, String prefix) {
        start(prefix + ".segment.bytes=100000");
        coordinator(type);
        assertError(writeState(type, 0), ErrorCode.NONE);
    }
}
