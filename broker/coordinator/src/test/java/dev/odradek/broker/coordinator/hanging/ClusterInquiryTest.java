package dev.odradek.broker.coordinator.hanging;

import static dev.odradek.broker.coordinator.hanging.ClusterAfterLoss.WRITTEN_MS;
import static dev.odradek.broker.coordinator.hanging.ProducerLog.PRODUCER;
import static dev.odradek.groups.transaction.TransactionState.EMPTY;
import static dev.odradek.groups.transaction.TransactionState.ONGOING;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.client.RequestFailedException;
import dev.odradek.log.ActiveProducer;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.DescribeTransactionsResponse;
import dev.odradek.wire.message.ListTransactionsResponse;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ClusterInquiryTest {
    private static final ErrorCode LOADING = ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;

    @AutoClose private final ClusterAfterLoss cluster = new ClusterAfterLoss();
    private final ClusterInquiry inquiry = cluster.inquiry;
    private final ProducerLog orders = cluster.ledBy(2);

    @Test
    void describesTheTransactionOfAProducer() {
        cluster.coordinator.log(5, ONGOING, orders);

        assertThat(coordinators().views().values())
                .containsExactly(
                        new CoordinatorView(
                                2,
                                "payments",
                                PRODUCER,
                                (short) 5,
                                true,
                                Set.of(orders.id()),
                                5_000));
    }

    @Test
    void errorOfACoordinatorIsNotTakenForAnUnknownProducer() {
        cluster.coordinator.log(5, EMPTY);

        cluster.intercept(
                ListTransactionsResponse.class, response -> response.errorCode(LOADING.code()));
        assertThat(coordinators().failures())
                .extracting(RequestFailedException::error)
                .containsExactly(LOADING);

        cluster.intercept(
                DescribeTransactionsResponse.class,
                response -> response.transactionStates().getFirst().errorCode(LOADING.code()));
        assertThat(coordinators().failures())
                .extracting(RequestFailedException::error)
                .containsExactly(LOADING);
    }

    @Test
    void fencingFailsIfTheEpochHasChangedMeanwhile() {
        cluster.coordinator.log(3, EMPTY);
        CoordinatorView view = requireNonNull(coordinators().views().get(PRODUCER));
        cluster.coordinator.log(4, ONGOING, orders);

        assertThat(cluster.awaitError(inquiry.fence(view, (short) 5)))
                .isEqualTo(ErrorCode.PRODUCER_FENCED);
        assertThat(cluster.coordinator.producerEpoch()).isEqualTo(4);
    }

    @Test
    void collectsProducerStatesAndTheErrorsOfTheOtherPartitions() {
        orders.write("data5", WRITTEN_MS).write(8, "data0", WRITTEN_MS);
        ProducerLog moved = cluster.ledBy(1);
        ProducerLog offline = cluster.ledBy(PartitionRegistration.NO_LEADER);
        cluster.failDescribeProducers(moved, ErrorCode.NOT_LEADER_OR_FOLLOWER);

        var states = cluster.await(inquiry.statesOf(Set.of(PRODUCER)));

        assertThat(states.byProducer())
                .isEqualTo(
                        Map.of(
                                PRODUCER,
                                Map.of(orders.id(), orders.producer()),
                                ActiveProducer.PLACEHOLDER_ID,
                                Map.of()));
        assertThat(states.failures()).containsOnlyKeys(moved.id(), offline.id());
        assertThat(states.failures().values())
                .extracting(RequestFailedException::error)
                .containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.LEADER_NOT_AVAILABLE);
    }

    private ClusterInquiry.Coordinators coordinators() {
        return cluster.await(inquiry.coordinatorsOf(Set.of(PRODUCER)));
    }
}
