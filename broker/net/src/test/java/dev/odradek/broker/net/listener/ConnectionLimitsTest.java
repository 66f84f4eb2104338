package dev.odradek.broker.net.listener;

import static dev.odradek.broker.net.NetworkConfigs.withIdleMs;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.net.NetworkConfig;
import dev.odradek.broker.net.NetworkConfigs;
import dev.odradek.broker.net.RawClient;
import dev.odradek.broker.net.StubHandler;
import dev.odradek.broker.net.TestNode;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class ConnectionLimitsTest {
    private static final int UNLIMITED = Integer.MAX_VALUE;
    private static final StubHandler<?, ?> METADATA =
            new StubHandler<>(Apis.METADATA, (_, _, reply) -> reply.send(new MetadataResponse()));

    @Test
    void closesIdleConnection() throws IOException {
        try (var node = new TestNode(idleAfter(60_000), ConnectionLimits.NONE, METADATA)) {
            RawClient idle = node.client();
            roundTrip(idle);
            node.clock.advance(Duration.ofSeconds(59));
            RawClient busy = node.client();
            roundTrip(busy);
            node.clock.advance(Duration.ofSeconds(2));
            node.server.sweep();

            assertThat(idle.isClosedByNode()).isTrue();
            roundTrip(busy);
            assertThat(node.closed(CloseReason.IDLE)).isEqualTo(1);
        }
    }

    @Test
    void longestIdleTimeClosesNothing() throws IOException {
        try (var node = new TestNode(idleAfter(Long.MAX_VALUE), ConnectionLimits.NONE, METADATA)) {
            RawClient client = node.client();
            roundTrip(client);
            node.clock.advance(Duration.ofDays(1));
            node.server.sweep();

            roundTrip(client);
            assertThat(node.closed(CloseReason.IDLE)).isZero();
        }
    }

    @Test
    void connectionWithPendingResponseIsNotIdle() throws IOException {
        List<Responder<MetadataResponse>> waiting = new CopyOnWriteArrayList<>();
        var slow = new StubHandler<>(Apis.METADATA, (_, _, reply) -> waiting.add(reply));
        try (var node = new TestNode(idleAfter(60_000), ConnectionLimits.NONE, slow)) {
            RawClient client = node.client();
            client.send(Apis.METADATA, 9, 1, new MetadataRequest());
            TestNode.await("the request has started", () -> waiting.size() == 1);
            node.clock.advance(Duration.ofMinutes(5));
            node.server.sweep();

            waiting.getFirst().send(new MetadataResponse());
            client.receive(Apis.METADATA, 9, 1);
        }
    }

    @Test
    void closesSenderOfOneBytePerSecond() throws IOException {
        try (var node = new TestNode(METADATA)) {
            RawClient client = node.client();
            roundTrip(client);
            client.sendHex("00000064");
            TestNode.await(
                    "the size prefix has arrived", () -> node.server.requestMemoryUsedBytes() > 0);
            int seconds = 0;
            while (node.closed(CloseReason.TOO_SLOW) == 0) {
                client.send(new byte[1]);
                node.clock.advance(Duration.ofSeconds(1));
                node.server.sweep();
                seconds++;
                assertThat(seconds).isLessThan(40);
            }
            assertThat(seconds).isGreaterThan(30);
            assertThat(client.isClosedByNode()).isTrue();
        }
    }

    @Test
    void connectionsAboveLimitWaitForFreeSlot() throws IOException {
        var limits =
                new ConnectionLimits(
                        2, UNLIMITED, Map.of(), UNLIMITED, UNLIMITED, Map.of(), Map.of());
        try (var node = new TestNode(NetworkConfigs.defaults(), limits, METADATA)) {
            RawClient first = node.client();
            RawClient second = node.client();
            roundTrip(first);
            roundTrip(second);
            RawClient third = node.client();
            third.send(Apis.METADATA, 9, 1, new MetadataRequest());
            node.server.sweep();
            assertThat(third.available()).isZero();

            first.close();

            third.receive(Apis.METADATA, 9, 1);
        }
    }

    @Test
    void interBrokerConnectionEvictsLongestIdleClient() throws IOException {
        var limits =
                new ConnectionLimits(
                        2, UNLIMITED, Map.of(), UNLIMITED, UNLIMITED, Map.of(), Map.of());
        try (var node = new TestNode(NetworkConfigs.defaults(), limits, METADATA)) {
            RawClient older = node.client();
            roundTrip(older);
            node.clock.advance(Duration.ofSeconds(1));
            RawClient newer = node.client();
            roundTrip(newer);
            node.server.sweep();

            roundTrip(node.client("PEERS"));

            assertThat(older.isClosedByNode()).isTrue();
            roundTrip(newer);
        }
    }

    @Test
    void clientsDoNotDisplaceControllerConnections() throws IOException {
        var limits =
                new ConnectionLimits(
                        1, UNLIMITED, Map.of(), UNLIMITED, UNLIMITED, Map.of(), Map.of());
        try (var node = new TestNode(NetworkConfigs.defaults(), limits, METADATA)) {
            RawClient controller = node.client("CONTROLLER");
            controllerRoundTrip(controller);
            node.clock.advance(Duration.ofSeconds(1));
            RawClient client = node.client();
            roundTrip(client);
            node.server.sweep();

            roundTrip(node.client("PEERS"));

            assertThat(client.isClosedByNode()).isTrue();
            controllerRoundTrip(controller);
        }
    }

    @Test
    void enforcesPerListenerLimit() throws IOException {
        var limits =
                new ConnectionLimits(
                        UNLIMITED,
                        UNLIMITED,
                        Map.of(),
                        UNLIMITED,
                        UNLIMITED,
                        Map.of(),
                        Map.of("CLIENTS", new ConnectionLimits.Listener(1, UNLIMITED)));
        try (var node = new TestNode(NetworkConfigs.defaults(), limits, METADATA)) {
            roundTrip(node.client());
            RawClient second = node.client();
            second.send(Apis.METADATA, 9, 1, new MetadataRequest());
            roundTrip(node.client("PEERS"));
            assertThat(second.available()).isZero();

            node.server.limits(ConnectionLimits.NONE);
            second.receive(Apis.METADATA, 9, 1);
        }
    }

    @Test
    void enforcesPerAddressLimit() throws IOException {
        InetAddress here = InetAddress.getByName("127.0.0.1");
        var limits =
                new ConnectionLimits(
                        UNLIMITED, 0, Map.of(here, 2), UNLIMITED, UNLIMITED, Map.of(), Map.of());
        try (var node = new TestNode(NetworkConfigs.defaults(), limits, METADATA)) {
            RawClient first = node.client();
            roundTrip(first);
            roundTrip(node.client());
            assertThat(node.client().isClosedByNode()).isTrue();
            assertThat(node.closed(CloseReason.CONNECTION_LIMIT)).isEqualTo(1);

            first.close();
            TestNode.await("the connection is closed", () -> node.server.connectionCount() == 1);
            roundTrip(node.client());
        }
    }

    @Test
    void closesConnectionsAbovePerAddressRate() throws IOException {
        var limits =
                new ConnectionLimits(
                        UNLIMITED, UNLIMITED, Map.of(), UNLIMITED, 2, Map.of(), Map.of());
        try (var node = new TestNode(NetworkConfigs.defaults(), limits, METADATA)) {
            roundTrip(node.client());
            roundTrip(node.client());
            assertThat(node.client().isClosedByNode()).isTrue();

            node.clock.advance(Duration.ofMillis(600));
            roundTrip(node.client());
        }
    }

    @Test
    void delaysAcceptToEnforceCreationRate() throws IOException {
        var limits =
                new ConnectionLimits(
                        UNLIMITED, UNLIMITED, Map.of(), 2, UNLIMITED, Map.of(), Map.of());
        try (var node = new TestNode(NetworkConfigs.defaults(), limits, METADATA)) {
            roundTrip(node.client());
            roundTrip(node.client());
            RawClient third = node.client();
            third.send(Apis.METADATA, 9, 1, new MetadataRequest());
            node.server.sweep();
            assertThat(third.available()).isZero();

            node.clock.advance(Duration.ofMillis(600));
            third.receive(Apis.METADATA, 9, 1);
        }
    }

    @Test
    void idleConnectionsHoldNoBuffers() throws IOException {
        try (var node = new TestNode(METADATA)) {
            List<RawClient> clients = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                RawClient client = node.client();
                roundTrip(client);
                clients.add(client);
            }
            node.server.sweep();

            assertThat(node.server.connectionCount()).isEqualTo(300);
            assertThat(node.allocator.metric().usedDirectMemory()).isZero();
            assertThat(node.server.requestMemoryUsedBytes()).isZero();
        }
    }

    private static void roundTrip(RawClient client) throws IOException {
        client.send(Apis.METADATA, 9, 1, new MetadataRequest());
        client.receive(Apis.METADATA, 9, 1);
    }

    private static void controllerRoundTrip(RawClient client) throws IOException {
        client.send(Apis.API_VERSIONS, 0, 1, new ApiVersionsRequest());
        client.receive(Apis.API_VERSIONS, 0, 1);
    }

    private static NetworkConfig idleAfter(long ms) {
        return withIdleMs(NetworkConfigs.defaults(), ms);
    }
}
