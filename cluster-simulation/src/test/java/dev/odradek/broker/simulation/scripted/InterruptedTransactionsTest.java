package dev.odradek.broker.simulation.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.settings.SettingsFixture;
import dev.odradek.broker.simulation.workload.transaction.HangingTransactions;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.AddPartitionsToTxnRequest;
import dev.odradek.wire.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteTopicsRequest;
import dev.odradek.wire.message.EndTxnRequest;
import dev.odradek.wire.message.EndTxnResponse;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition;
import dev.odradek.wire.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import dev.odradek.wire.message.UnregisterBrokerRequest;
import dev.odradek.wire.message.WriteTxnMarkersRequest;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Cuts chosen logs back to chosen steps of a transaction, as a power failure can, and lets the
/// application continue long before the periodic check.
class InterruptedTransactionsTest extends SettingsFixture {
    private static final String OTHER = "other";
    private static final String STATE = InternalTopics.TRANSACTION_STATE;
    private static final String OFFSETS = InternalTopics.GROUP_OFFSETS;

    private final Map<String, Integer> keptBytes = new TreeMap<>();

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 1", "true, 3", "false, 3"})
    void forgottenTransactionIsNotCommittedWithTheNextOne(boolean bumps, int brokers) {
        Application first = begin(bumps, brokers);
        first.write(TOPIC, OTHER, OFFSETS).end(true);
        keep(STATE);
        first.write(TOPIC, OTHER, OFFSETS);
        cutPower();

        new Application(bumps).write(TOPIC, OFFSETS).end(true);

        assertThat(outcomes(TOPIC)).isEqualTo("commit abort commit");
        assertThat(outcomes(OFFSETS)).isEqualTo("commit abort commit");
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 1", "true, 3", "false, 3"})
    void completesACommitThatOnlyTheCoordinatorHas(boolean bumps, int brokers) {
        Application first = begin(bumps, brokers);
        first.write(TOPIC, OFFSETS).end(false).write(TOPIC, OFFSETS);
        keep(TOPIC, OFFSETS);
        first.end(true);
        cutPower();

        new Application(bumps).write(TOPIC, OFFSETS).end(false);

        assertThat(outcomes(TOPIC)).isEqualTo("abort commit abort");
        assertThat(outcomes(OFFSETS)).isEqualTo("abort commit abort");
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 1", "true, 3", "false, 3"})
    void coordinatorThatHasLostItsDecisionDoesNotAbortHalfOfACommit(boolean bumps, int brokers) {
        Application first = begin(bumps, brokers).write(TOPIC, OTHER);
        keep(TOPIC, STATE);
        first.end(true);
        cutPower();

        new Application(bumps).write(TOPIC).end(false);

        assertThat(outcomes(TOPIC)).isEqualTo("commit abort");
    }

    /// The other leader may run a broker that would commit it with the next transaction.
    @ParameterizedTest
    @CsvSource({
        "true, true, commit abort",
        "true, false, abort",
        "false, false, abort",
        "false, true, commit open"
    })
    void abortsAForgottenTransactionInItsOtherPartitionsIfItIsTheSameThere(
            boolean bumps, boolean followsCommit, String outcomes) {
        Application first = begin(bumps, 3);
        if (followsCommit) {
            first.write(TOPIC, OTHER).end(true);
        }
        keep(STATE);
        first.write(TOPIC, OTHER);
        cutPower();

        new Application(bumps).write(TOPIC).end(true);

        assertThat(outcomes(OTHER)).isEqualTo(outcomes);
    }

    @Test
    void requestsGrowLinearlyWithThePartitionsOfATransaction() {
        Application application = begin(true, 1);
        String[] topics = IntStream.range(0, 30).mapToObj(i -> "wide-" + i).toArray(String[]::new);
        Arrays.stream(topics).forEach(topic -> createTopic(topic, 1, 1));
        application.write(topics).end(true).write(topics);
        cutPower();
        long sinceMs = nowMs();

        new Application(true);

        assertThat(topics).allMatch(topic -> outcomes(topic).equals("commit abort"));
        assertThat(received(Apis.LIST_OFFSETS, sinceMs))
                .hasSizeBetween(topics.length, 10 * topics.length);
    }

    @Test
    void doesNotReadTheEarlierTransactionsOfAnEpochInACluster() {
        Application application = begin(false, 3);
        for (int i = 0; i < 100; i++) {
            application.write(OTHER).end(true);
        }
        application.write(TOPIC);
        cutPower();
        long sinceMs = nowMs();

        new Application(false);

        assertThat(received(Apis.FETCH, sinceMs))
                .flatExtracting(each -> each.request().topics())
                .flatExtracting(topic -> topic.partitions())
                .filteredOn(each -> each.partitionMaxBytes() == 256 * 1024)
                .hasSize(1);
        assertThat(outcomes(TOPIC)).isEqualTo("abort");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 300})
    void completesACommitThatOnlyAnotherPartitionHas(int laterBatches) {
        Application first = begin(true, 3);
        keep(STATE);
        first.write(TOPIC, OTHER);
        keep(OTHER);
        first.end(true);
        write(laterBatches, 4_000);
        cutPower();

        new Application(true).write(OTHER).end(false);

        assertThat(outcomes(OTHER)).isEqualTo("commit abort");
    }

    @Test
    void producerWithAReusedEpochNeitherJoinsNorCommitsTheTransaction() {
        Application first = begin(true, 1);
        keep(STATE);
        first.write(TOPIC).end(true).write(TOPIC);
        cutPower();

        var second = new Application(true);
        assertThat(second.epoch).isEqualTo(first.epoch);
        assertError(second.tryWrite(TOPIC), ErrorCode.TRANSACTION_ABORTABLE);
        second.write(OTHER).end(true).write(TOPIC).end(true);

        assertThat(outcomes(TOPIC)).isEqualTo("commit abort commit");
    }

    @Test
    void markerOfATransactionWithoutRecordsDoesNotCommitTheForgottenOne() {
        Application first = begin(false, 1);
        keep(STATE);
        first.write(TOPIC);
        cutPower();

        var second = new Application(false);
        second.add(TOPIC);
        second.end(true);

        assertThat(outcomes(TOPIC)).isEqualTo("abort");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void survivingProducerDoesNotCommitWhatItHasAborted(boolean bumps) {
        Application application = begin(bumps, 1).write(TOPIC);
        keep(TOPIC);
        application.end(false);
        cutPower();

        application.write(TOPIC).end(true);

        assertThat(outcomes(TOPIC)).isEqualTo("abort commit");
    }

    @Test
    void survivingProducerCommitsInAPartitionThatItsCoordinatorHasForgotten() {
        Application application = begin(true, 1);
        keep(STATE);
        application.write(TOPIC);
        cutPower();

        application.write(OTHER).end(true).write(TOPIC).end(false);

        assertThat(outcomes(TOPIC)).isEqualTo("commit abort");
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 1", "true, 3", "false, 3"})
    void transactionContinuesIfNothingIsLost(boolean bumps, int brokers) {
        Application application = begin(bumps, brokers);
        application.write(TOPIC, OTHER).end(true).write(TOPIC, OTHER);
        cutPower();

        application.write(TOPIC).end(false);

        assertThat(outcomes(TOPIC)).isEqualTo("commit abort");
        assertThat(outcomes(OTHER)).isEqualTo("commit abort");
    }

    @Test
    void producerWaitsForTheOperatorIfTheOutcomeIsUnknown() {
        Application first = begin(false, 1);
        keep(STATE);
        first.write(TOPIC, OTHER);
        keep(TOPIC);
        first.end(true);
        cutPower();

        var second = new Application(false);
        assertError(second.tryWrite(TOPIC), ErrorCode.NOT_ENOUGH_REPLICAS);
        run(40_000);
        assertError(second.tryWrite(TOPIC), ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(outcomes(TOPIC)).isEqualTo("open");

        call(
                1,
                Apis.WRITE_TXN_MARKERS,
                HangingTransactions.abortRequest(
                        new TopicPartition(TOPIC, 0), log().activeProducers().getFirst()));
        second.write(TOPIC).end(true);
        assertThat(outcomes(TOPIC)).isEqualTo("abort commit");
    }

    @Test
    void abortsNothingWhileThePartitionWithTheCommitIsOffline() {
        Application first = begin(true, 3);
        keep(STATE);
        first.write(TOPIC, OTHER);
        keep(TOPIC);
        first.end(true);
        cutPower();
        ClusterNode witness = node(partition(OTHER).leader());
        witness.machine.kill();

        var second = new Application(true);
        assertError(second.tryWrite(TOPIC), ErrorCode.NOT_ENOUGH_REPLICAS);
        witness.start();
        msUntil(() -> second.tryWrite(TOPIC) == 0);

        assertThat(outcomes(TOPIC)).isEqualTo("commit open");
    }

    @Test
    void expiredProducerStateIsNotALostMarker() {
        Application application = begin(false, 1, "producer.id.expiration.check.interval.ms=1000");
        long firstMs = wallMs();
        application.timestamps = () -> firstMs;
        application.write(TOPIC).end(false);
        skip(25 * HOUR_MS);
        await(() -> log().activeProducers().isEmpty());
        application.write(TOPIC);
        cutPower();

        application.end(true);

        assertThat(outcomes(TOPIC)).isEqualTo("abort commit");
    }

    @Test
    void markerInADeletedTopicIsNotALostMarker() {
        Application application = begin(false, 1).write(TOPIC).end(true);
        call(
                1,
                Apis.DELETE_TOPICS,
                5,
                new DeleteTopicsRequest().topicNames(List.of(TOPIC)).timeoutMs(10_000));
        createTopic(TOPIC, 1, 1);
        application.sequences.clear();
        application.write(TOPIC);
        cutPower();

        application.end(false);

        assertThat(outcomes(TOPIC)).isEqualTo("abort");
    }

    @Test
    void compactedMarkerIsNotALostMarker() {
        Application application =
                begin(
                        false,
                        1,
                        "topic:cleanup.policy=compact topic:delete.retention.ms=0 topic:segment.ms=100 topic:min.cleanable.dirty.ratio=0 log.cleaner.backoff.ms=100");
        application.write(TOPIC).end(true);
        application.add(TOPIC);
        application.end(false);
        msUntil(() -> {
            write(1, 1);
            return !read(TOPIC, InterruptedTransactionsTest::kindOf).contains("abort");
        });
        application.write(TOPIC);
        cutPower();

        application.end(true);

        assertThat(outcomes(TOPIC)).isEqualTo("commit commit");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void epochDoesNotIdentifyATransactionThatEndsWithoutABump(int brokers) {
        begin(true, brokers).write(TOPIC).end(true, false).write(TOPIC);
        cutPower();

        new Application(true).write(TOPIC);

        assertThat(outcomes(TOPIC)).isEqualTo("commit abort open");
    }

    @Test
    void failoverToTheLastBrokerIsNotARestart() {
        launch(setup(1, 2, ""));
        node(2).machine.kill();
        run(30_000);
        var application = new Application(false);
        node(2).start();
        await(node(2)::isServing);
        createTopic(TOPIC, 1, 2, 1);
        application.timestamps = () -> 1;
        application.write(TOPIC);
        node(2).machine.kill();
        call(1, Apis.UNREGISTER_BROKER, new UnregisterBrokerRequest().brokerId(2));
        run(1_000);

        application.write(TOPIC).end(true);

        assertThat(outcomes(TOPIC)).isEqualTo("commit");
    }

    @ParameterizedTest
    @CsvSource({"false, abort", "true, open"})
    void onlyAnAbortMaySkipAnEpochWithoutACheck(boolean commit, String outcome) {
        Application application = begin(true, 3).write(TOPIC);
        node(partition(STATE).leader()).machine.kill();
        WriteTxnMarkersRequest request = markerThatSkipsAnEpoch(application, commit);

        call(1, Apis.WRITE_TXN_MARKERS, request);
        assertThat(outcomes(TOPIC)).isEqualTo("open");
        run(30_000);
        call(1, Apis.WRITE_TXN_MARKERS, request);

        assertThat(outcomes(TOPIC)).isEqualTo(outcome);
    }

    @Test
    void abortWaitsLongerForACheckThatIsOnlySlow() {
        Application application =
                begin(true, 3, "request.timeout.ms=600000 broker.session.timeout.ms=600000")
                        .write(TOPIC);
        node(partition(STATE).leader()).machine.process().pause();
        WriteTxnMarkersRequest request = markerThatSkipsAnEpoch(application, false);

        call(1, Apis.WRITE_TXN_MARKERS, request);
        run(290_000);
        call(1, Apis.WRITE_TXN_MARKERS, request);
        assertThat(outcomes(TOPIC)).isEqualTo("open");

        run(10_000);
        call(1, Apis.WRITE_TXN_MARKERS, request);
        assertThat(outcomes(TOPIC)).isEqualTo("abort");
    }

    /// An authorizer can hide the producer in the same way.
    @Test
    void abortThatSkipsAnEpochEndsATransactionThatNoCoordinatorLists() {
        Application application = begin(true, 1).write(TOPIC);
        keptBytes.put(STATE, 0);
        cutPower();
        WriteTxnMarkersRequest request = markerThatSkipsAnEpoch(application, false);

        call(1, Apis.WRITE_TXN_MARKERS, request);
        run(1_000);
        call(1, Apis.WRITE_TXN_MARKERS, request);

        assertThat(outcomes(TOPIC)).isEqualTo("abort");
    }

    @Test
    void doesNotSearchAPartitionWhoseLastMarkerIsOlder() {
        Application application = begin(false, 1).write(TOPIC).end(true);
        run(2_000);
        application.write(OTHER).end(true).write(OTHER);
        cutPower();
        long sinceMs = nowMs();

        application.write(OTHER);

        assertThat(received(Apis.LIST_OFFSETS, sinceMs))
                .extracting(each -> each.request().topics().getFirst().name())
                .contains(STATE)
                .doesNotContain(TOPIC);
    }

    @Test
    void singleBrokerChecksNothingAfterACleanRestart() {
        Application application = begin(false, 1).write(TOPIC).end(false).write(TOPIC);
        restart(1);
        run(5_000);
        long sinceMs = nowMs();

        application.write(TOPIC).end(true);

        assertThat(received(Apis.LIST_OFFSETS, sinceMs)).isEmpty();
        assertThat(outcomes(TOPIC)).isEqualTo("abort commit");
    }

    private WriteTxnMarkersRequest markerThatSkipsAnEpoch(Application application, boolean commit) {
        WriteTxnMarkersRequest request =
                HangingTransactions.abortRequest(
                        new TopicPartition(TOPIC, 0), log().activeProducers().getFirst());
        request.markers()
                .getFirst()
                .producerEpoch((short) (application.epoch + 2))
                .transactionResult(commit);
        return request;
    }

    private Application begin(boolean bumps, int brokers) {
        return begin(bumps, brokers, "");
    }

    private Application begin(boolean bumps, int brokers, String settings) {
        launch(
                setup(
                        1,
                        brokers,
                        "offsets.topic.num.partitions=1 odradek.flush.window.ms=0 transaction.abort.timed.out.transaction.cleanup.interval.ms=600000 "
                                + settings));
        int coordinator = coordinator(CoordinatorType.TRANSACTION);
        coordinator(CoordinatorType.GROUP);
        createTopic(TOPIC, 1, 1);
        createTopic(OTHER, 1, coordinator == 3 ? 2 : brokers);
        return new Application(bumps);
    }

    /// Lets these topics lose all later records in the power cut.
    private void keep(String... topics) {
        for (String topic : topics) {
            keptBytes.put(
                    topic,
                    Objects.requireNonNull(
                                    node(partition(topic).leader())
                                            .machine
                                            .disk()
                                            .peek(segment(topic)))
                            .length);
        }
    }

    private static Path segment(String topic) {
        return DATA.resolve(topic + "-0/00000000000000000000.log");
    }

    private void cutPower() {
        for (ClusterNode node : cluster.fleet.all()) {
            node.machine.kill();
            SimDisk disk = node.machine.disk();
            keptBytes.forEach((topic, bytes) -> {
                if (disk.peek(segment(topic)) != null) {
                    try (var file = disk.mount().open(segment(topic), Disk.Access.UPDATE)) {
                        file.truncate(bytes);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            });
            disk.syncFromOtherProcess();
            disk.cutPower();
        }
        cluster.fleet.all().forEach(ClusterNode::start);
        await(() -> cluster.fleet.all().stream().allMatch(ClusterNode::isServing));
        run(5_000);
    }

    /// Returns the outcomes of a topic's transactions as consumers see them, in order.
    private String outcomes(String topic) {
        var outcomes = new ArrayList<String>();
        boolean isOpen = false;
        for (String kind : read(topic, InterruptedTransactionsTest::kindOf)) {
            if (kind.equals("open") && !isOpen) {
                outcomes.add(kind);
                isOpen = true;
            } else if (isOpen && !kind.equals("open")) {
                outcomes.set(outcomes.size() - 1, kind);
                isOpen = false;
            }
        }
        return String.join(" ", outcomes);
    }

    private static String kindOf(RecordBatchView batch, RecordCursor record) {
        if (!batch.isControl()) {
            return "open";
        }
        return Objects.requireNonNull(ControlRecords.endTxnMarker(record)).committed()
                ? "commit"
                : "abort";
    }

    /// One instance of a producer, with or without an epoch for each transaction.
    private final class Application {
        private final boolean bumps;
        private final long id;
        private final Map<String, Integer> sequences = new TreeMap<>();
        private short epoch;
        private LongSupplier timestamps = InterruptedTransactionsTest.this::wallMs;

        Application(boolean bumps) {
            InitProducerIdResponse response = initProducer(600_000);
            assertError(response.errorCode(), ErrorCode.NONE);
            this.bumps = bumps;
            this.id = response.producerId();
            this.epoch = response.producerEpoch();
        }

        void add(String topic) {
            var added = new AddPartitionsToTxnTopic().name(topic).partitions(List.of(0));
            call(
                    partition(STATE).leader(),
                    Apis.ADD_PARTITIONS_TO_TXN,
                    3,
                    new AddPartitionsToTxnRequest()
                            .v3AndBelowTransactionalId(GROUP)
                            .v3AndBelowProducerId(id)
                            .v3AndBelowProducerEpoch(epoch)
                            .v3AndBelowTopics(List.of(added)));
        }

        Application write(String... topics) {
            for (String topic : topics) {
                assertError(tryWrite(topic), ErrorCode.NONE);
                sequences.merge(topic, 1, Integer::sum);
            }
            return this;
        }

        short tryWrite(String topic) {
            if (!bumps) {
                add(topic);
            }
            int leader = partition(topic).leader();
            if (topic.equals(OFFSETS)) {
                var offsets =
                        new TxnOffsetCommitRequestTopic()
                                .name(TOPIC)
                                .partitions(List.of(new TxnOffsetCommitRequestPartition()));
                var request =
                        new TxnOffsetCommitRequest()
                                .transactionalId(GROUP)
                                .groupId(GROUP)
                                .producerId(id)
                                .producerEpoch(epoch)
                                .topics(List.of(offsets));
                return call(leader, Apis.TXN_OFFSET_COMMIT, bumps ? 5 : 3, request)
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .errorCode();
            }
            ProduceRequest request = produceRequest(0, nextBatch(topic)).transactionalId(GROUP);
            request.topicData().getFirst().name(topic);
            return call(leader, Apis.PRODUCE, bumps ? 12 : 9, request)
                    .responses()
                    .getFirst()
                    .partitionResponses()
                    .getFirst()
                    .errorCode();
        }

        private ByteBuf nextBatch(String topic) {
            int sequence = sequences.getOrDefault(topic, 0);
            byte[] key = {(byte) sequence};
            return batch(
                    Codec.NONE,
                    records ->
                            records.producer(id, epoch, sequence)
                                    .transactional(true)
                                    .append(timestamps.getAsLong(), key, key));
        }

        Application end(boolean commit) {
            return end(commit, bumps);
        }

        Application end(boolean commit, boolean withBump) {
            var request =
                    new EndTxnRequest()
                            .transactionalId(GROUP)
                            .producerId(id)
                            .producerEpoch(epoch)
                            .committed(commit);
            EndTxnResponse response =
                    call(partition(STATE).leader(), Apis.END_TXN, withBump ? 5 : 3, request);
            assertError(response.errorCode(), ErrorCode.NONE);
            if (withBump) {
                epoch = response.producerEpoch();
                sequences.clear();
            }
            run(500);
            return this;
        }
    }
}
