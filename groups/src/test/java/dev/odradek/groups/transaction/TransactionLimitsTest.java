package dev.odradek.groups.transaction;

import static dev.odradek.groups.transaction.TransactionScenario.P;
import static dev.odradek.groups.transaction.TransactionScenario.Q;
import static dev.odradek.groups.transaction.TransactionScenario.added;
import static dev.odradek.groups.transaction.TransactionScenario.producer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.transaction.TransactionScenario.Producer;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.coordinator.TransactionLogValue;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.ListTransactionsRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The coordinator at the limits of its epochs, timeouts, filters and versions.
class TransactionLimitsTest {
    private static final Producer EXHAUSTED = new Producer(7, TransactionMetadata.LAST_EPOCH);

    private final TransactionScenario scenario = new TransactionScenario(2);

    @Test
    void initAtTheLastEpochAssignsOneNewProducerIdAndCanBeRetried() {
        TransactionScenario last = atLastEpoch();

        Producer next = producer(last.sendInit(EXHAUSTED));

        assertThat(next).isEqualTo(new Producer(1_000, 0));
        assertThat(producer(last.sendInit(EXHAUSTED))).isEqualTo(next);
        assertThat(TransactionScenario.error(last.sendInit(new Producer(8, EXHAUSTED.epoch()))))
                .isEqualTo(ErrorCode.PRODUCER_FENCED);
    }

    @Test
    void commitAtTheLastEpochFailsUntilAProducerIdIsAvailable() {
        TransactionScenario last = atLastEpoch();
        last.add(EXHAUSTED, P);
        last.failProducerIds(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(last.endError(5, EXHAUSTED, true))
                .isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(last.state()).isEqualTo("Ongoing");

        last.failProducerIds(null);

        assertThat(last.end(EXHAUSTED, true)).isEqualTo(new Producer(1_000, 0));
        assertThat(last.state()).isEqualTo("CompleteCommit");
    }

    @ParameterizedTest
    @CsvSource({"4, 0", "5, 1"})
    void endTxnBumpsTheEpochFromVersion5(int version, short epoch) {
        Producer producer = scenario.init();
        scenario.add(producer, P);

        assertThat(scenario.endError(version, producer, true)).isEqualTo(ErrorCode.NONE);

        assertThat(scenario.describe("x").producerEpoch()).isEqualTo(epoch);
        assertThat(scenario.state()).isEqualTo("CompleteCommit");
    }

    @Test
    void writesOnlyAdditionsThatChangeTheTransactionAndTimesOutFromTheFirst() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.add(producer, P);
        assertThat(scenario.batches()).isEqualTo(2);
        scenario.advance(TransactionScenario.TIMEOUT_MS - 1);
        scenario.setClockBack(TransactionScenario.TIMEOUT_MS);
        scenario.add(producer, Q);

        scenario.advance(1);

        assertThat(scenario.state()).isEqualTo("CompleteAbort");
        assertThat(scenario.markers().getFirst().partitions()).containsExactly(P, Q);
    }

    @Test
    void additionOfTheLocalBrokerWaitsForTheCompletion() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.completeMarkers(false);
        var addition = scenario.sendAddFromLocalBroker(scenario.end(producer, true), false, Q);
        assertThat(addition.isDone()).isFalse();

        scenario.completeMarkers(true);

        assertThat(added(addition)).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void retriesAMarkerAsOftenAsItFails() {
        Producer producer = scenario.init();
        scenario.add(producer, P);
        scenario.setMarkerError(P, ErrorCode.NOT_ENOUGH_REPLICAS);
        scenario.end(producer, true);
        scenario.advance(10_000);

        scenario.setMarkerError(P, ErrorCode.NONE);
        scenario.advance(10_000);

        assertThat(scenario.state()).isEqualTo("CompleteCommit");
    }

    @ParameterizedTest
    @CsvSource({"0, TRANSACTIONAL_ID_NOT_FOUND", "1, NONE"})
    void expiresAnIdThatHasBeenIdleForExactlyTheExpirationTime(
            long initializedAtMs, ErrorCode error) {
        scenario.advance(initializedAtMs);
        scenario.init();

        scenario.advance(TransactionScenario.EXPIRATION_MS - initializedAtMs);

        assertThat(scenario.describe("x").errorCode()).isEqualTo(error.code());
    }

    @ParameterizedTest
    @CsvSource({"-1, 1", "0, 0"})
    void durationFilterOfZeroOmitsATransactionThatHasJustBegun(long filterMs, int listed) {
        scenario.add(scenario.init(), P);
        var request = new ListTransactionsRequest().durationFilter(filterMs);

        assertThat(scenario.send(Apis.LIST_TRANSACTIONS, 2, request).get().transactionStates())
                .hasSize(listed);
    }

    @ParameterizedTest
    @CsvSource({"2, true, true", "2, false, false", "1, true, false"})
    void reportsEpochBumpsOnlyOnRequest(
            int transactionVersion, boolean isRequested, boolean isReported) {
        scenario.setTransactionVersion(transactionVersion);
        scenario.add(scenario.init(), P);
        var request = new DescribeTransactionsRequest().transactionalIds(List.of("x"));
        if (isRequested) {
            request.unknownTaggedFields(List.of(PrivateTag.EPOCH_BUMPS.field(new byte[0])));
        }

        var described =
                scenario.send(Apis.DESCRIBE_TRANSACTIONS, 0, request)
                        .get()
                        .transactionStates()
                        .getFirst();

        assertThat(PrivateTag.EPOCH_BUMPS.find(described.unknownTaggedFields()) != null)
                .isEqualTo(isReported);
    }

    @ParameterizedTest
    @CsvSource({"-1,", "0, EMPTY", "7, PREPARE_EPOCH_FENCE", "8,"})
    void stateIdOutsideTheKnownRangeHasNoState(byte id, @Nullable TransactionState state) {
        assertThat(TransactionState.of(id)).isEqualTo(state);
    }

    private static TransactionScenario atLastEpoch() {
        return TransactionScenario.loading(
                2,
                new TransactionLogValue()
                        .producerId(EXHAUSTED.id())
                        .producerEpoch(EXHAUSTED.epoch())
                        .transactionTimeoutMs(TransactionScenario.TIMEOUT_MS));
    }
}
