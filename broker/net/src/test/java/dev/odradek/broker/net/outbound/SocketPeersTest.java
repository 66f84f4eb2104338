package dev.odradek.broker.net.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.net.PeerEvents.DisconnectCause;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.net.NetworkConfigs;
import dev.odradek.broker.net.RawClient;
import dev.odradek.broker.net.TestNode;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.Apis;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests outbound connections, both to another node and to plain sockets that the test controls.
@ParameterizedClass(name = "epoll: {0}")
@ValueSource(booleans = {true, false})
class SocketPeersTest {
    private static final int LARGE_BYTES = 12 * 1024 * 1024;

    private final TestNode node;
    private final ServerSocket other;

    SocketPeersTest(boolean epoll) throws IOException {
        node =
                new TestNode(
                        NetworkConfigs.defaults().withNativeTransport(epoll),
                        ConnectionLimits.NONE);
        other = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
        other.setSoTimeout(10_000);
    }

    @AfterEach
    void closeAndCheckForLeaks() throws IOException {
        other.close();
        node.close();
    }

    /// Records the events of a connection in order.
    private static final class RecordingPeerEvents implements PeerEvents {
        final List<String> events = new CopyOnWriteArrayList<>();
        final List<byte[]> frames = new CopyOnWriteArrayList<>();
        private final TaskQueue loop;

        RecordingPeerEvents(TaskQueue loop) {
            this.loop = loop;
        }

        @Override
        public void onOpen() {
            add("open");
        }

        @Override
        public void onFrame(ByteBuf frame) {
            frames.add(ByteBufUtil.getBytes(frame));
            add("frame of " + frame.readableBytes());
        }

        @Override
        public void onClosed(DisconnectCause cause) {
            add(cause.toString());
        }

        private void add(String event) {
            loop.checkOwner();
            events.add(event);
        }

        void await(String event) {
            TestNode.await(event + " after " + events, () -> events.contains(event));
        }
    }

    private TaskQueue loop() {
        return node.server.peers().loops().getLast();
    }

    private record Opened(PeerConnection connection, RecordingPeerEvents recorded) {}

    private Opened connect(String host, int port) {
        var recorded = new RecordingPeerEvents(loop());
        return new Opened(
                node.server.peers().connect(new PeerAddress(host, port), loop(), recorded),
                recorded);
    }

    private void send(Opened opened, ByteBuf frame) {
        loop().execute(() -> opened.connection().send(frame));
    }

    @Test
    void receivesResponsesFromAnotherNodeInOrder() throws IOException {
        try (var remote = new TestNode()) {
            var opened = connect("localhost", remote.server.port("CLIENTS"));
            for (int i = 0; i < 3; i++) {
                byte[] request =
                        RawClient.frame(Apis.API_VERSIONS, 0, 100 + i, new ApiVersionsRequest());
                send(opened, Unpooled.wrappedBuffer(request, 4, request.length - 4));
            }

            TestNode.await(
                    "three responses have arrived", () -> opened.recorded().frames.size() == 3);

            assertThat(opened.recorded().events.getFirst()).isEqualTo("open");
            assertThat(opened.recorded().frames)
                    .extracting(frame -> Unpooled.wrappedBuffer(frame).readInt())
                    .containsExactly(100, 101, 102);
            loop().execute(opened.connection()::close);
        }
    }

    @Test
    void transfersLargeFramesInBothDirections() throws IOException {
        byte[] large = new byte[LARGE_BYTES];
        Arrays.fill(large, (byte) 7);
        var opened = connect("127.0.0.1", other.getLocalPort());
        send(opened, Unpooled.directBuffer(LARGE_BYTES).writeBytes(large));

        try (Socket remote = other.accept()) {
            var in = new DataInputStream(remote.getInputStream());
            byte[] received = in.readNBytes(in.readInt());
            for (int i = 0; i < 2; i++) {
                remote.getOutputStream()
                        .write(
                                ByteBufUtil.getBytes(
                                        Unpooled.buffer().writeInt(LARGE_BYTES).writeBytes(large)));
            }
            TestNode.await(
                    "two responses have arrived", () -> opened.recorded().frames.size() == 2);

            assertThat(Arrays.equals(received, large)).isTrue();
            assertThat(opened.recorded().frames).allMatch(frame -> Arrays.equals(frame, large));
        }
        opened.recorded().await("RESET");
    }

    @Test
    void reportsRefusedConnection() throws IOException {
        int port = other.getLocalPort();
        other.close();

        var opened = connect("127.0.0.1", port);
        send(opened, Unpooled.directBuffer().writeInt(1));

        opened.recorded().await("REFUSED");
        assertThat(opened.recorded().events).containsExactly("REFUSED");
    }

    @Test
    void reportsUnresolvableHostAsUnreachable() {
        try (var log = new CapturedLog(HostLookup.class.getName(), Level.WARNING)) {
            var opened = connect("no such host", 9092);
            opened.recorded().await("UNREACHABLE");

            assertThat(opened.recorded().events).containsExactly("UNREACHABLE");
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("Failed to resolve the host name no such host");
        }
    }

    @Test
    void invalidFrameClosesConnection() throws IOException {
        var opened = connect("127.0.0.1", other.getLocalPort());

        try (Socket remote = other.accept()) {
            remote.getOutputStream()
                    .write(new byte[] {0, 0, 0, 1, 9, -1, -1, -1, -1, 0, 0, 0, 1, 9});

            opened.recorded().await("RESET");
            assertThat(opened.recorded().events).containsExactly("open", "frame of 1", "RESET");
            assertThat(remote.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void doesNotAllocateDeclaredFrameSize() throws IOException {
        var opened = connect("127.0.0.1", other.getLocalPort());

        try (Socket remote = other.accept()) {
            remote.getOutputStream().write(new byte[] {0x3F, 0, 0, 0, 1});
            opened.recorded().await("open");
            TestNode.await(
                    "the start of the frame has arrived",
                    () -> node.allocator.metric().usedDirectMemory() > 0);

            assertThat(node.allocator.metric().usedDirectMemory()).isLessThan(1024 * 1024);
        }
        opened.recorded().await("RESET");
    }

    @Test
    void deliversNoEventsAfterClose() throws IOException {
        var opened = connect("127.0.0.1", other.getLocalPort());
        var closed = new CompletableFuture<Void>();
        loop().execute(() -> {
            opened.connection().close();
            opened.connection().send(Unpooled.directBuffer().writeInt(1));
            closed.complete(null);
        });
        closed.join();

        assertThat(opened.recorded().events).doesNotContain("RESET");
    }

    @Test
    void serverShutdownClosesOutboundConnections() throws IOException {
        var opened = connect("127.0.0.1", other.getLocalPort());
        opened.recorded().await("open");

        node.server.close();

        opened.recorded().await("RESET");
    }
}
