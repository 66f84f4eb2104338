package dev.odradek.broker.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerEvents.DisconnectCause;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.ClientSoftware;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.forward.ControllerChannel;
import dev.odradek.broker.forward.ControllerHandlers;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.BrokerRegistrationResponse;
import dev.odradek.wire.metadata.FenceBrokerRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Runs the controller node in virtual time. The test acts as the brokers and simulates their
/// failures.
class BrokerExitDetectorTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TaskQueue loop = tasks.queue("loop", 1000);
    private final FakePeers peers = new FakePeers(loop);
    private final List<String> exited = new ArrayList<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private final BrokerExitDetector brokers =
            new BrokerExitDetector(
                    peers,
                    clock,
                    () -> image,
                    "INTERNAL",
                    (id, epoch, sinceMs) -> {
                        assertThat(sinceMs).isLessThanOrEqualTo(clock.monotonicMs());
                        exited.add(id + " of epoch " + epoch);
                    });
    private ErrorCode heartbeatError = ErrorCode.NONE;
    private int searches;
    private final List<RequestHandler<?, ?>> handlers =
            brokers.watch(ControllerHandlers.of(List.of(), controller(), controller()));
    private final ConnectionState connection =
            new ConnectionState(
                    "c",
                    "CONTROLLER",
                    ListenerRole.CONTROLLER,
                    InetAddress.getLoopbackAddress(),
                    loop);

    BrokerExitDetectorTest() {
        connection.software(new ClientSoftware("odradek", "0.1.0"));
    }

    /// Registers broker 4, which is reachable at its advertised address.
    @BeforeEach
    void registerReachableBroker() {
        register(4, 70, Map.of("PLAINTEXT", "broker4"));
        peers.last().open();
        tasks.runDue();
        assertThat(peers.last().isClosed()).isTrue();
        searches = peers.connectAttempts();
    }

    /// Returns the number of exit probes, excluding connections that searched for a reachable
    /// address.
    private int probes() {
        return peers.connectAttempts() - searches;
    }

    private ControllerChannel controller() {
        return new ControllerChannel() {
            @Override
            @SuppressWarnings("unchecked") // only two request types are sent
            public <Q extends Message, R extends Message> void send(
                    Api<Q, R> api, ControllerContext context, Q request, Consumer<R> reply) {
                reply.accept(
                        (R)
                                (request instanceof BrokerHeartbeatRequest
                                        ? new BrokerHeartbeatResponse()
                                                .errorCode(heartbeatError.code())
                                        : new BrokerRegistrationResponse().brokerEpoch(70)));
            }
        };
    }

    /// Regression test from the cluster simulation: a connection that closed during shutdown caused
    /// an exception.
    @Test
    void doesNotProbeDuringShutdown() {
        loop.close();

        brokers.probeAll();

        assertThat(exited).isEmpty();
    }

    /// Registers an unfenced broker in the metadata image.
    private void register(int id, long epoch, Map<String, String> hosts) {
        var record = new RegisterBrokerRecord().brokerId(id).brokerEpoch(epoch).fenced(false);
        hosts.forEach((listener, host) ->
                record.endPoints()
                        .add(
                                new RegisterBrokerRecord.BrokerEndpoint()
                                        .name(listener)
                                        .host(host)
                                        .port(9092)));
        change(record);
    }

    private void change(Message record) {
        var delta = new ImageDelta(image);
        delta.replay(new VersionedRecord(record, record.highestVersion()));
        image = delta.apply(Provenance.NONE);
        brokers.onBrokers(delta);
        tasks.runDue();
    }

    private void heartbeat(long epoch) {
        send(Apis.BROKER_HEARTBEAT, new BrokerHeartbeatRequest().brokerId(4).brokerEpoch(epoch));
    }

    @SuppressWarnings("unchecked") // the handler is selected by its API
    private <Q extends Message, R extends Message> void send(Api<Q, R> api, Q request) {
        var handler =
                (RequestHandler<Q, R>)
                        handlers.stream()
                                .filter(each -> each.api().equals(api))
                                .findFirst()
                                .orElseThrow();
        loop.execute(() ->
                handler.handle(
                        new RequestContext((short) 0, 1, "4", 0, connection),
                        request,
                        new Responder<>() {
                            @Override
                            public void send(R response) {}

                            @Override
                            public void sendNothing() {}

                            @Override
                            public void closeConnection(String reason) {}
                        }));
        tasks.runDue();
    }

    private void closeConnection() {
        loop.execute(connection::closed);
        tasks.runDue();
    }

    private void disconnect(DisconnectCause cause) {
        peers.last().disconnect(cause);
        tasks.runDue();
    }

    @Test
    void detectsExitWhenConnectionIsRefused() {
        heartbeat(70);
        heartbeat(70);
        assertThat(probes()).isZero();

        closeConnection();
        assertThat(peers.last().address()).isEqualTo(new PeerAddress("broker4", 9092));
        disconnect(DisconnectCause.REFUSED);

        assertThat(exited).containsExactly("4 of epoch 70");
        assertThat(probes()).isEqualTo(1);
    }

    @Test
    void watchesBrokerAfterRegistration() {
        send(Apis.BROKER_REGISTRATION, new BrokerRegistrationRequest().brokerId(4));
        closeConnection();
        disconnect(DisconnectCause.REFUSED);

        assertThat(exited).containsExactly("4 of epoch 70");
    }

    @Test
    void detectsListenerThatClosesAfterConnection() {
        heartbeat(70);
        closeConnection();
        peers.last().open();
        disconnect(DisconnectCause.RESET);
        tasks.runForMs(20);
        assertThat(probes()).isEqualTo(2);
        disconnect(DisconnectCause.REFUSED);

        assertThat(exited).containsExactly("4 of epoch 70");
    }

    @Test
    void leavesListeningOrUnreachableBrokerToSessionTimeout() {
        heartbeat(70);
        closeConnection();
        var probe = peers.last();
        probe.open();
        tasks.runForMs(500);
        assertThat(probe.isClosed()).isTrue();

        brokers.probeAll();
        tasks.runDue();
        disconnect(DisconnectCause.UNREACHABLE);
        tasks.runForMs(10_000);

        assertThat(exited).isEmpty();
        assertThat(probes()).isEqualTo(2);
    }

    @Test
    void skipsStaleEpochsAndOtherImplementations() {
        heartbeatError = ErrorCode.STALE_BROKER_EPOCH;
        heartbeat(70);
        heartbeatError = ErrorCode.NONE;
        heartbeat(60);
        closeConnection();
        assertThat(probes()).as("the broker registered again").isZero();

        connection.software(new ClientSoftware("apache-kafka-java", "4.3.1"));
        heartbeat(70);
        assertThat(probes()).as("the broker is another implementation").isZero();
    }

    @Test
    void newControllerProbesAllUnfencedBrokers() {
        brokers.probeAll();
        tasks.runDue();
        assertThat(probes()).isEqualTo(1);
        assertThat(peers.last().address().host()).isEqualTo("broker4");

        change(new FenceBrokerRecord().id(4).epoch(70));
        brokers.probeAll();
        tasks.runDue();
        assertThat(probes()).isEqualTo(1);
    }

    /// `localhost` is meant for clients on the broker's host. On the controller it refers to a
    /// different host.
    @Test
    void ignoresAddressThatWasNeverReachable() {
        register(4, 71, Map.of("HOST", "localhost"));
        disconnect(DisconnectCause.REFUSED);
        tasks.runForMs(10 * 60_000);
        assertThat(probes()).as("searches").isBetween(2, 20);
        searches = peers.connectAttempts();

        heartbeat(71);
        closeConnection();
        brokers.probeAll();
        tasks.runDue();

        assertThat(probes()).isZero();
        assertThat(exited).isEmpty();
    }

    @Test
    void probesFirstAddressThatAcceptedConnection() {
        var hosts = new LinkedHashMap<String, String>();
        hosts.put("HOST", "localhost");
        hosts.put("INTERNAL", "away");
        hosts.put("OUTSIDE", "outer");
        register(4, 71, hosts);
        assertThat(peers.last().address().host()).as("inter-broker listener").isEqualTo("away");
        disconnect(DisconnectCause.UNREACHABLE);
        assertThat(peers.last().address().host()).isEqualTo("localhost");
        disconnect(DisconnectCause.REFUSED);
        peers.last().open();
        tasks.runDue();

        heartbeat(71);
        closeConnection();
        assertThat(peers.last().address().host()).isEqualTo("outer");
        disconnect(DisconnectCause.REFUSED);

        assertThat(exited).containsExactly("4 of epoch 71");
    }
}
