package dev.odradek.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.RequestQuotas;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.broker.node.PartialContext;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Runs as broker 1.
class BrokerClientTest {
    private static final String LISTENER = "PLAINTEXT";
    private static final int TIMEOUT_MS = 1_000;
    private static final int THROTTLE_MS = 70;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TaskQueue loop = tasks.queue("loop", 100);
    private final FakePeers peers = new FakePeers(loop);
    private final PeerChannels node = new PeerChannels(peers, clock, 1);
    private final DedicatedChannels channels =
            new DedicatedChannels(address -> node.open("test", address, VersionCap.STABLE));
    private final TestCluster cluster =
            new TestCluster().broker(2, LISTENER).broker(3, LISTENER).fence(3).broker(4, "OTHER");
    private final BrokerClient remote =
            new BrokerClient(cluster.view()::image, LISTENER, channels, TIMEOUT_MS);
    private final RequestDispatcher dispatcher = new RequestDispatcher();
    private final ConnectionState internal = ConnectionState.internal("test", LISTENER, loop);

    private final List<Responder<FetchResponse>> handled = new ArrayList<>();
    private final List<Integer> throttles = new ArrayList<>();
    private final List<FetchResponse> responses = new ArrayList<>();
    private final List<ErrorCode> errors = new ArrayList<>();

    @Test
    void sendsNothingToBrokerWithoutUsableAddress() {
        fetch(remote, 3);
        fetch(remote, 4);
        fetch(remote, 5);

        assertThat(errors)
                .containsExactly(
                        ErrorCode.BROKER_NOT_AVAILABLE,
                        ErrorCode.LISTENER_NOT_FOUND,
                        ErrorCode.BROKER_NOT_AVAILABLE);
        assertThat(peers.connectAttempts()).isZero();
    }

    @Test
    void fetchedRecordsOutliveTheirFrame() {
        fetch(remote, 2);
        peers.last().negotiateVersions(12, Apis.FETCH);
        tasks.runDue();
        ByteBuf frame = Unpooled.buffer();

        peers.last().respond(peers.last().next(), response(), frame);
        tasks.runDue();
        frame.setZero(0, frame.capacity());

        assertReceivedRecords();
    }

    @Test
    void reportsUnsupportedRequest() {
        fetch(remote, 2);
        peers.last().negotiateVersions(10, Apis.LIST_OFFSETS);
        tasks.runDue();

        assertThat(errors).containsExactly(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void reportsSilentBroker() {
        fetch(remote, 2);
        tasks.runForMs(TIMEOUT_MS + 1);

        assertThat(errors).containsExactly(ErrorCode.NETWORK_EXCEPTION);
    }

    @Test
    void keepsDedicatedChannelUntilAddressChanges() {
        fetch(remote, 2);
        fetch(remote, 2);
        assertThat(peers.connectAttempts()).isOne();

        channels.to(2, new PeerAddress("moved", 9092));
        tasks.runDue();

        assertThat(peers.last().isClosed()).isTrue();
    }

    @Test
    void internalRequestIsNeitherThrottledNorCounted() {
        fetch(local(internal), 1);
        respondLocally();

        assertReceivedRecords();
        assertThat(throttles).isEmpty();
        assertThat(dispatcher.counts()).allMatch(count -> count.requests() == 0);
    }

    @Test
    void localRequestOfUserIsThrottled() {
        fetch(
                local(
                        new ConnectionState(
                                "user",
                                LISTENER,
                                ListenerRole.BROKER,
                                InetAddress.getLoopbackAddress(),
                                loop)),
                1);
        respondLocally();

        assertThat(throttles).containsExactly(THROTTLE_MS);
    }

    @Test
    void dropsLocalResponseAfterTimeout() {
        fetch(local(internal), 1);
        tasks.runForMs(TIMEOUT_MS + 1);
        respondLocally();

        assertThat(errors).containsExactly(ErrorCode.REQUEST_TIMED_OUT);
        assertThat(responses).isEmpty();
    }

    private void fetch(BrokerClient client, int brokerId) {
        client.send(
                brokerId,
                Apis.FETCH,
                new FetchRequest(),
                responses::add,
                e -> errors.add(e.error()));
        tasks.runDue();
    }

    private void respondLocally() {
        handled.getFirst().send(response());
        tasks.runDue();
    }

    private static FetchResponse response() {
        var partition = new FetchResponse.PartitionData().records(records());
        var topic = new FetchResponse.FetchableTopicResponse().partitions(List.of(partition));
        return new FetchResponse().responses(List.of(topic));
    }

    private static BufferedRecords records() {
        return new BufferedRecords(Unpooled.copyLong(42));
    }

    private void assertReceivedRecords() {
        assertThat(responses.getFirst().responses().getFirst().partitions().getFirst().records())
                .isEqualTo(records());
    }

    @SuppressWarnings("NullAway") // Services that local requests do not use are null.
    private BrokerClient local(ConnectionState connection) {
        dispatcher.install(List.of(new WaitingHandler()), (_, _, _) -> new ExceededQuota());
        var config = BrokerConfig.of(QuickStart.properties(Path.of("unused"), List.of()));
        var environment = new NodeEnvironment(clock, tasks, null, null);
        var services = new PartialContext();
        services.dispatcher = dispatcher;
        var context = services.build(config, environment);
        return remote.withLocal(new LocalBroker(context, connection, "test", throttles::add));
    }

    private final class WaitingHandler implements RequestHandler<FetchRequest, FetchResponse> {
        @Override
        public Api<FetchRequest, FetchResponse> api() {
            return Apis.FETCH;
        }

        @Override
        public void handle(
                RequestContext context, FetchRequest request, Responder<FetchResponse> responder) {
            handled.add(responder);
        }
    }

    private static final class ExceededQuota implements RequestQuotas.Charge {
        @Override
        public void handled() {}

        @Override
        public int completed(@Nullable Message response) {
            return THROTTLE_MS;
        }
    }
}
