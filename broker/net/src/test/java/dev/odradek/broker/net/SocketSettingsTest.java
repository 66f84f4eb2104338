package dev.odradek.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.Apis;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Shows what the settings of sockets do.
class SocketSettingsTest {
    private static BrokerConfig config(String... settings) {
        return BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of(settings)));
    }

    private static TestNode start(String... settings) {
        BrokerConfig config = config(settings);
        return new TestNode(
                NodeListeners.network(config, new ThreadCounts(config, 16)),
                NodeListeners.limits(config));
    }

    private static void exchange(RawClient client) throws IOException {
        client.send(Apis.API_VERSIONS, 0, 1, new ApiVersionsRequest());
        client.receive(Apis.API_VERSIONS, 0, 1);
    }

    @Test
    void sizesReceiveBuffer() throws IOException {
        try (TestNode node = start("socket.receive.buffer.bytes=30000")) {
            exchange(node.client());
            var bytes = new AtomicInteger();
            node.server.forEachConnection(
                    each -> bytes.set(each.channel().config().getOption(ChannelOption.SO_RCVBUF)));

            // Linux doubles the value, which the JDK hides.
            assertThat(bytes.get()).isIn(30_000, 60_000);
        }
    }

    @Test
    void sizesBacklog() throws IOException {
        try (TestNode node = start("socket.listen.backlog.size=7")) {
            exchange(node.client());
            var backlog = new AtomicInteger();
            node.server.forEachConnection(each ->
                    backlog.set(
                            each.channel().parent().config().getOption(ChannelOption.SO_BACKLOG)));

            assertThat(backlog).hasValue(7);
        }
    }

    @Test
    void spreadsConnectionsOverConfiguredLoops() throws IOException {
        try (TestNode node = start("num.network.threads=1", "num.io.threads=2")) {
            for (int i = 0; i < 12; i++) {
                exchange(node.client());
            }
            Set<Object> loops = ConcurrentHashMap.newKeySet();
            node.server.forEachConnection(each -> loops.add(each.channel().eventLoop()));

            assertThat(loops).hasSize(3);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"max.connections=2", "max.connection.creation.rate=2"})
    void delaysConnectionAboveLimit(String setting) throws IOException {
        try (TestNode node = start(setting)) {
            RawClient first = node.client();
            exchange(first);
            exchange(node.client());
            RawClient third = node.client();
            third.send(Apis.API_VERSIONS, 0, 1, new ApiVersionsRequest());
            // Each round trip gives the node time to serve the third client.
            for (int i = 0; i < 50; i++) {
                exchange(first);
            }
            assertThat(third.available()).isZero();

            first.close();
            node.clock.advance(Duration.ofSeconds(1));
            third.receive(Apis.API_VERSIONS, 0, 1);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"max.connections.per.ip=1", "max.connections.per.ip.overrides=127.0.0.1:1"})
    void closesConnectionAboveLimitOfAddress(String setting) throws IOException {
        try (TestNode node = start(setting)) {
            exchange(node.client());
            assertThatThrownBy(() -> exchange(node.client())).isInstanceOf(IOException.class);
        }
    }

    @Test
    void closesIdleConnection() throws IOException {
        try (TestNode node = start("connections.max.idle.ms=5000")) {
            RawClient client = node.client();
            exchange(client);
            node.clock.advance(Duration.ofSeconds(6));
            node.server.sweep();
            assertThatThrownBy(() -> exchange(client)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void closesConnectionWithLargeRequest() throws IOException {
        try (TestNode node = start("socket.request.max.bytes=1000")) {
            RawClient client = node.client();
            exchange(client);
            client.send(
                    Apis.API_VERSIONS,
                    3,
                    1,
                    new ApiVersionsRequest().clientSoftwareName("x".repeat(1_000)));
            assertThat(client.isClosedByNode()).isTrue();
        }
    }

    @Test
    void makesRequestWaitForMemory() throws IOException {
        try (TestNode node =
                start("queued.max.request.bytes=262144", "socket.request.max.bytes=250000")) {
            byte[] incomplete =
                    ByteBuffer.allocate(70_000)
                            .put(RawClient.frame(Apis.API_VERSIONS, 0, 1, new ApiVersionsRequest()))
                            .putInt(0, 200_000)
                            .array();
            node.client().send(incomplete);
            node.client().send(incomplete);
            TestNode.await(
                    "a request waits for memory",
                    () -> node.server.requestMemoryWaitingCount() == 1);
        }
    }
}
