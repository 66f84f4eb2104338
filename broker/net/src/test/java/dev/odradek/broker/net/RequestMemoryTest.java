package dev.odradek.broker.net;

import static dev.odradek.broker.net.NetworkConfigs.withIdleMs;
import static dev.odradek.broker.net.NetworkConfigs.withRequestMemoryBytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the memory pool that incoming requests share.
class RequestMemoryTest {
    private static final int BUDGET = 256 * 1024;
    private static final byte[] FRAME = frame(200_000);

    /// The size of a frame prefix that exceeds a partial reservation but fits in the socket
    /// buffers.
    private static final int PREFIX_BYTES = 70_000;

    private final TestNode node =
            new TestNode(
                    withIdleMs(withRequestMemoryBytes(NetworkConfigs.defaults(), BUDGET), 20_000),
                    ConnectionLimits.NONE,
                    new StubHandler<>(
                            Apis.METADATA, (_, _, reply) -> reply.send(new MetadataResponse())));

    @AfterEach
    void closeAndCheckForLeaks() throws IOException {
        node.close();
    }

    @Test
    void acceptsSingleRequestLargerThanMemoryPool() throws IOException {
        RawClient client = node.client();

        client.send(frame(4 * BUDGET));

        client.receive(Apis.METADATA, 9, 1);
    }

    @Test
    void steadyAndWaitingSendersAreNotClosed() throws IOException {
        RawClient steady = holder();
        List<RawClient> waiting = List.of(waiter(1), waiter(2), waiter(3));

        int at = PREFIX_BYTES;
        for (int step = 0; step < 40; step++, at += 1000) {
            steady.send(Arrays.copyOfRange(FRAME, at, at + 1000));
            roundTrip();
            node.clock.advance(Duration.ofSeconds(2));
            node.server.sweep();
        }

        finish(steady, at);
        for (RawClient client : waiting) {
            finish(client, PREFIX_BYTES);
        }
    }

    @Test
    void smallerRequestsPassWhileLargeOnesWait() throws IOException {
        holder();
        waiter(1);
        RawClient small = node.client();

        small.send(frame(100_000));

        small.receive(Apis.METADATA, 9, 1);
        assertThat(node.server.requestMemoryWaitingCount()).isEqualTo(1);
    }

    @Test
    void closesStalledSenderOnlyWhenOthersWaitForMemory() throws IOException {
        RawClient silent = holder();
        node.server.sweep();
        node.clock.advance(Duration.ofSeconds(10));
        node.server.sweep();
        assertThat(node.closed(CloseReason.TOO_SLOW)).isZero();

        RawClient waiting = waiter(1);
        TestNode.await(
                "the stalled sender is closed",
                () -> {
                    node.server.sweep();
                    node.clock.advance(Duration.ofMillis(100));
                    return node.closed(CloseReason.TOO_SLOW) > 0;
                });

        assertThat(silent.isClosedByNode()).isTrue();
        finish(waiting, PREFIX_BYTES);
    }

    /// Returns a client whose incomplete request holds all the memory of its size class.
    private RawClient holder() throws IOException {
        RawClient client = node.client();
        client.send(Arrays.copyOf(FRAME, PREFIX_BYTES));
        TestNode.await(
                "the request holds memory",
                () -> node.server.requestMemoryUsedBytes() >= FRAME.length);
        return client;
    }

    private RawClient waiter(int position) throws IOException {
        RawClient client = node.client();
        client.send(Arrays.copyOf(FRAME, PREFIX_BYTES));
        TestNode.await(
                "the request waits for memory",
                () -> node.server.requestMemoryWaitingCount() == position);
        return client;
    }

    /// Lets the event loops read pending bytes.
    private void roundTrip() throws IOException {
        try (RawClient client = node.client()) {
            client.send(Apis.METADATA, 9, 1, new MetadataRequest());
            client.receive(Apis.METADATA, 9, 1);
        }
        node.server.sweep();
    }

    private static void finish(RawClient client, int from) throws IOException {
        client.send(Arrays.copyOfRange(FRAME, from, FRAME.length));
        client.receive(Apis.METADATA, 9, 1);
    }

    private static byte[] frame(int sizeBytes) {
        ByteBuffer frame = ByteBuffer.allocate(sizeBytes);
        frame.put(RawClient.frame(Apis.METADATA, 9, 1, new MetadataRequest()));
        return frame.putInt(0, sizeBytes - Integer.BYTES).array();
    }
}
