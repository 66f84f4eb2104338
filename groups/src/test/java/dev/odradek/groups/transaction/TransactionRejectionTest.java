package dev.odradek.groups.transaction;

import static dev.odradek.groups.transaction.TransactionScenario.P;
import static dev.odradek.groups.transaction.TransactionScenario.Q;
import static dev.odradek.groups.transaction.TransactionScenario.added;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.transaction.TransactionScenario.Producer;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.coordinator.TransactionLogValue;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The rejections of a coordinator, some of which it first confirms with a write. The transactional
/// ID belongs to producer 7 in epoch 5, which has replaced producer 6.
class TransactionRejectionTest {
    private static final Producer CURRENT = new Producer(7, 5);

    enum Request {
        CLIENT_ADDITION,
        BROKER_ADDITION,
        VERIFICATION,
        COMMIT_IN_SAME_EPOCH,
        COMMIT_WITH_NEW_EPOCH;

        ErrorCode send(TransactionScenario scenario, Producer producer) {
            return switch (this) {
                case CLIENT_ADDITION -> added(scenario.sendAdd(3, producer, P));
                case BROKER_ADDITION -> added(scenario.sendAddFromRemoteBroker(producer, P));
                case VERIFICATION -> added(scenario.sendVerification(5, producer, P));
                case COMMIT_IN_SAME_EPOCH -> scenario.endError(4, producer, true);
                case COMMIT_WITH_NEW_EPOCH -> scenario.endError(5, producer, true);
            };
        }
    }

    @ParameterizedTest
    @CsvSource({
        "7, 4, PRODUCER_FENCED,             0",
        "6, 5, PRODUCER_FENCED,             0",
        "7, 6, PRODUCER_FENCED,             1",
        "8, 5, INVALID_PRODUCER_ID_MAPPING, 1"
    })
    void confirmsARejectionUnlessTheProducerWasReplaced(
            long id, int epoch, ErrorCode error, int writes) {
        for (Request request : Request.values()) {
            TransactionScenario scenario = loaded(TransactionState.ONGOING);

            assertThat(request.send(scenario, new Producer(id, epoch)))
                    .as("%s", request)
                    .isEqualTo(error);
            assertThat(scenario.batches()).as("%s", request).isEqualTo(writes);
            assertThat(scenario.failover().state()).isEqualTo("Ongoing");
        }
    }

    @ParameterizedTest
    @CsvSource({"7, 4, 0", "6, 5, 0", "7, 6, 1", "8, 5, 1"})
    void confirmsARejectedInitUnlessTheProducerWasReplaced(long id, int epoch, int writes) {
        TransactionScenario scenario = loaded(TransactionState.ONGOING);

        assertThat(TransactionScenario.error(scenario.sendInit(new Producer(id, epoch))))
                .isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(scenario.batches()).isEqualTo(writes);
        assertThat(scenario.failover().state()).isEqualTo("Ongoing");
    }

    @ParameterizedTest
    @EnumSource
    void confirmsAnUnknownTransactionalIdWithATombstone(Request request) {
        var scenario = new TransactionScenario(2);

        assertThat(request.send(scenario, CURRENT))
                .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
        assertThat(scenario.log())
                .containsExactly(CoordinatorRecord.tombstone(TransactionMetadata.key("x")));
    }

    @Test
    void confirmsATransactionalIdThatExpiresWhileAProducerIdIsAllocated() {
        var exhausted = new Producer(7, TransactionMetadata.LAST_EPOCH);
        TransactionScenario scenario = loaded(TransactionState.EMPTY, exhausted);
        scenario.allocateProducerIds(false);
        var response = scenario.sendEnd(5, exhausted, false);
        scenario.advance(TransactionScenario.EXPIRATION_MS + 3_600_000L);

        scenario.allocateProducerIds(true);

        assertThat(ErrorCode.of(response.get().errorCode()))
                .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
        assertThat(scenario.states())
                .as("the loaded state, its expiry, and the confirmation")
                .containsExactly(
                        TransactionState.EMPTY, TransactionState.DEAD, TransactionState.DEAD);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CLIENT_ADDITION")
    void retriableRejectionDuringACompletionWritesNothing(Request request) {
        TransactionScenario scenario = loaded(TransactionState.ONGOING);
        scenario.completeMarkers(false);
        scenario.endError(4, CURRENT, true);

        assertThat(request.send(scenario, CURRENT)).isEqualTo(ErrorCode.CONCURRENT_TRANSACTIONS);
        assertThat(scenario.batches()).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "4, COMPLETE_COMMIT, 5, true,  NONE,              0",
        "4, COMPLETE_COMMIT, 5, false, INVALID_TXN_STATE, 1",
        "4, EMPTY,           5, false, INVALID_TXN_STATE, 1",
        "5, COMPLETE_COMMIT, 4, true,  NONE,              0",
        "5, COMPLETE_COMMIT, 4, false, INVALID_TXN_STATE, 0",
        "5, COMPLETE_ABORT,  4, true,  PRODUCER_FENCED,   0",
        "5, COMPLETE_COMMIT, 5, true,  INVALID_TXN_STATE, 1"
    })
    void endTxnWithoutATransactionSucceedsOnlyAsARetry(
            int version,
            TransactionState state,
            int epoch,
            boolean commits,
            ErrorCode error,
            int writes) {
        TransactionScenario scenario = loaded(state);

        assertThat(scenario.endError(version, new Producer(7, epoch), commits)).isEqualTo(error);
        assertThat(scenario.batches()).isEqualTo(writes);
    }

    @ParameterizedTest
    @CsvSource({
        "5, true, NONE, 0",
        "5, false, TRANSACTION_ABORTABLE, 1",
        "4, false, INVALID_TXN_STATE, 1"
    })
    void confirmsOnlyAFailedVerification(
            int version, boolean isAdded, ErrorCode error, int writes) {
        TransactionScenario scenario = loaded(TransactionState.ONGOING);

        assertThat(added(scenario.sendVerification(version, CURRENT, isAdded ? P : Q)))
                .isEqualTo(error);
        assertThat(scenario.batches()).isEqualTo(writes);
    }

    @Test
    void missingProducerIdIsNotTakenForAMissingPredecessor() {
        var scenario = new TransactionScenario(2);
        scenario.init();

        assertThat(scenario.failover().endError(5, new Producer(-1, 0), true))
                .isEqualTo(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
    }

    private static TransactionScenario loaded(TransactionState state) {
        return loaded(state, CURRENT);
    }

    private static TransactionScenario loaded(TransactionState state, Producer producer) {
        var topic =
                new TransactionLogValue.PartitionsSchema()
                        .topic(P.topic())
                        .partitionIds(List.of(P.partition()));
        return TransactionScenario.loading(
                2,
                new TransactionLogValue()
                        .producerId(producer.id())
                        .producerEpoch(producer.epoch())
                        .previousProducerId(6)
                        .transactionTimeoutMs(TransactionScenario.TIMEOUT_MS)
                        .transactionStatus(state.id())
                        .transactionPartitions(
                                state == TransactionState.ONGOING ? List.of(topic) : List.of())
                        .transactionStartTimestampMs(1_000_000)
                        .transactionLastUpdateTimestampMs(1_000_000));
    }
}
