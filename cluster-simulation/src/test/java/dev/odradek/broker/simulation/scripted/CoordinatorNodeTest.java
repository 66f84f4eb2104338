package dev.odradek.broker.simulation.scripted;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReportTag;
import dev.odradek.broker.simulation.settings.SettingsFixture;
import dev.odradek.metadata.TopicRestore;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.InitProducerIdRequest;
import io.netty.buffer.ByteBuf;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Tests the coordinators as parts of a whole node.
class CoordinatorNodeTest extends SettingsFixture {
    @Test
    void dropsItsBlockOfProducerIdsWhenARestoredTopicMayKnowThem() {
        launch(setup(1, 1, ""));
        assertThat(newProducerId()).isZero();
        var restore = new TopicRestore(false, new Uuid(7, 8), 0, 5_000);
        var topic =
                new CreatableTopic()
                        .name("restored")
                        .numPartitions(1)
                        .replicationFactor((short) 1)
                        .configs(
                                List.of(
                                        new CreatableTopicConfig()
                                                .name(TopicRestore.CONFIG)
                                                .value(restore.toString())));

        var created =
                call(
                                1,
                                Apis.CREATE_TOPICS,
                                new CreateTopicsRequest().timeoutMs(10_000).topics(List.of(topic)))
                        .topics()
                        .getFirst();
        assertThat(created.errorCode()).as(created.errorMessage()).isZero();
        run(100);

        assertThat(newProducerId()).isGreaterThanOrEqualTo(restore.nextProducerId());
    }

    @Test
    void reportsATransactionThatNoCoordinatorKnows() {
        launch(
                setup(
                        1,
                        1,
                        "transaction.partition.verification.enable=false transaction.max.timeout.ms=1000"
                                + " transaction.abort.timed.out.transaction.cleanup.interval.ms=1000"));
        createTopic(TOPIC, 1, 1);
        ByteBuf batch =
                batch(
                        Codec.NONE,
                        records ->
                                records.producer(7, (short) 0, 0)
                                        .transactional(true)
                                        .append(wallMs(), new byte[1], new byte[1]));
        call(1, Apis.PRODUCE, 11, produceRequest(0, batch).transactionalId("unknown"));

        run(5_000);

        var response = call(1, Apis.DESCRIBE_LOG_DIRS, NodeReportTag.probe());
        assertThat(requireNonNull(NodeReportTag.read(response.unknownTaggedFields())).problems())
                .containsExactly(
                        NodeProblem.of(
                                NodeProblem.Kind.TRANSACTION_HANGING,
                                new TopicPartition(TOPIC, 0),
                                0));
    }

    @Test
    void loadsAShardWhoseLogIsCreatedLateBecauseTheDiskWasFull() {
        launch(setup(1, 1, "offsets.topic.num.partitions=1"));
        node(1).machine
                .disk()
                .fail(
                        DiskCall.CREATE_DIRECTORY,
                        path -> path.toString().contains(InternalTopics.GROUP_OFFSETS),
                        1,
                        DiskError.NO_SPACE);
        coordinator(CoordinatorType.GROUP);
        assertThat(heartbeat()).isEqualTo(ErrorCode.NOT_COORDINATOR);

        run(60_000);

        assertThat(heartbeat()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    /// An embedded node shares its process, so it must stop its own threads.
    @Test
    void shutdownStopsTheThreadsOfAllCoordinators() {
        var running = new TreeSet<String>();
        launch(setup(1, 1, ""));
        node(1).wrapTasks(tasks ->
                new Tasks() {
                    @Override
                    public TaskQueue queue(String name, int capacity) {
                        return tracked(TaskQueue.class, tasks.queue(name, capacity), name, running);
                    }

                    @Override
                    public WorkerPool pool(String name, int threads) {
                        return tracked(WorkerPool.class, tasks.pool(name, threads), name, running);
                    }
                });
        restart(1);
        assertThat(running)
                .contains(
                        "group-coordinator-0",
                        "group-coordinator-background",
                        "share-coordinator-0",
                        "transaction-coordinator-0");

        node(1).stop();
        await(() -> !node(1).machine.isRunning());

        assertThat(running).isEmpty();
    }

    /// Keeps the name of a coordinator's executor in `running` until the executor is closed.
    private static <T> T tracked(Class<T> type, T executor, String name, Set<String> running) {
        if (!name.contains("coordinator")) {
            return executor;
        }
        running.add(name);
        InvocationHandler handler =
                (_, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        running.remove(name);
                    }
                    try {
                        return method.invoke(executor, arguments);
                    } catch (InvocationTargetException e) {
                        throw requireNonNull(e.getCause());
                    }
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private ErrorCode heartbeat() {
        return ErrorCode.of(
                call(1, Apis.HEARTBEAT, new HeartbeatRequest().groupId(GROUP).memberId("member"))
                        .errorCode());
    }

    private long newProducerId() {
        var response =
                call(1, Apis.INIT_PRODUCER_ID, new InitProducerIdRequest().transactionalId(null));
        assertError(response.errorCode(), ErrorCode.NONE);
        return response.producerId();
    }
}
