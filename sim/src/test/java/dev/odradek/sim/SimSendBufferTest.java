package dev.odradek.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SimSendBufferTest {
    private static final int PAYLOAD_BYTES = 200;
    private static final int FRAMES = 100;

    private final SimTasks tasks = new SimTasks(new SimClock(), new SplittableRandom(1));
    private final SimNetwork network = new SimNetwork(tasks, new SplittableRandom(2));
    private final SimHost server = network.host("server");
    private final SimHost client = network.host("client");
    private final ByteBuf unwritten = Unpooled.buffer();
    private final List<Integer> sent = new ArrayList<>();
    private final SimSendBuffer buffer = connect();
    private int writes;

    @Test
    void splitsSomeFramesOfHealthyPeer() {
        sendAll();
        tasks.runForMs(100);

        assertThat(sent).hasSize(FRAMES).isSorted();
        assertThat(writes).isBetween(2, FRAMES / 2);
    }

    @Test
    void slowPeerDelaysEveryFrame() {
        client.readDelayMs(100);
        sendAll();
        tasks.runForMs(350);

        assertThat(sent).containsExactly(0, 1, 2);
    }

    @Test
    void staysFullInsideFrameWhileLinkIsBlocked() {
        network.block(server, client);
        sendAll();
        tasks.runForMs(1_000);
        assertThat(buffer.roomBytes()).isZero();
        assertThat(unwritten.readerIndex() % (Integer.BYTES + PAYLOAD_BYTES)).isPositive();

        network.unblockAll();
        tasks.runForMs(1_000);
        assertThat(sent).hasSize(FRAMES).isSorted();
    }

    private void sendAll() {
        for (int i = 0; i < FRAMES; i++) {
            unwritten.writeInt(PAYLOAD_BYTES).writeInt(i).writeZero(PAYLOAD_BYTES - Integer.BYTES);
            buffer.announce(Integer.BYTES + PAYLOAD_BYTES, true, SimSendBuffer.FileParts.NONE);
        }
        write();
    }

    private void write() {
        writes++;
        buffer.write(
                unwritten.readRetainedSlice(
                        Math.min(buffer.roomBytes(), unwritten.readableBytes())));
        buffer.flush();
    }

    private SimSendBuffer connect() {
        var socket = new SimSocket(server, 1);
        socket.join(new SimSocket(client, 0));
        return new SimSendBuffer(
                socket,
                tasks.queue("loop", 1),
                frame -> {
                    sent.add(frame.getInt(0));
                    return frame;
                },
                this::write);
    }
}
