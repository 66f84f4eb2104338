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
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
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
import org.junit.jupiter.api.Test;

/// Runs broker 1 in virtual time. The test acts as nodes 2 and 3 and chooses the quorum leader.
class ActiveControllerTest {
    private static final int SESSION_MS = 9000;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TaskQueue loop = tasks.queue("loop", 1000);
    private final FakePeers peers = new FakePeers(loop);
    private final List<Consumer<Message>> localQuestions = new ArrayList<>();
    private final List<ControllerContext> localContexts = new ArrayList<>();
    private final List<Message> answers = new ArrayList<>();
    private LeaderAndEpoch leader = LeaderAndEpoch.unknown(1);

    private final ControllerChannel local =
            new ControllerChannel() {
                @Override
                @SuppressWarnings("unchecked") // the test supplies a response of the matching type
                public <Q extends Message, R extends Message> void send(
                        Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply) {
                    localContexts.add(context);
                    localQuestions.add(response -> reply.accept((R) response));
                }
            };

    private final ActiveController controller =
            new ActiveController(
                    new LeaderView(1, "CONTROLLER", () -> leader, this::endpoints),
                    local,
                    new PeerChannels(peers, clock, 1),
                    loop,
                    clock,
                    SESSION_MS);

    private List<QuorumEndpoint> endpoints() {
        return leader.isKnown()
                ? List.of(new QuorumEndpoint("CONTROLLER", "node" + leader.leaderId(), 9093))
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
                answers::add);
        tasks.runDue();
    }

    private void unregister(ListenerRole role) {
        var connection =
                new ConnectionState("c", "LISTENER", role, InetAddress.getLoopbackAddress(), loop);
        controller.forward(
                Apis.UNREGISTER_BROKER,
                new RequestContext((short) 0, 77, "admin", 0, connection),
                new UnregisterBrokerRequest().brokerId(5),
                answers::add);
        tasks.runDue();
    }

    private void agree() {
        peers.last().agree(9, Apis.BROKER_HEARTBEAT, Apis.ENVELOPE);
        tasks.runDue();
    }

    private void answer(Message response) {
        peers.last().answer(peers.last().next(), response);
        tasks.runDue();
    }

    private static BrokerHeartbeatResponse heartbeatError(ErrorCode error) {
        return new BrokerHeartbeatResponse().errorCode(error.code());
    }

    @Test
    void theControllerHereIsAskedWhileItLeads() {
        lead(1);
        heartbeat();
        unregister(ListenerRole.BROKER);

        localQuestions.get(0).accept(new BrokerHeartbeatResponse());
        localQuestions.get(1).accept(new UnregisterBrokerResponse());

        assertThat(answers)
                .containsExactly(new BrokerHeartbeatResponse(), new UnregisterBrokerResponse());
        assertThat(localContexts.get(0).isLocal()).isTrue();
        assertThat(localContexts.get(1))
                .isEqualTo(
                        new ControllerContext(
                                (short) 0, Principal.ANONYMOUS, "admin", true, false));
        assertThat(peers.tries()).isZero();
    }

    @Test
    void whatThisBrokerAsksGoesAsItIs() {
        lead(2);
        heartbeat();
        assertThat(peers.last().address()).isEqualTo(new PeerAddress("node2", 9093));
        agree();
        var request = peers.last().next();
        assertThat(request.read(Apis.BROKER_HEARTBEAT).brokerId()).isEqualTo(1);
        peers.last().answer(request, new BrokerHeartbeatResponse().isFenced(true));
        tasks.runDue();

        assertThat(answers).containsExactly(new BrokerHeartbeatResponse().isFenced(true));
    }

    @Test
    void anotherLeaderIsAskedWhenTheFirstIsNone() {
        lead(2);
        heartbeat();
        agree();
        answer(heartbeatError(ErrorCode.NOT_CONTROLLER));
        assertThat(answers).isEmpty();

        lead(3);
        tasks.runForMs(10);
        assertThat(peers.last().address().host()).isEqualTo("node3");
        agree();
        answer(new BrokerHeartbeatResponse());

        assertThat(answers).containsExactly(new BrokerHeartbeatResponse());
    }

    @Test
    void anotherLeaderIsAskedWhenTheFirstIsGone() {
        lead(2);
        heartbeat();
        peers.last().end(DisconnectCause.REFUSED);
        tasks.runDue();
        lead(1);
        tasks.runForMs(10);
        localQuestions.getFirst().accept(new BrokerHeartbeatResponse());

        assertThat(answers).containsExactly(new BrokerHeartbeatResponse());
    }

    @Test
    void anotherLeaderIsAskedWhileTheFirstHangs() {
        lead(2);
        heartbeat();
        agree();
        var hangs = peers.last();
        lead(3);
        tasks.runForMs(200);
        assertThat(peers.last().address().host()).isEqualTo("node3");
        agree();
        answer(new BrokerHeartbeatResponse());
        hangs.answer(hangs.next(), heartbeatError(ErrorCode.STALE_BROKER_EPOCH));
        tasks.runDue();

        assertThat(answers).containsExactly(new BrokerHeartbeatResponse());
    }

    @Test
    void whoeverAsksWaitsForAController() {
        heartbeat();
        tasks.runForMs(SESSION_MS / 2 - 200);
        assertThat(answers).isEmpty();

        tasks.runForMs(300);

        assertThat(answers).containsExactly(heartbeatError(ErrorCode.REQUEST_TIMED_OUT));
    }

    @Test
    void aControllerThatDoesNotKnowTheRequestIsNotAskedAgain() {
        lead(2);
        heartbeat();
        unregister(ListenerRole.BROKER);
        for (int i = 0; i < peers.tries(); i++) {
            peers.get(i).agree(9, Apis.VOTE);
        }
        tasks.runDue();

        assertThat(answers)
                .containsExactlyInAnyOrder(
                        heartbeatError(ErrorCode.UNSUPPORTED_VERSION),
                        new UnregisterBrokerResponse()
                                .errorCode(ErrorCode.UNKNOWN_SERVER_ERROR.code()));
    }

    @Test
    void whatAClientAsksGoesInAnEnvelope() {
        lead(2);
        unregister(ListenerRole.BROKER);
        agree();
        answer(new EnvelopeResponse().errorCode(ErrorCode.NOT_CONTROLLER.code()));
        tasks.runForMs(10);
        answer(
                new EnvelopeResponse()
                        .responseData(
                                // correlation id 77, no tags; throttle time, code 102, no message
                                new byte[] {0, 0, 0, 77, 0, 0, 0, 0, 0, 0, 102, 0, 0}));

        assertThat(answers)
                .containsExactly(
                        new UnregisterBrokerResponse()
                                .errorCode(ErrorCode.BROKER_ID_NOT_REGISTERED.code())
                                .errorMessage(null));
    }

    @Test
    void troubleBetweenTheNodesIsNotTheClients() {
        lead(2);
        for (int i = 0; i < 3; i++) {
            unregister(ListenerRole.BROKER);
        }
        agree();
        answer(new EnvelopeResponse().errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code()));
        answer(new EnvelopeResponse().responseData(new byte[] {0, 0, 0, 78, 0}));
        answer(new EnvelopeResponse().errorCode(ErrorCode.UNSUPPORTED_VERSION.code()));

        assertThat(answers)
                .extracting(each -> ErrorCode.of(((UnregisterBrokerResponse) each).errorCode()))
                .containsExactly(
                        ErrorCode.UNKNOWN_SERVER_ERROR,
                        ErrorCode.UNKNOWN_SERVER_ERROR,
                        ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void whoAsksAControllerDirectlyIsNotPassedOn() {
        lead(2);
        unregister(ListenerRole.CONTROLLER);
        var refusal = new UnregisterBrokerResponse().errorCode(ErrorCode.NOT_CONTROLLER.code());
        localQuestions.getFirst().accept(refusal);

        assertThat(answers).containsExactly(refusal);
        assertThat(peers.tries()).isZero();
    }
}
