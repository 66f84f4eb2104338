package dev.odradek.broker.console.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.console.api.TransactionVerdicts.State;
import dev.odradek.broker.console.api.TransactionVerdicts.Verdict;
import dev.odradek.broker.console.cluster.PartitionTransactions.Open;
import dev.odradek.broker.console.cluster.TestTopics;
import dev.odradek.broker.console.cluster.TransactionCoordinators;
import dev.odradek.broker.console.cluster.UserRequests;
import dev.odradek.broker.console.usage.ClusterHealth;
import dev.odradek.broker.fixture.ManualClock;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeTransactionsResponse;
import dev.odradek.wire.message.ListTransactionsResponse;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionVerdictsTest {
    private static final Open OPEN = new Open(new TopicPartition("paid", 0), 5, 77, 0, 0);

    /// A coordinator's view of the transaction.
    enum View {
        ONGOING,
        COMPLETE,
        LOADING
    }

    /// Brokers that all claim the transactional ID.
    private record Claimants(List<View> byBroker) implements UserRequests {
        @Override
        @SuppressWarnings("unchecked") // The API determines the type of the response.
        public <Q extends Message, R extends Message> Call<R> send(
                int broker, Api<Q, R> api, Q request) {
            return _ ->
                    (R)
                            (api.equals(Apis.LIST_TRANSACTIONS)
                                    ? listing()
                                    : description(byBroker.get(broker)));
        }
    }

    private static Message listing() {
        var state =
                new ListTransactionsResponse.TransactionState()
                        .transactionalId("checkout")
                        .producerId(OPEN.producerId());
        return new ListTransactionsResponse().transactionStates(List.of(state));
    }

    private static Message description(View view) {
        var state =
                new DescribeTransactionsResponse.TransactionState()
                        .transactionalId("checkout")
                        .producerId(OPEN.producerId());
        var topic =
                new DescribeTransactionsResponse.TopicData().topic("paid").partitions(List.of(0));
        switch (view) {
            case ONGOING -> state.transactionState("Ongoing").topics(List.of(topic));
            case COMPLETE -> state.transactionState("CompleteCommit");
            case LOADING -> state.errorCode(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code());
        }
        return new DescribeTransactionsResponse().transactionStates(List.of(state));
    }

    @ParameterizedTest
    @CsvSource({
        "ONGOING, COMPLETE, RUNNING",
        "COMPLETE, ONGOING, RUNNING",
        "LOADING, COMPLETE, UNKNOWN",
        "COMPLETE, COMPLETE, HANGING"
    })
    void deposedCoordinatorAloneCannotDeclareTransactionHanging(
            View first, View second, State expected) {
        var coordinators =
                new TransactionCoordinators(
                        new Claimants(List.of(first, second)),
                        new ManualClock(),
                        TestTopics.spreadOver(2));

        var verdicts =
                new TransactionVerdicts(coordinators, ClusterHealth.UNKNOWN, false)
                        .of(List.of(OPEN));

        assertThat(verdicts.getOrDefault(OPEN, Verdict.UNKNOWN).state()).isEqualTo(expected);
    }
}
