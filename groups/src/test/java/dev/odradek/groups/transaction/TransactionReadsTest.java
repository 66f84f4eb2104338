package dev.odradek.groups.transaction;

import static dev.odradek.groups.transaction.TransactionScenario.P;
import static dev.odradek.groups.transaction.TransactionScenario.Q;
import static dev.odradek.groups.transaction.TransactionScenario.added;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.transaction.TransactionScenario.Producer;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.InitProducerIdRequest;
import dev.odradek.wire.message.ListTransactionsRequest;
import dev.odradek.wire.message.ListTransactionsResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests the reads of a transaction coordinator whose latest records are not replicated.
class TransactionReadsTest {
    private static final int COMMIT_TIMEOUT_MS = 30_000;

    private final TransactionScenario scenario = new TransactionScenario(1);
    private final Producer producer = scenario.init();

    @Test
    void hidesANewIdAndANewTransaction() {
        scenario.setAutoCommit(false);
        initOther();
        scenario.sendAdd(3, producer, P);

        assertThat(scenario.state()).isEqualTo("Empty");
        assertThat(scenario.describe("other").errorCode())
                .isEqualTo(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND.code());
        assertThat(list(scenario).get().transactionStates()).hasSize(1);

        scenario.setAutoCommit(true);
        assertThat(scenario.state()).isEqualTo("Ongoing");
        assertThat(list(scenario).get().transactionStates()).hasSize(2);
    }

    @Test
    void verificationWaitsOnlyForItsOwnTransaction() {
        scenario.add(producer, P);
        scenario.setAutoCommit(false);
        initOther();
        assertThat(added(scenario.sendVerification(5, producer, P))).isEqualTo(ErrorCode.NONE);

        scenario.sendAdd(3, producer, Q);
        var verification = scenario.sendVerification(5, producer, Q);
        assertThat(verification.isDone()).isFalse();
        scenario.setAutoCommit(true);

        assertThat(added(verification)).isEqualTo(ErrorCode.NONE);
    }

    /// The predecessor may have acknowledged the last record.
    @Test
    void onlyAnOverviewMayMissRecordsAboveTheHighWatermarkOfANewCoordinator() {
        initOther();
        TransactionScenario next = scenario.failover(1);
        assertThat(next.state()).isEqualTo("Empty");
        var overview = list(next);
        var search = list(next, producer.id() + 1);
        var describe = new DescribeTransactionsRequest().transactionalIds(List.of("other"));
        var described = next.send(Apis.DESCRIBE_TRANSACTIONS, 0, describe);
        assertThat(overview.isDone()).isFalse();

        next.advance(COMMIT_TIMEOUT_MS);

        assertThat(overview.get().transactionStates()).hasSize(1);
        assertThat(search.get().errorCode()).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
        assertThat(described.get().transactionStates().getFirst().errorCode())
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE.code());
    }

    private void initOther() {
        var request =
                new InitProducerIdRequest()
                        .transactionalId("other")
                        .transactionTimeoutMs(TransactionScenario.TIMEOUT_MS);
        scenario.send(Apis.INIT_PRODUCER_ID, 4, request);
    }

    private static CapturedResponse<ListTransactionsResponse> list(
            TransactionScenario coordinator, Long... producerIds) {
        var request = new ListTransactionsRequest().producerIdFilters(List.of(producerIds));
        return coordinator.send(Apis.LIST_TRANSACTIONS, 1, request);
    }
}
