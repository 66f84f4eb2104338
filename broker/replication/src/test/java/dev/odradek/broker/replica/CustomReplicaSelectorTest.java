package dev.odradek.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.ReplicaSelectorPlugin;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.fetch.CustomReplicaSelector;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests fetches from a leader that has a custom replica selector.
@SuppressWarnings("NullAway.Init") // initialized in open()
class CustomReplicaSelectorTest {
    private static final short VERSION = 17;

    /// The calls to the plug-in, which the test runs or leaves blocked.
    private final Queue<Runnable> calls = new ArrayDeque<>();

    private final List<PartitionData> responses = new ArrayList<>();
    private final List<List<ReplicaSelectorPlugin.Replica>> offered = new ArrayList<>();
    private int choice = 3;
    private ReplicaCluster cluster;
    private CustomReplicaSelector selector;

    private record ManualPool(String name, Queue<Runnable> calls) implements WorkerPool, Tasks {
        @Override
        public void execute(Runnable task) {
            calls.add(task);
        }

        @Override
        public TaskQueue queue(String queueName, int capacity) {
            throw new UnsupportedOperationException();
        }

        @Override
        public WorkerPool pool(String poolName, int threads) {
            return this;
        }

        @Override
        public void close() {}
    }

    @BeforeEach
    void open() throws IOException {
        cluster = new ReplicaCluster(1);
        cluster.create(0, 1, 1, 2, 3);
        cluster.append(1, 0, "a");
        cluster.tasks.runForMs(2_000);
        ReplicaSelectorPlugin plugin =
                (_, _, _, _, _, followers) -> {
                    offered.add(followers);
                    return choice;
                };
        selector =
                new CustomReplicaSelector(
                        plugin,
                        1,
                        () -> ClusterImage.EMPTY,
                        new ManualPool("selector", calls),
                        () -> 1);
    }

    @Test
    void firstFetchIsRedirectedEvenWithoutARack() {
        fetch(1);
        assertThat(responses).isEmpty();

        runCall();

        assertThat(responses).extracting(PartitionData::preferredReadReplica).containsExactly(3);
        assertThat(offered.getFirst())
                .extracting(each -> each.brokerId() + " at " + each.logEndOffset())
                .containsExactlyInAnyOrder("2 at 1", "3 at 1");
    }

    @Test
    void selectingTheLeaderServesTheFetch() {
        choice = 1;
        fetch(1);
        runCall();

        assertServedByBroker(1);
    }

    @Test
    void followerDoesNotCallThePlugin() {
        fetch(2);

        assertThat(calls).isEmpty();
        assertServedByBroker(1);
    }

    @Test
    void blockedPluginIsBypassedUntilItReturns() {
        fetch(1);
        cluster.tasks.runForMs(1_000);
        assertServedByBroker(1);

        fetch(1);
        assertServedByBroker(2);

        runCall();
        fetch(1);
        runCall();
        assertThat(responses.getLast().preferredReadReplica()).isEqualTo(3);
    }

    private void assertServedByBroker(int fetches) {
        assertThat(responses)
                .hasSize(fetches)
                .allSatisfy(data -> {
                    assertThat(data.errorCode()).isZero();
                    assertThat(data.preferredReadReplica()).isEqualTo(-1);
                    assertThat(data.highWatermark()).isEqualTo(1);
                });
    }

    private void runCall() {
        calls.remove().run();
        cluster.tasks.runForMs(10);
    }

    /// Fetches at the log end offset, without waiting for records.
    private void fetch(int broker) {
        var request = new FetchRequest().maxBytes(1_000).sessionEpoch(-1);
        var topic = new FetchRequest.FetchTopic().topicId(ReplicaCluster.TOPIC_ID);
        topic.partitions()
                .add(new FetchRequest.FetchPartition().fetchOffset(1).partitionMaxBytes(1_000));
        request.topics().add(topic);
        ReplicaNode node = cluster.node(broker);
        var connection =
                new ConnectionState(
                        "id",
                        "CLIENTS",
                        ListenerRole.BROKER,
                        InetAddress.getLoopbackAddress(),
                        node.loop);
        var context = new RequestContext(VERSION, 1, "app", 0, connection);
        node.loop.execute(() -> {
            var _ =
                    node.fetches.fetch(
                            request,
                            VERSION,
                            FetchAuthorization.ALLOW_ALL,
                            context.fetchAdmission(),
                            selector.begin(context, ""),
                            node.loop,
                            this::onResponse);
        });
        cluster.tasks.runForMs(10);
    }

    private void onResponse(FetchResponse response) {
        responses.add(response.responses().getFirst().partitions().getFirst());
    }
}
