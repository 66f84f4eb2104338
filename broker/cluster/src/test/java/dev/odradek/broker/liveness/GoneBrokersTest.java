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
class GoneBrokersTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TaskQueue loop = tasks.queue("loop", 1000);
    private final FakePeers peers = new FakePeers(loop);
    private final List<String> gone = new ArrayList<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private final BrokerExitDetector brokers =
            new BrokerExitDetector(
                    peers,
                    clock,
                    () -> image,
                    "INTERNAL",
                    (id, epoch, sinceMs) -> {
                        assertThat(sinceMs).isLessThanOrEqualTo(clock.monotonicMs());
                        gone.add(id + " of epoch " + epoch);
                    });
    private ErrorCode answer = ErrorCode.NONE;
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

    GoneBrokersTest() {
        connection.software(new ClientSoftware("odradek", "0.1.0"));
    }

    /// Registers broker 4, which is reachable at its advertised address.
    @BeforeEach
    void registerWhoCanBeReached() {
        register(4, 70, Map.of("PLAINTEXT", "broker4"));
        peers.last().open();
        tasks.runDue();
        assertThat(peers.last().isClosed()).isTrue();
        searches = peers.tries();
    }

    /// Returns the number of exit probes, excluding connections that searched for a reachable
    /// address.
    private int looks() {
        return peers.tries() - searches;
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
                                        ? new BrokerHeartbeatResponse().errorCode(answer.code())
                                        : new BrokerRegistrationResponse().brokerEpoch(70)));
            }
        };
    }

    /// Regression test from the cluster simulation: a connection that closed during shutdown caused
    /// an exception.
    @Test
    void aNodeThatStopsWatchesNobody() {
        loop.close();

        brokers.probeAll();

        assertThat(gone).isEmpty();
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
        ask(Apis.BROKER_HEARTBEAT, new BrokerHeartbeatRequest().brokerId(4).brokerEpoch(epoch));
    }

    @SuppressWarnings("unchecked") // the handler is selected by its API
    private <Q extends Message, R extends Message> void ask(Api<Q, R> api, Q request) {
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

    private void endConnection() {
        loop.execute(connection::closed);
        tasks.runDue();
    }

    private void end(DisconnectCause ending) {
        peers.last().end(ending);
        tasks.runDue();
    }

    @Test
    void aBrokerWhoseAddressRefusesIsGone() {
        heartbeat(70);
        heartbeat(70);
        assertThat(looks()).isZero();

        endConnection();
        assertThat(peers.last().address()).isEqualTo(new PeerAddress("broker4", 9092));
        end(DisconnectCause.REFUSED);

        assertThat(gone).containsExactly("4 of epoch 70");
        assertThat(looks()).isEqualTo(1);
    }

    @Test
    void aRegistrationIsEnoughToBeWatched() {
        ask(Apis.BROKER_REGISTRATION, new BrokerRegistrationRequest().brokerId(4));
        endConnection();
        end(DisconnectCause.REFUSED);

        assertThat(gone).containsExactly("4 of epoch 70");
    }

    @Test
    void aListenerThatClosesAfterTheConnectionIsSeenToClose() {
        heartbeat(70);
        endConnection();
        peers.last().open();
        end(DisconnectCause.RESET);
        tasks.runForMs(20);
        assertThat(looks()).isEqualTo(2);
        end(DisconnectCause.REFUSED);

        assertThat(gone).containsExactly("4 of epoch 70");
    }

    @Test
    void aBrokerThatListensOrCannotBeReachedIsLeftToItsSession() {
        heartbeat(70);
        endConnection();
        var probe = peers.last();
        probe.open();
        tasks.runForMs(500);
        assertThat(probe.isClosed()).isTrue();

        brokers.probeAll();
        tasks.runDue();
        end(DisconnectCause.UNREACHABLE);
        tasks.runForMs(10_000);

        assertThat(gone).isEmpty();
        assertThat(looks()).isEqualTo(2);
    }

    @Test
    void onlyThoseAreLookedAtWhoMayBeGone() {
        answer = ErrorCode.STALE_BROKER_EPOCH;
        heartbeat(70);
        answer = ErrorCode.NONE;
        heartbeat(60);
        endConnection();
        assertThat(looks()).as("the broker registered again").isZero();

        connection.software(new ClientSoftware("apache-kafka-java", "4.3.1"));
        heartbeat(70);
        assertThat(looks()).as("the broker is another implementation").isZero();
    }

    @Test
    void aNewControllerLooksAtAllThatAreNotFenced() {
        brokers.probeAll();
        tasks.runDue();
        assertThat(looks()).isEqualTo(1);
        assertThat(peers.last().address().host()).isEqualTo("broker4");

        change(new FenceBrokerRecord().id(4).epoch(70));
        brokers.probeAll();
        tasks.runDue();
        assertThat(looks()).isEqualTo(1);
    }

    /// `localhost` is meant for clients on the broker's host. On the controller it refers to a
    /// different host.
    @Test
    void anAddressThatIsMeantForOthersSaysNothing() {
        register(4, 71, Map.of("HOST", "localhost"));
        end(DisconnectCause.REFUSED);
        tasks.runForMs(10 * 60_000);
        assertThat(looks()).as("searches").isBetween(2, 20);
        searches = peers.tries();

        heartbeat(71);
        endConnection();
        brokers.probeAll();
        tasks.runDue();

        assertThat(looks()).isZero();
        assertThat(gone).isEmpty();
    }

    @Test
    void aBrokerIsJudgedByTheFirstOfItsAddressesThatTookAConnection() {
        var hosts = new LinkedHashMap<String, String>();
        hosts.put("HOST", "localhost");
        hosts.put("INTERNAL", "away");
        hosts.put("OUTSIDE", "outer");
        register(4, 71, hosts);
        assertThat(peers.last().address().host()).as("inter-broker listener").isEqualTo("away");
        end(DisconnectCause.UNREACHABLE);
        assertThat(peers.last().address().host()).isEqualTo("localhost");
        end(DisconnectCause.REFUSED);
        peers.last().open();
        tasks.runDue();

        heartbeat(71);
        endConnection();
        assertThat(peers.last().address().host()).isEqualTo("outer");
        end(DisconnectCause.REFUSED);

        assertThat(gone).containsExactly("4 of epoch 71");
    }
}
