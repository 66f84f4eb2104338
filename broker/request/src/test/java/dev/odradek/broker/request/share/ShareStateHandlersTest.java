package dev.odradek.broker.request.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.CoordinatorDirectory;
import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.coordinator.ShareCoordinator;
import dev.odradek.broker.coordinator.TestShares;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.request.group.FindCoordinatorHandler;
import dev.odradek.groups.sharestate.ShareStateApi;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.groups.sharestate.ShareStateApis;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateRequest;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the requests that other brokers send to a share coordinator.
class ShareStateHandlersTest {
    private static final Uuid TOPIC_ID = new Uuid(1, 2);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TestConnection connection = new TestConnection(tasks, ListenerRole.BROKER);
    private final ShareCoordinator shares = TestShares.open(clock, tasks, TOPIC_ID);

    private <Q extends Message, R extends Message, P, A> List<ErrorCode> call(
            ShareStateApi<Q, R, P, A> api, String groupId, List<P> partitions) {
        Q request =
                api.request(
                        groupId,
                        partitions.stream().map(each -> new Part<>(TOPIC_ID, each)).toList());
        R response =
                connection.call(
                        new ShareStateHandler<>(api, shares), api.api().highestVersion(), request);
        return api.results(response).stream().map(part -> api.error(part.content())).toList();
    }

    private static InitializeShareGroupStateRequest.PartitionData begin(int partition) {
        return new InitializeShareGroupStateRequest.PartitionData().partition(partition);
    }

    private static WriteShareGroupStateRequest.PartitionData write(int partition, long offset) {
        var batch =
                new WriteShareGroupStateRequest.StateBatch().firstOffset(offset).lastOffset(offset);
        return new WriteShareGroupStateRequest.PartitionData()
                .partition(partition)
                .stateBatches(List.of(batch));
    }

    @Test
    void returnsResultForEachPartition() {
        TestShares.leadAll(shares);
        tasks.runDue();

        assertThat(call(ShareStateApis.INITIALIZE, "g", List.of(begin(1), begin(0), begin(2))))
                .containsExactly(
                        ErrorCode.NONE, ErrorCode.NONE, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void returnsNotCoordinatorIfNotLeader() {
        assertThat(call(ShareStateApis.INITIALIZE, "g", List.of(begin(0))))
                .containsExactly(ErrorCode.NOT_COORDINATOR);
    }

    /// Kafka's brokers send such requests when several writes were queued.
    @Test
    void returnsOneResultForSeveralWritesToPartition() {
        TestShares.leadAll(shares);
        tasks.runDue();
        call(ShareStateApis.INITIALIZE, "g", List.of(begin(0)));

        assertThat(call(ShareStateApis.WRITE, "g", List.of(write(0, 3), write(0, 5), write(1, 0))))
                .containsExactly(ErrorCode.NONE, ErrorCode.INVALID_REQUEST);
        assertThat(
                        call(
                                ShareStateApis.WRITE,
                                "g",
                                List.of(write(0, 3), write(0, 5).stateEpoch(99), write(0, 7))))
                .containsExactly(ErrorCode.FENCED_STATE_EPOCH);
        assertThat(shares.meters().writes().count()).isEqualTo(6);
    }

    @Test
    void returnsEmptyResponseWithoutGroupOrPartitions() {
        assertThat(
                        call(
                                ShareStateApis.READ,
                                "",
                                List.of(new ReadShareGroupStateRequest.PartitionData())))
                .isEmpty();
        assertThat(call(ShareStateApis.READ, "g", List.of())).isEmpty();
    }

    private ErrorCode find(int version, String key) {
        var directory =
                new CoordinatorDirectory() {
                    @Override
                    public LookupResult locate(
                            CoordinatorType type, int partition, String listener) {
                        return new LookupResult.Found(new Endpoint(7, "host", 9092));
                    }

                    @Override
                    public void createTopic(CoordinatorType type) {
                        throw new AssertionError("the topic already exists");
                    }
                };
        var handler = new FindCoordinatorHandler(List.of(shares.runtime()), directory);
        var request = new FindCoordinatorRequest().keyType((byte) 2).coordinatorKeys(List.of(key));
        return ErrorCode.of(
                connection.call(handler, version, request).coordinators().getFirst().errorCode());
    }

    @Test
    void findsCoordinatorOfSharePartition() {
        assertThat(find(6, "a:b:" + TOPIC_ID + ":3")).isEqualTo(ErrorCode.NONE);
        assertThat(find(5, "g:" + TOPIC_ID + ":3")).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "g", "g:t:0", "AAAAAAAAAAEAAAAAAAAAAg:0", "g:::"})
    void rejectsMalformedSharePartitionKey(String key) {
        assertThat(find(6, key)).isEqualTo(ErrorCode.INVALID_REQUEST);
    }
}
