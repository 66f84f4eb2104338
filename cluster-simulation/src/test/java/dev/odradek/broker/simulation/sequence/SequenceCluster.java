package dev.odradek.broker.simulation.sequence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.example.PermissiveAuthorizer;

/// A cluster in which one broker leads all partitions and coordinators, so that one connection can
/// send every kind of request. It is a single node, or has two brokers and three controllers.
final class SequenceCluster implements AutoCloseable {
    /// The time after which a request counts as waiting. Any other completes well before it.
    static final int WAITING_MS = 150;

    /// A timeout that no sequence reaches.
    static final int NEVER_MS = 600_000;

    private static final long SETTLE_MS = 200;
    private static final int VOTERS = 3;
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "metadata.max.idle.interval.ms", "0",
                    "auto.create.topics.enable", "false",
                    "group.initial.rebalance.delay.ms", "0",
                    // An interval would make an assignment depend on the time of a heartbeat.
                    "group.consumer.assignment.interval.ms", "0",
                    "group.share.assignment.interval.ms", "0",
                    "transaction.state.log.min.isr", "1",
                    "share.coordinator.state.topic.min.isr", "1",
                    "allow.everyone.if.no.acl.found", "true");
    private static final String AUTHORIZER = "authorizer.class.name";
    private static final String STANDARD_AUTHORIZER =
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    private final SimCluster cluster;
    private final ClusterClient client;
    private final List<Integer> brokers;

    /// @param variant consecutive numbers alternate between the layouts and the authorizers
    SequenceCluster(long variant, SplittableRandom random) {
        boolean isSingle = variant % 4 == 0;
        var setup =
                new ClusterSetup(
                        isSingle
                                ? new ClusterPlan(1, true, 1, 1, 1, random.nextBoolean(), NEVER_MS)
                                : new ClusterPlan(VOTERS, false, 2, 2, 1, false, NEVER_MS));
        setup.isUnset = name -> name.startsWith("group.");
        setup.with(SETTINGS);
        setup.groupConfigs.put(ShareRequests.GROUP, Map.of("share.auto.offset.reset", "earliest"));
        brokers = setup.layout.brokerIds();
        if (variant % 3 > 0) {
            addAuthorizers(setup, variant % 3 == 2);
        }
        cluster = new SimCluster(setup, random.split());
        cluster.fleet.all().forEach(node -> SlowWorkers.install(node, random.split()));
        cluster.start();
        client = cluster.newClient();
        cluster.timeline.await(cluster.state::isServing, "the nodes start");
        createTopic(InternalTopics.GROUP_OFFSETS, 1);
        createTopic(InternalTopics.TRANSACTION_STATE, 1);
        createTopic(InternalTopics.SHARE_GROUP_STATE, 1);
    }

    private void addAuthorizers(ClusterSetup setup, boolean isCustom) {
        setup.settings.put(AUTHORIZER, STANDARD_AUTHORIZER);
        for (int id = 1; id < brokerId(); id++) {
            // Until it has loaded the ACLs, an authorizer lets only super users elect a leader.
            setup.nodeSettings.put(id, Map.of("super.users", "User:ANONYMOUS"));
        }
        if (isCustom) {
            setup.nodeSettings.put(
                    brokerId(), Map.of(AUTHORIZER, PermissiveAuthorizer.class.getName()));
        }
    }

    int brokerId() {
        return brokers.getFirst();
    }

    /// Returns the replicas of every partition.
    List<Integer> replicas() {
        return brokers;
    }

    /// Creates a topic before the sequence, and returns its ID.
    Uuid createTopic(String name, int partitions) {
        var created = call(AdminRequests.creation(name, partitions, brokers)).topics().getFirst();
        assertThat(created.errorCode()).as(created.errorMessage()).isZero();
        settle();
        return created.topicId();
    }

    boolean hasStandbyControllers() {
        return brokers.size() > 1;
    }

    /// Restarts the active controller, so that the quorum elects a leader.
    void restartController(boolean isClean) {
        for (ClusterNode node : cluster.state.nodes()) {
            if (node.balancerStatus() instanceof BalancerStatus status && status.isActive()) {
                if (isClean) {
                    node.restart();
                } else {
                    node.machine.kill();
                    node.start();
                }
            }
        }
    }

    /// Sends a request as another client, on a connection of its own.
    void send(Step<?, ?> step) {
        connect(connection -> step.send(connection, _ -> {}));
    }

    /// Like [#send], but waits for the response.
    <R extends Message> R call(Step<?, R> step) {
        var response = new CompletableFuture<R>();
        connect(connection -> step.send(connection, response::complete));
        await(response::isDone, step + " has a response");
        return response.join();
    }

    void connect(Consumer<RawConnection> onOpen) {
        schedule(
                0,
                () -> {
                    var _ =
                            new RawConnection(
                                    client, ClusterPlan.brokerAddress(brokerId()), "test", onOpen);
                });
    }

    void schedule(long delayMs, Runnable task) {
        client.loop().schedule(delayMs, task);
    }

    void await(BooleanSupplier condition, String goal) {
        cluster.timeline.await(condition, goal);
    }

    /// Lets the effects of all requests so far take place.
    void settle() {
        cluster.timeline.runFor(SETTLE_MS);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
