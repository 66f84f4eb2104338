package dev.odradek.broker.forward;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ApiVersionsHandler;
import dev.odradek.broker.dispatch.FeatureView;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.net.NetworkConfigs;
import dev.odradek.broker.net.NetworkServer;
import dev.odradek.broker.net.RawClient;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.broker.net.listener.ListenerBinding;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.driver.KnownLeader;
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.UnregisterBrokerRequest;
import dev.odradek.wire.message.UnregisterBrokerResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Three nodes on the loopback interface. A client sends requests to broker 1, and the active
/// controller is node 2 or 3.
class ForwardingTest {
    private static final int WAIT_MS = 9000;

    private final Clock clock = Clock.system();
    private final ThreadTasks tasks =
            new ThreadTasks(
                    clock,
                    (name, failure) -> {
                        throw new AssertionError(name, failure);
                    });
    private final ColdReads coldReads = new ColdReads(tasks.pool("cold-read", 1), 4, clock);
    private final List<String> received = new CopyOnWriteArrayList<>();
    private volatile LeaderAndEpoch leader = new LeaderAndEpoch(2, 1);
    private final NetworkServer node2 = node("node 2", controller("node 2", 2));
    private final NetworkServer node3 = node("node 3", controller("node 3", 3));
    private final NetworkServer node1 = broker();

    @AfterEach
    void stop() {
        node1.close();
        node2.close();
        node3.close();
        coldReads.close();
    }

    private ControllerChannel controller(String name, int id) {
        return new ControllerChannel() {
            @Override
            public <Q extends Message, R extends Message> void send(
                    Api<Q, R> api, ControllerContext context, Q request, Consumer<R> callback) {
                received.add(name + " " + api.key() + " " + context.isForwarded());
                boolean active = leader.isLeader(id);
                callback.accept(
                        api.errorReply(
                                request,
                                context.apiVersion(),
                                active
                                        ? ErrorCode.BROKER_ID_NOT_REGISTERED
                                        : ErrorCode.NOT_CONTROLLER));
            }
        };
    }

    private NetworkServer node(String name, ControllerChannel controller) {
        var dispatcher = new RequestDispatcher();
        List<RequestHandler<?, ?>> handlers =
                new ArrayList<>(ControllerHandlers.of(List.of(), controller, controller));
        handlers.add(new EnvelopeHandler(dispatcher, _ -> null, () -> 0));
        return open(name, dispatcher, handlers);
    }

    private NetworkServer open(
            String name, RequestDispatcher dispatcher, List<RequestHandler<?, ?>> handlers) {
        handlers.add(new ApiVersionsHandler(handlers, null, () -> FeatureView.NONE, "cluster", 1));
        dispatcher.install(handlers);
        try {
            var server =
                    NetworkServer.open(
                            NetworkConfigs.defaults(),
                            ConnectionLimits.NONE,
                            List.of(
                                    new ListenerBinding(
                                            "PLAINTEXT",
                                            "127.0.0.1",
                                            0,
                                            ListenerRole.BROKER,
                                            false),
                                    new ListenerBinding(
                                            "CONTROLLER",
                                            "127.0.0.1",
                                            0,
                                            ListenerRole.CONTROLLER,
                                            false)),
                            dispatcher,
                            coldReads,
                            clock);
            server.serve(ListenerRole.BROKER);
            server.serve(ListenerRole.CONTROLLER);
            return server;
        } catch (BindFailedException e) {
            throw new AssertionError(name, e);
        }
    }

    /// Opens the server before installing the handlers, because they need its peer connections.
    private NetworkServer broker() {
        var dispatcher = new RequestDispatcher();
        NetworkServer server = open("node 1", dispatcher, new ArrayList<>());
        var channel =
                new ActiveController(
                        new LeaderView(1, "CONTROLLER", () -> new KnownLeader(leader, endpoints())),
                        controller("node 1", 1),
                        new PeerChannels(server.peers(), clock, 1),
                        server.peers().loops().getFirst(),
                        clock,
                        WAIT_MS,
                        _ -> {});
        dispatcher.install(ControllerHandlers.of(List.of(), channel, channel));
        return server;
    }

    private List<QuorumEndpoint> endpoints() {
        NetworkServer active = leader.isLeader(2) ? node2 : node3;
        return List.of(new QuorumEndpoint("CONTROLLER", "127.0.0.1", active.port("CONTROLLER")));
    }

    private short unregister(RawClient client, int correlationId) throws IOException {
        client.send(Apis.UNREGISTER_BROKER, 0, correlationId, new UnregisterBrokerRequest());
        UnregisterBrokerResponse response =
                client.receive(Apis.UNREGISTER_BROKER, 0, correlationId);
        return response.errorCode();
    }

    @Test
    void forwardsToCurrentActiveController() throws IOException {
        try (var client = new RawClient(node1.port("PLAINTEXT"))) {
            assertThat(unregister(client, 1)).isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED.code());
            leader = new LeaderAndEpoch(3, 2);
            assertThat(unregister(client, 2)).isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED.code());
            node3.close();
            leader = new LeaderAndEpoch(2, 3);
            assertThat(unregister(client, 3)).isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED.code());
            leader = new LeaderAndEpoch(1, 4);
            assertThat(unregister(client, 4)).isEqualTo(ErrorCode.BROKER_ID_NOT_REGISTERED.code());
        }

        assertThat(received)
                .containsExactly(
                        "node 2 UNREGISTER_BROKER true",
                        "node 3 UNREGISTER_BROKER true",
                        "node 2 UNREGISTER_BROKER true",
                        "node 1 UNREGISTER_BROKER true");
    }

    @Test
    void respondsInOrderForMixedRequestVersions() throws IOException {
        try (var client = new RawClient(node1.port("PLAINTEXT"))) {
            for (int i = 0; i < 20; i++) {
                var request = new CreateTopicsRequest();
                request.topics().add(new CreateTopicsRequest.CreatableTopic().name("t" + i));
                client.send(Apis.CREATE_TOPICS, 2 + i % 6, i, request);
            }
            for (int i = 0; i < 20; i++) {
                var response = client.receive(Apis.CREATE_TOPICS, 2 + i % 6, i);
                assertThat(response.topics().getFirst().name()).isEqualTo("t" + i);
            }
        }
    }
}
