package dev.odradek.broker.forward;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerEvents.DisconnectCause;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.driver.KnownLeader;
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.AssignReplicasToDirsRequest;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.EnvelopeResponse;
import dev.odradek.wire.message.UnregisterBrokerRequest;
import dev.odradek.wire.message.UnregisterBrokerResponse;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs broker 1 in virtual time. The test acts as nodes 2 and 3 and chooses the quorum leader.
class ActiveControllerTest {
    private static final int SESSION_MS = 9000;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TaskQueue loop = tasks.queue("loop", 1000);
    private final FakePeers peers = new FakePeers(loop);
    private final List<Consumer<Message>> localCallbacks = new ArrayList<>();
    private final List<ControllerContext> localContexts = new ArrayList<>();
    private final List<Message> responses = new ArrayList<>();
    private LeaderAndEpoch leader = LeaderAndEpoch.unknown(1);
    private int port = 9093;

    private final ControllerChannel local =
            new ControllerChannel() {
                @Override
                @SuppressWarnings("unchecked") // the test supplies a response of the matching type
                public <Q extends Message, R extends Message> void send(
                        Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply) {
                    localContexts.add(context);
                    localCallbacks.add(response -> reply.accept((R) response));
                }
            };

    private final ActiveController controller =
            new ActiveController(
                    new LeaderView(1, "CONTROLLER", () -> new KnownLeader(leader, endpoints())),
                    local,
                    new PeerChannels(peers, clock, 1),
                    loop,
                    clock,
                    SESSION_MS,
                    _ -> {});

    private List<QuorumEndpoint> endpoints() {
        return leader.isKnown()
                ? List.of(new QuorumEndpoint("CONTROLLER", "node" + leader.leaderId(), port))
                : List.of();
    }

    private void lead(int node) {
        leader = new LeaderAndEpoch(node, leader.epoch() + 1);
    }

    private void heartbeat() {
        controller.send(
                Apis.BROKER_HEARTBEAT,
                ControllerContext.local(1),
                new BrokerHeartbeatRequest().brokerId(1),
                responses::add);
        tasks.runDue();
    }

    private void unregister(ListenerRole role) {
        var connection =
                new ConnectionState("c", "LISTENER", role, InetAddress.getLoopbackAddress(), loop);
        controller.forward(
                Apis.UNREGISTER_BROKER,
                new RequestContext((short) 0, 77, "admin", 0, connection),
                new UnregisterBrokerRequest().brokerId(5),
                responses::add);
        tasks.runDue();
    }

    private void agree() {
        peers.last()
                .negotiateVersions(9, Apis.BROKER_HEARTBEAT, Apis.ENVELOPE, Apis.UNREGISTER_BROKER);
        tasks.runDue();
    }

    private void respond(Message response) {
        peers.last().respond(peers.last().next(), response);
        tasks.runDue();
    }

    private static BrokerHeartbeatResponse heartbeatError(ErrorCode error) {
        return new BrokerHeartbeatResponse().errorCode(error.code());
    }

    @Test
    void usesLocalControllerWhileItIsLeader() {
        lead(1);
        heartbeat();
        unregister(ListenerRole.BROKER);

        localCallbacks.get(0).accept(new BrokerHeartbeatResponse());
        localCallbacks.get(1).accept(new UnregisterBrokerResponse());

        assertThat(responses)
                .containsExactly(new BrokerHeartbeatResponse(), new UnregisterBrokerResponse());
        assertThat(localContexts.get(0).isLocal()).isTrue();
        assertThat(localContexts.get(1))
                .isEqualTo(
                        new ControllerContext(
                                (short) 0, Principal.ANONYMOUS, "admin", true, false));
        assertThat(peers.connectAttempts()).isZero();
    }

    @Test
    void sendsOwnRequestsWithoutEnvelope() {
        lead(2);
        heartbeat();
        assertThat(peers.last().address()).isEqualTo(new PeerAddress("node2", 9093));
        agree();
        var request = peers.last().next();
        assertThat(request.read(Apis.BROKER_HEARTBEAT).brokerId()).isEqualTo(1);
        peers.last().respond(request, new BrokerHeartbeatResponse().isFenced(true));
        tasks.runDue();

        assertThat(responses).containsExactly(new BrokerHeartbeatResponse().isFenced(true));
    }

    @Test
    void retriesOnNewLeaderAfterNotController() {
        lead(2);
        heartbeat();
        agree();
        respond(heartbeatError(ErrorCode.NOT_CONTROLLER));
        assertThat(responses).isEmpty();

        lead(3);
        tasks.runForMs(10);
        assertThat(peers.last().address().host()).isEqualTo("node3");
        agree();
        respond(new BrokerHeartbeatResponse());

        assertThat(responses).containsExactly(new BrokerHeartbeatResponse());
    }

    @Test
    void retriesOnNewLeaderAfterConnectionRefused() {
        lead(2);
        heartbeat();
        peers.last().disconnect(DisconnectCause.REFUSED);
        tasks.runDue();
        lead(1);
        tasks.runForMs(10);
        localCallbacks.getFirst().accept(new BrokerHeartbeatResponse());

        assertThat(responses).containsExactly(new BrokerHeartbeatResponse());
    }

    @Test
    void retriesOnNewLeaderWhileOldLeaderHangs() {
        lead(2);
        heartbeat();
        agree();
        var hungConnection = peers.last();
        lead(3);
        tasks.runForMs(200);
        assertThat(peers.last().address().host()).isEqualTo("node3");
        agree();
        respond(new BrokerHeartbeatResponse());
        hungConnection.respond(hungConnection.next(), heartbeatError(ErrorCode.STALE_BROKER_EPOCH));
        tasks.runDue();

        assertThat(responses).containsExactly(new BrokerHeartbeatResponse());
    }

    /// A second copy of CreateTopics would fail, or undo the client's next request.
    @ParameterizedTest
    @ValueSource(ints = {0, 50, 100, 150, 190, 250, 390})
    void sendsOneCopyToTheNewLeader(int electionMs) {
        lead(2);
        unregister(ListenerRole.BROKER);
        agree();
        peers.last().disconnect(DisconnectCause.REFUSED);
        leader = LeaderAndEpoch.unknown(leader.epoch());
        tasks.runForMs(electionMs);

        lead(1);
        tasks.runForMs(1000);

        assertThat(localCallbacks).hasSize(1);
    }

    @Test
    void sendsNoSecondCopyToAnotherAddressOfTheLeader() {
        lead(2);
        unregister(ListenerRole.BROKER);
        agree();

        port++;
        tasks.runForMs(1000);

        assertThat(peers.connectAttempts()).isOne();
        assertThat(peers.last().pendingRequests()).isOne();
    }

    @Test
    void waitsForControllerUntilTimeout() {
        heartbeat();
        tasks.runForMs(SESSION_MS / 2 - 200);
        assertThat(responses).isEmpty();

        tasks.runForMs(300);

        assertThat(responses).containsExactly(heartbeatError(ErrorCode.REQUEST_TIMED_OUT));
    }

    @Test
    void doesNotRetryUnsupportedRequest() {
        lead(2);
        heartbeat();
        unregister(ListenerRole.BROKER);
        for (int i = 0; i < peers.connectAttempts(); i++) {
            peers.get(i).negotiateVersions(9, Apis.VOTE);
        }
        tasks.runDue();

        assertThat(responses)
                .containsExactlyInAnyOrder(
                        heartbeatError(ErrorCode.UNSUPPORTED_VERSION),
                        new UnregisterBrokerResponse()
                                .errorCode(ErrorCode.UNSUPPORTED_VERSION.code()));
    }

    @Test
    void forwardsClientRequestInEnvelope() {
        lead(2);
        unregister(ListenerRole.BROKER);
        agree();
        respond(new EnvelopeResponse().errorCode(ErrorCode.NOT_CONTROLLER.code()));
        tasks.runForMs(10);
        respond(
                new EnvelopeResponse()
                        .responseData(
                                // correlation id 77, no tags; throttle time, code 102, no message
                                new byte[] {0, 0, 0, 77, 0, 0, 0, 0, 0, 0, 102, 0, 0}));

        assertThat(responses)
                .containsExactly(
                        new UnregisterBrokerResponse()
                                .errorCode(ErrorCode.BROKER_ID_NOT_REGISTERED.code())
                                .errorMessage(null));
    }

    @Test
    void hidesInterNodeErrorsFromClient() {
        lead(2);
        unregister(ListenerRole.BROKER);
        agree();

        respond(new EnvelopeResponse().errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()));
        unregister(ListenerRole.BROKER);
        respond(new EnvelopeResponse().responseData(new byte[] {0, 0, 0, 78, 0}));
        unregister(ListenerRole.BROKER);
        respond(new EnvelopeResponse().errorCode(ErrorCode.UNSUPPORTED_VERSION.code()));

        assertThat(responses)
                .extracting(each -> ErrorCode.of(((UnregisterBrokerResponse) each).errorCode()))
                .containsExactly(
                        ErrorCode.UNKNOWN_SERVER_ERROR,
                        ErrorCode.UNKNOWN_SERVER_ERROR,
                        ErrorCode.UNSUPPORTED_VERSION);
    }

    /// The controller runs the requests of a connection one at a time.
    @Test
    void noRequestWaitsBehindAForwardedOne() {
        lead(2);
        for (int i = 0; i <= CallQueue.RUNNING_MAX; i++) {
            unregister(ListenerRole.BROKER);
        }
        controller.send(
                Apis.ASSIGN_REPLICAS_TO_DIRS,
                ControllerContext.local(0),
                new AssignReplicasToDirsRequest(),
                responses::add);
        tasks.runDue();
        List<FakePeers.Link> links =
                IntStream.range(0, peers.connectAttempts()).mapToObj(peers::get).toList();
        links.forEach(link ->
                link.negotiateVersions(
                        0, Apis.ENVELOPE, Apis.UNREGISTER_BROKER, Apis.ASSIGN_REPLICAS_TO_DIRS));
        tasks.runDue();

        assertThat(links)
                .hasSize(CallQueue.RUNNING_MAX + 1)
                .allMatch(link -> link.pendingRequests() == 1);
        assertThat(links.getLast().next().api()).isEqualTo(Apis.ASSIGN_REPLICAS_TO_DIRS);

        FakePeers.Link fast = links.get(3);
        fast.respond(fast.next(), new EnvelopeResponse());
        tasks.runDue();
        assertThat(responses).hasSize(1);
        assertThat(fast.next().api()).as("the call that waited").isEqualTo(Apis.ENVELOPE);
    }

    @Test
    void waitingCallsTimeOutWithTheRunningOnes() {
        for (int i = 0; i < 3 * CallQueue.RUNNING_MAX; i++) {
            unregister(ListenerRole.BROKER);
        }

        tasks.runForMs(60_200);

        assertThat(responses).hasSize(3 * CallQueue.RUNNING_MAX);
    }

    @Test
    void doesNotForwardRequestFromControllerListener() {
        lead(2);
        unregister(ListenerRole.CONTROLLER);
        var rejection = new UnregisterBrokerResponse().errorCode(ErrorCode.NOT_CONTROLLER.code());
        localCallbacks.getFirst().accept(rejection);

        assertThat(responses).containsExactly(rejection);
        assertThat(peers.connectAttempts()).isZero();
    }
}
