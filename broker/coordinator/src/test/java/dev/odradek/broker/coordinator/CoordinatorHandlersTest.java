package dev.odradek.broker.coordinator;

import static dev.odradek.wire.ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.dispatch.heap.NodeHeap;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ListGroupsResponse;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CoordinatorHandlersTest {
    private final ScriptedRuntime coordinator = new ScriptedRuntime();
    private final TestConnection connection =
            new TestConnection(coordinator.tasks, ListenerRole.BROKER);
    private final ListHandler handler = new ListHandler(coordinator.runtime);

    @Test
    void rejectsTheApiOfADisabledFeature() {
        var disabled = new CoordinatorHandler<>(Apis.HEARTBEAT, coordinator.runtime, () -> false);

        assertThat(connection.call(disabled, 4, new HeartbeatRequest()).errorCode())
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
    }

    @Test
    void listOmitsAShardThatMovesAway() {
        coordinator.write("stays");
        var moving = new MemoryLog(1, 0);
        moving.commits(false);
        moving.append(TestLogs.batch("uncommitted"), VerificationGuard.NONE, 0);
        coordinator.runtime.onElection(moving);
        coordinator.tasks.runDue();
        var list = connection.start(handler, 4, new ListGroupsRequest());

        coordinator.runtime.onResignation(1);
        coordinator.tasks.runDue();

        assertThat(list.get().errorCode()).isZero();
        assertThat(list.get().groups()).extracting(each -> each.groupId()).containsExactly("stays");
    }

    @Test
    void listFailsWithARetriableErrorWhileItDoesNotFitIntoTheHeap() {
        NodeHeap heap = NodeHeap.of(256 * 1024);
        connection.state().limitHeap(heap);
        coordinator.write("x".repeat(20_000));
        assertThat(connection.call(handler, 4, new ListGroupsRequest()).groups()).hasSize(1);
        assertThat(heap.responses().usedBytes()).isZero();

        for (int i = 0; i < 10; i++) {
            coordinator.write(i + "x".repeat(20_000));
        }

        assertThat(connection.call(handler, 4, new ListGroupsRequest()).errorCode())
                .isEqualTo(COORDINATOR_LOAD_IN_PROGRESS.code());
    }

    @ParameterizedTest
    @CsvSource({
        "10, 3, CLIENT_ADDS_PARTITIONS",
        "11, 4, SUPPORTS_ABORTABLE",
        "12, 5, BROKER_ADDS_PARTITIONS"
    })
    void requestVersionDecidesTheTransactionSupport(
            short produce, short txnOffsetCommit, TransactionSupport support) {
        assertThat(TransactionSupport.ofProduce(produce)).isEqualTo(support);
        assertThat(TransactionSupport.ofTxnOffsetCommit(txnOffsetCommit)).isEqualTo(support);
    }

    private static final class ListHandler
            extends AllShardsHandler<ListGroupsRequest, ListGroupsResponse> {
        ListHandler(CoordinatorRuntime<?> coordinator) {
            super(Apis.LIST_GROUPS, coordinator);
        }

        @Override
        protected short errorCode(ListGroupsResponse part) {
            return part.errorCode();
        }

        @Override
        protected int entries(ListGroupsResponse part) {
            return part.groups().size();
        }

        @Override
        protected ListGroupsResponse merge(List<ListGroupsResponse> parts) {
            return new ListGroupsResponse()
                    .groups(parts.stream().flatMap(part -> part.groups().stream()).toList());
        }
    }
}
