package dev.odradek.groups.transaction;

import static dev.odradek.groups.transaction.TransactionScenario.P;
import static dev.odradek.groups.transaction.TransactionScenario.Q;
import static dev.odradek.groups.transaction.TransactionScenario.TIMEOUT_MS;
import static dev.odradek.groups.transaction.TransactionScenario.added;
import static dev.odradek.groups.transaction.TransactionScenario.error;
import static dev.odradek.groups.transaction.TransactionScenario.producer;
import static dev.odradek.groups.transaction.TransactionState.COMPLETE_ABORT;
import static dev.odradek.groups.transaction.TransactionState.COMPLETE_COMMIT;
import static dev.odradek.groups.transaction.TransactionState.DEAD;
import static dev.odradek.groups.transaction.TransactionState.EMPTY;
import static dev.odradek.groups.transaction.TransactionState.ONGOING;
import static dev.odradek.groups.transaction.TransactionState.PREPARE_ABORT;
import static dev.odradek.groups.transaction.TransactionState.PREPARE_COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.transaction.TransactionScenario.Producer;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.AddOffsetsToTxnRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.ListTransactionsRequest;
import dev.odradek.wire.message.ListTransactionsResponse;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TransactionCoordinatorShardTest {
    private static final short LAST_EPOCH = TransactionMetadata.LAST_EPOCH;

    private final TransactionScenario old = new TransactionScenario(1);
    private final TransactionScenario scenario = new TransactionScenario(2);

    // InitProducerId.

    @Test
    void newProducerFencesPreviousOne() {
        Producer first = scenario.init();
        Producer second = scenario.init();

        assertThat(first).isEqualTo(new Producer(1_000, 0));
        assertThat(second).isEqualTo(new Producer(1_000, 1));
        assertThat(scenario.add(first, P)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scenario.add(second, P)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void initWithCurrentProducerIdBumpsEpochAndIsIdempotent() {
        Producer first = scenario.init();

        Producer second = producer(scenario.sendInit(first));
        assertThat(second).isEqualTo(new Producer(1_000, 1));
        assertThat(producer(scenario.sendInit(first))).isEqualTo(second);

        scenario.init();
        assertThat(error(scenario.sendInit(second))).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(error(scenario.sendInit(new Producer(7, 1))))
                .isEqualTo(ErrorCode.PRODUCER_FENCED);
    }

    @Test
    void rejectsEndOfUnknownTransactionalId() {
        assertThat(scenario.endError(5, new Producer(7, 0), true))
                .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    }

    @Test
    void returnsInvalidProducerEpochBeforeVersion4() {
        scenario.init();
        var request =
                new InitProducerIdRequest()
                        .transactionalId("x")
                        .transactionTimeoutMs(1)
                        .producerId(7)
                        .producerEpoch((short) 0);

        assertThat(error(scenario.send(Apis.INIT_PRODUCER_ID, 3, request)))
                .isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);
    }

    @ParameterizedTest
    @CsvSource({
        "'', 1, false, INVALID_REQUEST",
        "x, 0, false, INVALID_TRANSACTION_TIMEOUT",
        "x, -1, false, INVALID_TRANSACTION_TIMEOUT",
        "x, 900001, false, INVALID_TRANSACTION_TIMEOUT",
        "x, 900000, false, NONE",
        "x, 1, true, TRANSACTIONAL_ID_AUTHORIZATION_FAILED"
    })
    void validatesInitProducerIdRequest(
            String id, int timeoutMs, boolean twoPhases, ErrorCode expected) {
        var request =
                new InitProducerIdRequest()
                        .transactionalId(id)
                        .transactionTimeoutMs(timeoutMs)
                        .enable2Pc(twoPhases)
                        .producerId(-1)
                        .producerEpoch((short) -1);

        var response = scenario.send(Apis.INIT_PRODUCER_ID, 6, request).get();

        assertThat(ErrorCode.of(response.errorCode())).isEqualTo(expected);
        assertThat(response.producerId() == -1).isEqualTo(expected != ErrorCode.NONE);
    }

    @Test
    void epochExhaustionAssignsNewProducerId() {
        Producer last = producerAtEpoch(old, LAST_EPOCH);

        Producer next = producer(old.sendInit(last));
        assertThat(next.id()).isNotEqualTo(last.id());
        assertThat(next.epoch()).isZero();
        assertThat(producer(old.sendInit(last))).isEqualTo(next);
        assertThat(old.init()).isEqualTo(new Producer(next.id(), 1));
    }

    /// Returns a producer whose epoch has been bumped to `epoch`.
    private static Producer producerAtEpoch(TransactionScenario scenario, short epoch) {
        Producer producer = scenario.init();
        while (producer.epoch() < epoch) {
            producer = scenario.init();
        }
        return producer;
    }

    @Test
    void ignoresTransactionMarkerInItsLog() {
        Producer producer = scenario.init();
        scenario.add(producer, P);

        scenario.replayMarker(producer.id());

        assertThat(scenario.state()).isEqualTo("Ongoing");
    }

    @Test
    void revertsEpochBumpWhenAppendFails() {
        Producer first = scenario.init();
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);

        assertThat(error(scenario.sendInit(null))).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(error(scenario.sendInit(null))).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        scenario.failAppends(null);

        assertThat(scenario.init()).isEqualTo(new Producer(first.id(), 1));
    }

    @Test
    void initFailsWhenProducerIdAllocationFails() {
        scenario.failProducerIds(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);

        assertThat(error(scenario.sendInit(null)))
                .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(scenario.log()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void newProducerAbortsOpenTransactionAndWaitsForMarkers(int transactionVersion) {
        var scenario = new TransactionScenario(transactionVersion);
        Producer first = scenario.init();
        scenario.add(first, P);
        scenario.completeMarkers(false);

        var second = scenario.sendInit(null);
        assertThat(second.isDone()).isFalse();
        assertThat(scenario.state()).isEqualTo("PrepareAbort");
        scenario.completeMarkers(true);

        assertThat(producer(second)).isEqualTo(new Producer(first.id(), 2));
        assertThat(scenario.markers())
                .singleElement()
                .satisfies(sent -> {
                    assertThat(sent.committed()).isFalse();
                    assertThat(sent.producerEpoch()).isEqualTo((short) 1);
                });
    }

    @Test
    void fencedProducerCannotAbortNewTransaction() {
        Producer first = scenario.init();
        Producer second = scenario.init();
        scenario.add(second, P);

        assertThat(error(scenario.sendInit(first))).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scenario.state()).isEqualTo("Ongoing");
    }

    @Test
    void waitingInitTimesOutWithConcurrentTransactions() {
        Producer first = scenario.init();
        scenario.add(first, P);
        scenario.completeMarkers(false);

        var second = scenario.sendInit(null);
        scenario.advance(CompletionWaiters.CLIENT_WAIT_MS - 1);
        assertThat(second.isDone()).isFalse();
        scenario.advance(1);
        assertThat(error(second)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);

        scenario.completeMarkers(true);
        assertThat(scenario.init()).isEqualTo(new Producer(first.id(), 2));
    }

    @Test
    void unloadFailsWaitingRequestsWithNotCoordinator() {
        scenario.add(scenario.init(), P);
        scenario.completeMarkers(false);
        var waiting = scenario.sendInit(null);

        scenario.unload();

        assertThat(error(waiting)).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    // AddPartitionsToTxn and AddOffsetsToTxn.

    @Test
    void addsPartitionsOnlyForCurrentProducer() {
        assertThat(old.add(new Producer(1, 0), P)).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
        Producer producer = old.init();
        assertThat(old.add(new Producer(1, 0), P)).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
        var later = new Producer(producer.id(), 1);
        assertThat(added(old.sendAdd(2, later, P))).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(added(old.sendAdd(1, later, P))).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);

        assertThat(old.add(producer, P)).isEqualTo(ErrorCode.NONE);
        assertThat(old.add(producer, Q)).isEqualTo(ErrorCode.NONE);
        int records = old.log().size();
        assertThat(old.add(producer, P)).isEqualTo(ErrorCode.NONE);
        assertThat(old.log()).hasSize(records);
        assertThat(old.describe("x").topics()).extracting(t -> t.topic()).containsExactly("t", "u");
    }

    @Test
    void addOffsetsAddsConsumerOffsetsPartition() {
        Producer producer = old.init();
        var request =
                new AddOffsetsToTxnRequest()
                        .transactionalId("x")
                        .producerId(producer.id())
                        .producerEpoch(producer.epoch())
                        .groupId("seven77");

        assertThat(old.send(Apis.ADD_OFFSETS_TO_TXN, 4, request).get().errorCode()).isZero();
        old.end(producer, true);

        assertThat(old.markers().getFirst().partitions())
                .containsExactly(new TopicPartition("__consumer_offsets", 7));
    }

    @Test
    void nextTransactionWaitsForCompletionAndSharesItsBatch() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.completeMarkers(false);
        Producer next = scenario.end(producer, true);

        var addition = scenario.sendAddFromLocalBroker(next, false, Q);
        assertThat(addition.isDone()).isFalse();
        int batches = scenario.batches();
        scenario.completeMarkers(true);

        assertThat(added(addition)).isEqualTo(ErrorCode.NONE);
        assertThat(scenario.batches()).isEqualTo(batches + 1);
        assertThat(scenario.states())
                .containsExactly(EMPTY, ONGOING, PREPARE_COMMIT, COMPLETE_COMMIT, ONGOING);
        assertThat(scenario.describe("x").topics()).extracting(t -> t.topic()).containsExactly("u");
    }

    @Test
    void brokerRequestTimesOutSoonerThanClientRequest() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.completeMarkers(false);
        Producer next = scenario.end(producer, true);

        var addition = scenario.sendAddFromLocalBroker(next, false, Q);
        scenario.advance(TransactionScenario.BROKER_WAIT_MS);

        assertThat(added(addition)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    }

    @Test
    void remoteBrokerGetsConcurrentTransactionsImmediately() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.completeMarkers(false);
        Producer next = scenario.end(producer, true);

        assertThat(added(scenario.sendAddFromRemoteBroker(next, Q)))
                .isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    }

    @Test
    void failedVerificationUsesAnErrorThatTheBrokerKnows() {
        Producer producer = old.init();

        assertThat(added(old.sendVerification(4, producer, P)))
                .isEqualTo(ErrorCode.INVALID_TXN_STATE);
        assertThat(added(old.sendVerification(5, producer, P)))
                .isEqualTo(ErrorCode.TRANSACTION_ABORTABLE);
    }

    @Test
    void verifiesOnlyPartitionsInTransaction() {
        Producer producer = old.init();
        var unknownProducer = new Producer(1, 0);
        assertThat(added(old.sendAddFromLocalBroker(unknownProducer, true, P)))
                .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
        assertThat(added(old.sendAddFromLocalBroker(new Producer(producer.id(), 1), true, P)))
                .isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(added(old.sendAddFromLocalBroker(producer, true, P)))
                .isEqualTo(ErrorCode.TRANSACTION_ABORTABLE);
        old.add(producer, P);
        assertThat(added(old.sendAddFromLocalBroker(producer, true, P))).isEqualTo(ErrorCode.NONE);
        assertThat(added(old.sendAddFromLocalBroker(producer, true, Q)))
                .isEqualTo(ErrorCode.TRANSACTION_ABORTABLE);

        old.completeMarkers(false);
        old.end(producer, true);
        assertThat(added(old.sendAddFromLocalBroker(producer, true, P)))
                .isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
    }

    // EndTxn.

    @Test
    void endTxnRespondsAfterReplicationAndBeforeMarkers() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.completeMarkers(false);
        scenario.setAutoCommit(false);

        var end = scenario.sendEnd(5, producer, true);
        assertThat(end.isDone()).isFalse();
        assertThat(scenario.markers()).isEmpty();
        scenario.setAutoCommit(true);

        assertThat(end.get().errorCode()).isZero();
        assertThat(scenario.markers()).hasSize(1);
        assertThat(scenario.state()).isEqualTo("PrepareCommit");
        assertThat(scenario.endError(5, producer, true))
                .isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        scenario.completeMarkers(true);
        assertThat(scenario.state()).isEqualTo("CompleteCommit");
    }

    /// A deposed coordinator cannot commit, and has missed the start of the transaction.
    @Test
    void rejectsCommitWithoutTransactionOnlyAfterAWriteIsCommitted() {
        Producer producer = scenario.init();
        scenario.setAutoCommit(false);

        var end = scenario.sendEnd(5, producer, true);
        assertThat(end.isDone()).isFalse();
        scenario.setAutoCommit(true);

        assertThat(end.get().errorCode()).isEqualTo(ErrorCode.INVALID_TXN_STATE.code());
        assertThat(scenario.state()).isEqualTo("Empty");
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0, 1", "1, 0"})
    void failsVerificationOfNewerStateOnlyAfterAWriteIsCommitted(int laterIds, int laterEpochs) {
        Producer producer = old.init();
        old.setAutoCommit(false);

        var verification =
                old.sendVerification(
                        5,
                        new Producer(producer.id() + laterIds, producer.epoch() + laterEpochs),
                        P);
        assertThat(verification.isDone()).isFalse();
        old.setAutoCommit(true);

        assertThat(added(verification)).isNotEqualTo(ErrorCode.NONE);
    }

    @Test
    void rejectsAnUnknownTransactionalIdOnlyAfterAWriteIsCommitted() {
        old.setAutoCommit(false);

        var verification = old.sendVerification(5, new Producer(7, 0), P);
        assertThat(verification.isDone()).isFalse();
        old.setAutoCommit(true);

        assertThat(added(verification)).isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    }

    @Test
    void fencesAReplacedProducerWithoutAWrite() {
        Producer replaced = old.init();
        old.init();
        old.setAutoCommit(false);

        assertThat(added(old.sendVerification(5, replaced, P)))
                .isEqualTo(ErrorCode.PRODUCER_FENCED);
    }

    @Test
    void endTxnBeforeVersion5DoesNotBumpEpoch() {
        Producer producer = old.init();
        assertThat(old.endError(4, producer, true)).isEqualTo(ErrorCode.INVALID_TXN_STATE);
        assertThat(old.endError(4, producer, false)).isEqualTo(ErrorCode.INVALID_TXN_STATE);
        old.add(producer, P);
        assertThat(old.endError(4, new Producer(1, 0), true))
                .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
        var later = new Producer(producer.id(), 1);
        assertThat(old.endError(4, later, true)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(old.endError(1, later, true)).isEqualTo(ErrorCode.INVALID_PRODUCER_EPOCH);

        var response = old.sendEnd(4, producer, true).get();
        assertThat(response.producerId()).isEqualTo(-1);
        assertThat(response.producerEpoch()).isEqualTo((short) -1);
        assertThat(old.markers().getFirst().producerEpoch()).isEqualTo((short) 0);
        assertThat(old.endError(4, producer, true)).isEqualTo(ErrorCode.NONE);
        assertThat(old.endError(4, producer, false)).isEqualTo(ErrorCode.INVALID_TXN_STATE);

        old.add(producer, P);
        old.end(producer, false);
        assertThat(old.endError(4, producer, false)).isEqualTo(ErrorCode.NONE);
        assertThat(old.endError(4, producer, true)).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    }

    /// The cases follow the table in Kafka's `TransactionCoordinator`. A retry carries the previous
    /// epoch.
    @ParameterizedTest
    @CsvSource({
        "Empty, false, true, PRODUCER_FENCED, 0",
        "Empty, false, false, NONE, 1",
        "Empty, true, true, PRODUCER_FENCED, 0",
        "Empty, true, false, INVALID_TXN_STATE, 0",
        "CompleteAbort, false, true, NONE, 0",
        "CompleteAbort, false, false, NONE, 1",
        "CompleteAbort, true, true, PRODUCER_FENCED, 0",
        "CompleteAbort, true, false, INVALID_TXN_STATE, 0",
        "CompleteCommit, false, true, INVALID_TXN_STATE, 0",
        "CompleteCommit, false, false, NONE, 1",
        "CompleteCommit, true, true, NONE, 0",
        "CompleteCommit, true, false, INVALID_TXN_STATE, 0"
    })
    void endTxnWithoutOngoingTransaction(
            String state, boolean commit, boolean retry, ErrorCode expected, int bumps) {
        scenario.init();
        Producer now = scenario.init();
        if (!state.equals("Empty")) {
            scenario.add(now, P);
            now = scenario.end(now, state.equals("CompleteCommit"));
        }
        assertThat(scenario.state()).isEqualTo(state);
        var requester = retry ? new Producer(now.id(), now.epoch() - 1) : now;

        var response = scenario.sendEnd(5, requester, commit).get();

        assertThat(ErrorCode.of(response.errorCode())).isEqualTo(expected);
        assertThat(scenario.describe("x").producerEpoch()).isEqualTo((short) (now.epoch() + bumps));
        if (expected == ErrorCode.NONE) {
            assertThat(response.producerEpoch()).isEqualTo((short) (now.epoch() + bumps));
        }
    }

    @Test
    void endTxnAtLastEpochAssignsNewProducerId() {
        Producer last = producerAtEpoch(scenario, LAST_EPOCH);
        scenario.add(last, P);
        scenario.completeMarkers(false);

        Producer next = scenario.end(last, true);
        assertThat(next.id()).isNotEqualTo(last.id());
        assertThat(next.epoch()).isZero();
        assertThat(scenario.markers().getFirst().producerId()).isEqualTo(last.id());
        assertThat(scenario.markers().getFirst().producerEpoch()).isEqualTo(Short.MAX_VALUE);

        var addition = scenario.sendAddFromLocalBroker(next, false, P);
        scenario.completeMarkers(true);
        assertThat(added(addition)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void endTxnAtLastEpochCanBeRetried() {
        Producer last = producerAtEpoch(scenario, LAST_EPOCH);
        scenario.add(last, P);

        Producer next = scenario.end(last, true);

        assertThat(scenario.end(last, true)).isEqualTo(next);
        assertThat(scenario.endError(5, last, false)).isEqualTo(ErrorCode.INVALID_TXN_STATE);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void revertsEndTxnWhenAppendFails(int transactionVersion) {
        var scenario = new TransactionScenario(transactionVersion);
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(scenario.endError(transactionVersion == 2 ? 5 : 4, producer, true))
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        assertThat(error(scenario.sendInit(null))).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
        scenario.failAppends(null);

        assertThat(scenario.state()).isEqualTo("Ongoing");
        assertThat(scenario.markers()).isEmpty();
        scenario.end(producer, true);
        assertThat(scenario.state()).isEqualTo("CompleteCommit");
    }

    // Markers.

    @Test
    void retriesMarkersUntilAllPartitionsSucceed() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.add(producer, Q);
        scenario.setMarkerError(P, ErrorCode.NOT_LEADER_OR_FOLLOWER);

        scenario.end(producer, true);
        scenario.advance(60_000);
        assertThat(scenario.state()).isEqualTo("PrepareCommit");
        scenario.setMarkerError(P, ErrorCode.NONE);
        scenario.advance(1_000);

        assertThat(scenario.state()).isEqualTo("CompleteCommit");
        assertThat(scenario.markers()).hasSizeBetween(60, 80);
        assertThat(scenario.markers().subList(1, scenario.markers().size()))
                .allSatisfy(retry -> assertThat(retry.partitions()).containsExactly(P));
    }

    @ParameterizedTest
    @ValueSource(strings = {"INVALID_PRODUCER_EPOCH", "UNSUPPORTED_FOR_MESSAGE_FORMAT"})
    void skipsPartitionAfterFatalMarkerError(ErrorCode error) {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.setMarkerError(P, error);

        scenario.end(producer, false);

        assertThat(scenario.state()).isEqualTo("CompleteAbort");
    }

    @Test
    void completesOnceDespiteDuplicateMarkerResponses() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.completeMarkers(false);
        Producer next = scenario.end(producer, true);
        var addition = scenario.sendAddFromLocalBroker(next, false, Q);

        scenario.completeMarkersTwice();

        assertThat(added(addition)).isEqualTo(ErrorCode.NONE);
        assertThat(scenario.states()).containsOnlyOnce(COMPLETE_COMMIT);
        assertThat(scenario.state()).isEqualTo("Ongoing");
    }

    @Test
    void retriesCompletionAfterFailedAppend() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.completeMarkers(false);
        Producer next = scenario.end(producer, true);
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        scenario.completeMarkers(true);
        assertThat(scenario.state()).isEqualTo("PrepareCommit");

        scenario.failAppends(null);
        scenario.advance(1_000);

        assertThat(scenario.state()).isEqualTo("CompleteCommit");
        assertThat(scenario.markers()).hasSize(1);
        assertThat(scenario.add(next, P)).isEqualTo(ErrorCode.NONE);
    }

    // Failover.

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void newCoordinatorCompletesPreparedTransaction(boolean commit) {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.completeMarkers(false);
        Producer next = scenario.end(producer, commit);

        TransactionScenario after = scenario.failover();

        assertThat(after.markers())
                .containsExactly(
                        new TransactionMarkers(
                                producer.id(), (short) 1, 1, commit, (short) 2, List.of(P)));
        assertThat(after.state()).isEqualTo(commit ? "CompleteCommit" : "CompleteAbort");
        assertThat(after.end(producer, commit)).isEqualTo(next);
        assertThat(after.add(next, P)).isEqualTo(ErrorCode.NONE);
    }

    /// Another coordinator may not have the record and could end the transaction differently.
    @Test
    void sendsNoMarkersAfterFailoverUntilLoadedPrepareIsReplicated() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.setAutoCommit(false);
        scenario.sendEnd(5, producer, true);

        TransactionScenario after = scenario.failover(1);
        assertThat(after.markers()).isEmpty();
        after.setAutoCommit(true);

        assertThat(after.markers()).hasSize(1);
        assertThat(after.state()).isEqualTo("CompleteCommit");
    }

    @Test
    void sendsNoMarkersAfterFailoverUntilNewPrepareIsReplicated() {
        Producer producer = scenario.init();
        scenario.setAutoCommit(false);
        scenario.sendAddFromLocalBroker(producer, false, P);

        TransactionScenario after = scenario.failover(1);
        int found = after.log().size();
        after.sendEnd(5, producer, true);
        after.commitUntil(found);
        assertThat(after.markers()).isEmpty();
        after.setAutoCommit(true);

        assertThat(after.markers()).hasSize(1);
        assertThat(after.state()).isEqualTo("CompleteCommit");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void everyStateSurvivesFailover(int transactionVersion) {
        var scenario = new TransactionScenario(transactionVersion);
        Producer producer = scenario.init();
        assertThat(scenario.failover().state()).isEqualTo("Empty");
        scenario.add(producer, P);
        TransactionScenario ongoing = scenario.failover();
        assertThat(ongoing.describe("x")).isEqualTo(scenario.describe("x"));
        assertThat(ongoing.add(producer, Q)).isEqualTo(ErrorCode.NONE);
        Producer next = scenario.end(producer, true);
        TransactionScenario complete = scenario.failover();
        assertThat(complete.describe("x")).isEqualTo(scenario.describe("x"));
        assertThat(complete.add(next, P)).isEqualTo(ErrorCode.NONE);
        assertThat(complete.markers()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "1, 32766", "2, 32766"})
    void initCanBeRetriedAfterFailover(int transactionVersion, short epoch) {
        var scenario = new TransactionScenario(transactionVersion);
        Producer before = producerAtEpoch(scenario, epoch);
        Producer bumped = producer(scenario.sendInit(before));

        TransactionScenario next = scenario.failover();

        assertThat(producer(next.sendInit(before))).isEqualTo(bumped);
        next.init();
        assertThat(error(next.failover().sendInit(before))).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(error(next.failover().sendInit(bumped))).isEqualTo(ErrorCode.PRODUCER_FENCED);
    }

    // Timeouts and expiration.

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void abortsTimedOutTransactionAndFencesProducer(int transactionVersion) {
        var scenario = new TransactionScenario(transactionVersion);
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.setClockBack(3_600_000);

        scenario.advance(TIMEOUT_MS - 1);
        assertThat(scenario.state()).isEqualTo("Ongoing");
        scenario.advance(1);

        assertThat(scenario.state()).isEqualTo("CompleteAbort");
        assertThat(scenario.add(producer, P)).isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scenario.states())
                .containsExactly(EMPTY, ONGOING, PREPARE_ABORT, COMPLETE_ABORT);
    }

    /// At the last epoch, the abort also replaces the producer ID.
    @ParameterizedTest
    @CsvSource({"1, 0", "2, 0", "1, 32766", "2, 32766"})
    void fencesEveryRequestAfterATimeout(int transactionVersion, short epoch) {
        var scenario = new TransactionScenario(transactionVersion);
        Producer producer = producerAtEpoch(scenario, epoch);
        scenario.add(producer, P);
        scenario.advance(TIMEOUT_MS);
        var addOffsets =
                new AddOffsetsToTxnRequest()
                        .transactionalId("x")
                        .producerId(producer.id())
                        .producerEpoch(producer.epoch())
                        .groupId("g");

        assertThat(
                        List.of(
                                scenario.endError(5, producer, true),
                                scenario.endError(4, producer, true),
                                scenario.endError(4, producer, false),
                                added(scenario.sendAdd(3, producer, P)),
                                added(scenario.sendAddFromLocalBroker(producer, false, P)),
                                added(scenario.sendAddFromLocalBroker(producer, true, P)),
                                ErrorCode.of(
                                        scenario.send(Apis.ADD_OFFSETS_TO_TXN, 3, addOffsets)
                                                .get()
                                                .errorCode())))
                .containsOnly(ErrorCode.PRODUCER_FENCED);
        assertThat(scenario.state()).isEqualTo("CompleteAbort");
    }

    @ParameterizedTest
    @ValueSource(shorts = {0, LAST_EPOCH})
    void producerOfVersionTwoContinuesAfterATimeout(short epoch) {
        Producer producer = producerAtEpoch(scenario, epoch);
        scenario.add(producer, P);
        scenario.advance(TIMEOUT_MS);

        Producer next = scenario.end(producer, false);

        assertThat(producer(scenario.sendInit(producer))).isEqualTo(next);
        assertThat(scenario.add(next, P)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void retriesTimeoutAbortAfterFailedAppend() {
        scenario.add(scenario.init(), P);
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        scenario.advance(TIMEOUT_MS + 5_000);
        assertThat(scenario.state()).isEqualTo("Ongoing");

        scenario.failAppends(null);
        scenario.advance(1_000);

        assertThat(scenario.state()).isEqualTo("CompleteAbort");
        assertThat(scenario.describe("x").producerEpoch()).isEqualTo((short) 1);
    }

    @Test
    void transactionStillTimesOutAfterFailedEndTxnAppend() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.setAutoAppend(false);
        scenario.sendEnd(5, producer, true);
        scenario.advance(TIMEOUT_MS);
        scenario.failAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
        scenario.setAutoAppend(true);
        assertThat(scenario.state()).isEqualTo("Ongoing");

        scenario.failAppends(null);
        scenario.advance(1_000);

        assertThat(scenario.state()).isEqualTo("CompleteAbort");
    }

    @Test
    void timeoutCountsFromTransactionStartAfterFailover() {
        scenario.add(scenario.init(), P);
        scenario.advance(20_000);

        TransactionScenario after = scenario.failover();
        after.advance(TIMEOUT_MS - 20_001);
        assertThat(after.state()).isEqualTo("Ongoing");
        after.advance(1);

        assertThat(after.state()).isEqualTo("CompleteAbort");
    }

    @Test
    void timeoutRestartsForEachTransaction() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.advance(TIMEOUT_MS - 1);
        scenario.add(scenario.end(producer, true), P);

        scenario.advance(TIMEOUT_MS - 1);

        assertThat(scenario.state()).isEqualTo("Ongoing");
    }

    @Test
    void expiresIdleTransactionalIds() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.end(producer, true);
        scenario.advance(TransactionScenario.EXPIRATION_MS - 3_600_000L);
        assertThat(scenario.state()).isEqualTo("CompleteCommit");

        scenario.advance(2 * 3_600_000L);

        assertThat(ErrorCode.of(scenario.describe("x").errorCode()))
                .isEqualTo(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
        assertThat(scenario.states()).endsWith(COMPLETE_COMMIT, DEAD);
        assertThat(ErrorCode.of(scenario.failover().describe("x").errorCode()))
                .isEqualTo(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
    }

    @Test
    void expiresMoreIdsThanFitIntoOneBatch() {
        List<String> ids = IntStream.range(0, 20).mapToObj(i -> i + "x".repeat(10_000)).toList();
        for (String id : ids) {
            var request = new InitProducerIdRequest().transactionalId(id).transactionTimeoutMs(1);
            producer(scenario.send(Apis.INIT_PRODUCER_ID, 5, request));
        }

        scenario.advance(TransactionScenario.EXPIRATION_MS + 3_600_000L);

        assertThat(list(new ListTransactionsRequest()).transactionStates()).isEmpty();
    }

    // ListTransactions and DescribeTransactions.

    private ListTransactionsResponse list(ListTransactionsRequest request) {
        return scenario.send(Apis.LIST_TRANSACTIONS, 2, request).get();
    }

    @Test
    void listTransactionsAppliesFilters() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.advance(5_000);

        var open = new ListTransactionsRequest().stateFilters(List.of("Ongoing", "Lost"));
        assertThat(list(open).transactionStates())
                .extracting(t -> t.transactionalId())
                .containsExactly("x");
        assertThat(list(open).unknownStateFilters()).containsExactly("Lost");
        for (var none :
                List.of(
                        new ListTransactionsRequest().stateFilters(List.of("Lost")),
                        new ListTransactionsRequest().stateFilters(List.of("Empty")),
                        new ListTransactionsRequest().producerIdFilters(List.of(7L)),
                        new ListTransactionsRequest().durationFilter(5_000))) {
            assertThat(list(none).transactionStates()).as("%s", none).isEmpty();
        }
        for (var all :
                List.of(
                        new ListTransactionsRequest().producerIdFilters(List.of(producer.id())),
                        new ListTransactionsRequest().durationFilter(4_999))) {
            assertThat(list(all).transactionStates()).as("%s", all).hasSize(1);
        }
    }

    @Test
    void describeRejectsEmptyAndUnknownTransactionalId() {
        assertThat(ErrorCode.of(scenario.describe("").errorCode()))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(ErrorCode.of(scenario.describe("nobody").errorCode()))
                .isEqualTo(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND);
    }

    @Test
    void newProducerIdSurvivesFailoversBeforeAndAfterCompletion() {
        Producer last = producerAtEpoch(scenario, LAST_EPOCH);
        scenario.add(last, P);
        scenario.completeMarkers(false);
        Producer next = scenario.end(last, true);

        TransactionScenario after = scenario.failover().failover();

        assertThat(after.end(last, true)).isEqualTo(next);
        assertThat(after.add(next, P)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void emptyAbortDuringCommitNeitherFencesProducerNorChangesOutcome() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.completeMarkers(false);
        Producer next = scenario.end(producer, true);

        assertThat(scenario.endError(5, next, false)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);

        scenario.completeMarkers(true);
        assertThat(scenario.endError(5, next, false)).isEqualTo(ErrorCode.NONE);
        assertThat(scenario.markers()).singleElement().matches(TransactionMarkers::committed);
    }

    @Test
    void verificationSucceedsWhileAnotherPartitionIsBeingAdded() {
        Producer producer = old.init();
        old.add(producer, P);
        old.setAutoCommit(false);
        old.sendAdd(3, producer, Q);

        var verification = old.sendVerification(5, producer, P);
        old.setAutoCommit(true);

        assertThat(added(verification)).isEqualTo(ErrorCode.NONE);
    }
}
