package dev.odradek.broker.replica;

import static dev.odradek.broker.replica.SimBroker.BROKER;
import static dev.odradek.broker.replica.SimBroker.TOPIC_ID;
import static dev.odradek.broker.replica.SimBroker.brokers;
import static dev.odradek.broker.replica.SimBroker.change;
import static dev.odradek.broker.replica.SimBroker.directories;
import static dev.odradek.broker.replica.SimBroker.partition;
import static dev.odradek.broker.replica.SimBroker.registration;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskExecutor;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.ReplicaSelectorPlugin;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how the replication parts of a broker are set up, hand over their partitions, and stop.
class ReplicationPartsTest {
    @AutoClose private final SimBroker broker = new SimBroker();

    @ParameterizedTest
    @CsvSource({"1, 1 2, 2 1, 1", "1, 2 1, 1 2, 0", "1, 2 1, 2 1, 0", "2, 2 1, 1 2, 0"})
    void leaderSendsAHeartbeatAtOnceWhenAReassignmentPrefersAnotherBroker(
            int leader, String before, String after, int heartbeats) {
        broker.start();
        broker.publish(
                partition(leader, BROKER, 2).replicas(brokers(before)).directories(List.of()));
        broker.controller.heartbeats.clear();

        broker.publish(
                change().replicas(brokers(after))
                        .isr(List.of(2, BROKER))
                        .directories(directories(DirectoryId.UNASSIGNED)));

        assertThat(broker.controller.heartbeats).hasSize(heartbeats);
    }

    @Test
    void shutdownWaitsUntilTheFollowerHasAllRecords() {
        CompletableFuture<Void> prepared = prepareShutdownWithUnreplicatedRecord();
        broker.tasks.runForMs(1_000);
        assertThat(prepared).isNotDone();

        broker.catchUpFollower();
        broker.tasks.runForMs(10);

        assertThat(prepared).isCompleted();
    }

    @Test
    void shutdownWaitsForAStalledFollowerForFiveSeconds() {
        CompletableFuture<Void> prepared = prepareShutdownWithUnreplicatedRecord();
        broker.tasks.runForMs(4_999);
        assertThat(prepared).isNotDone();

        broker.tasks.runForMs(1);

        assertThat(prepared).isCompleted();
    }

    @Test
    void followerStopsFetchingOnceItHasLeftTheIsrToShutDown() {
        follow();

        broker.publish(
                registration(BROKER)
                        .brokerEpoch(broker.controller.brokerEpoch)
                        .inControlledShutdown(true),
                change().isr(List.of(2)));

        assertThat(broker.fetchers()).isZero();
    }

    @Test
    void followerStopsFetchingADeletedTopic() {
        follow();

        broker.publish(new RemoveTopicRecord().topicId(TOPIC_ID));

        assertThat(broker.fetchers()).isZero();
    }

    /// The deletion need not wait for the next periodic check of the followers.
    @Test
    void deletionOfRecordsCompletesWhenTheAwaitedFollowerIsFenced() {
        broker.start();
        broker.publish(partition(BROKER, BROKER, 2));
        broker.append("a");
        broker.catchUpFollower();
        var results = new ArrayList<ErrorCode>();
        broker.replica().deleteRecordsBefore(1, results::add);
        broker.tasks.runForMs(100);
        assertThat(results).isEmpty();

        broker.publish(registration(2).fenced(true));

        assertThat(results).containsExactly(ErrorCode.NONE);
    }

    @Test
    void partnersAreTheCurrentLeaderOrTheInSyncFollowers() {
        broker.start();
        var partners =
                new ReplicationPartners(
                        BROKER, broker.replication.partitions(), broker.node::image);

        broker.publish(
                partition(2, BROKER, 2, 3).replicas(List.of(BROKER, 2, 3)).directories(List.of()));
        assertThat(Stream.of(BROKER, 2, 3).filter(partners::contains)).containsExactly(2);

        broker.publish(change().leader(BROKER).isr(List.of(BROKER, 3)));
        assertThat(Stream.of(BROKER, 2, 3).filter(partners::contains)).containsExactly(3);
    }

    @Test
    void stoppedBrokerHasNoConnectionsQueuesOrWorkersLeft() {
        follow();
        FakePeers.Link toLeader = broker.peers.last();

        broker.node.metadata().betweenImages(broker.parts::stop);
        broker.tasks.runDue();
        broker.parts.close((_, step) -> step.run());

        assertThat(toLeader.isClosed()).isTrue();
        assertThat(
                        List.<TaskExecutor>of(
                                broker.replication.queue(),
                                broker.io.requestWorkers(),
                                broker.io.anyDirectoryWorkers(),
                                broker.replica().log().io().requests()))
                .noneMatch(executor -> executor.tryExecute(() -> {}));
    }

    @ParameterizedTest
    @CsvSource({
        "'', false",
        RackAwareReplicaSelector.KAFKA_CLASS_NAME + ", false",
        "org.example.Selector, true"
    })
    void loadsOnlyACustomReplicaSelectorAsAPlugin(String className, boolean isPlugin) {
        broker.settings.put("replica.selector.class", className);

        broker.start();

        assertThat(broker.io.customSelector() != null).isEqualTo(isPlugin);
    }

    @Test
    void startsWithoutAReplicaSelectorThatCannotBeLoaded() {
        broker.settings.put("replica.selector.class", "org.example.Missing");
        broker.selectors =
                name -> {
                    throw new InvalidSettingException("Class " + name + " was not found");
                };

        broker.start();

        assertThat(broker.io.customSelector()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, true"})
    void pipelineBudgetOfZeroDisablesPipeliningOnBothSides(long budgetBytes, boolean isEnabled) {
        broker.settings.put(
                OwnSettings.REPLICA_PIPELINE_MAX_BYTES.name(), Long.toString(budgetBytes));

        broker.start();

        assertThat(broker.io.fetchLimits().allowsPipelines()).isEqualTo(isEnabled);
        assertThat(new PipelineBudget(budgetBytes).isEnabled()).isEqualTo(isEnabled);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void customSelectorGetsTheAddressOfAFollowerUnlessItIsFenced(boolean isFenced) {
        List<ReplicaSelectorPlugin.Replica> offered = leadWithCustomSelector();
        broker.publish(registration(2).fenced(isFenced));

        consume();

        assertThat(offered).hasSize(1);
        assertThat(offered.getFirst().address())
                .isEqualTo(isFenced ? null : new PeerAddress("broker", 2));
    }

    @Test
    void customSelectorIsNotCalledAfterItsPartHasClosed() {
        List<ReplicaSelectorPlugin.Replica> offered = leadWithCustomSelector();

        broker.io.close((_, step) -> step.run());
        consume();

        assertThat(offered).isEmpty();
    }

    /// Returns the followers that the selector is offered from now on.
    private List<ReplicaSelectorPlugin.Replica> leadWithCustomSelector() {
        var offered = new ArrayList<ReplicaSelectorPlugin.Replica>();
        broker.settings.put("replica.selector.class", "org.example.Selector");
        broker.selectors =
                _ ->
                        (_, _, _, _, _, followers) -> {
                            offered.addAll(followers);
                            return BROKER;
                        };
        broker.start();
        broker.publish(partition(BROKER, BROKER, 2));
        broker.catchUpFollower();
        return offered;
    }

    private void consume() {
        TaskQueue loop = broker.peers.controlLoop();
        var connection =
                new ConnectionState(
                        "id",
                        "PLAINTEXT",
                        ListenerRole.BROKER,
                        InetAddress.getLoopbackAddress(),
                        loop);
        var context = new RequestContext((short) 17, 1, "app", 0, connection);
        var topic =
                new FetchRequest.FetchTopic()
                        .topicId(TOPIC_ID)
                        .partitions(List.of(new FetchRequest.FetchPartition()));
        loop.execute(() -> {
            var _ =
                    broker.io
                            .fetches()
                            .fetch(
                                    new FetchRequest().topics(List.of(topic)),
                                    context.apiVersion(),
                                    FetchAuthorization.ALLOW_ALL,
                                    FetchAdmission.UNLIMITED,
                                    requireNonNull(broker.io.customSelector()).begin(context, ""),
                                    loop,
                                    _ -> {});
        });
        broker.tasks.runDue();
    }

    private void follow() {
        broker.start();
        broker.publish(partition(2, BROKER, 2));
        assertThat(broker.fetchers()).isOne();
    }

    private CompletableFuture<Void> prepareShutdownWithUnreplicatedRecord() {
        broker.start();
        broker.publish(partition(BROKER, BROKER, 2));
        broker.append("a");
        return broker.handovers.prepareShutdown();
    }
}
