package dev.odradek.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.PeerConnection;
import dev.odradek.base.net.PeerEvents;
import dev.odradek.base.task.TaskQueue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SimNetworkTest {
    private static final int PORT = 9092;

    private final SimTasks tasks = new SimTasks(new SimClock(), new SplittableRandom(1));
    private final SimNetwork network = new SimNetwork(tasks, new SplittableRandom(2));
    private final SimMachine server = machine("server");
    private final SimMachine client = machine("client");
    private final List<String> seenByServer = new ArrayList<>();
    private final List<String> seenByClient = new ArrayList<>();

    private SimMachine machine(String name) {
        return new SimMachine(
                tasks, network, name, new SplittableRandom(3), MetadataOrder.JOURNALLED);
    }

    private void serve() {
        SimProcess process = server.start();
        TaskQueue loop = process.queue("loop", 100);
        server.host()
                .listen(
                        process,
                        PORT,
                        new SimAcceptor() {
                            @Override
                            public TaskQueue loop() {
                                return loop;
                            }

                            @Override
                            public PeerEvents accept(PeerConnection connection) {
                                return new RecordingEvents(seenByServer, connection);
                            }
                        });
    }

    private PeerConnection connect() {
        SimProcess process = client.isRunning() ? client.process() : client.start();
        TaskQueue loop = process.queue("loop", 100);
        return client.host()
                .peers(process, List.of(loop))
                .connect(
                        new PeerAddress("server", PORT),
                        loop,
                        new RecordingEvents(seenByClient, null));
    }

    /// Records events, and responds to each frame if it has a connection to respond on.
    private record RecordingEvents(
            List<String> lines, @org.jspecify.annotations.Nullable PeerConnection replyConnection)
            implements PeerEvents {
        @Override
        public void onOpen() {
            lines.add("open");
        }

        @Override
        public void onFrame(ByteBuf frame) {
            int number = frame.readInt();
            lines.add("" + number);
            if (replyConnection != null) {
                replyConnection.send(frame(-number));
            }
        }

        @Override
        public void onClosed(DisconnectCause cause) {
            lines.add(cause.toString());
        }
    }

    private static ByteBuf frame(int number) {
        return Unpooled.buffer().writeInt(number);
    }

    @Test
    void framesArriveInOrder() {
        network.quality(new LinkQuality(1_000_000, 20_000_000, 0.2, 0));
        serve();
        PeerConnection connection = connect();
        for (int i = 1; i <= 5; i++) {
            connection.send(frame(i));
        }
        tasks.runForMs(30_000);
        assertThat(seenByServer).containsExactly("1", "2", "3", "4", "5");
        assertThat(seenByClient).containsExactly("open", "-1", "-2", "-3", "-4", "-5");
    }

    @Test
    void refusesConnectionWithoutListener() {
        server.start();
        connect();
        tasks.runForMs(1_000);
        assertThat(seenByClient).containsExactly("REFUSED");
    }

    @Test
    void hostWithoutPowerIsSilent() {
        serve();
        connect();
        tasks.runForMs(1_000);
        server.cutPower();
        connect();
        tasks.runForMs(5_000);
        assertThat(seenByClient).containsExactly("open");
        tasks.runForMs(6_000);
        assertThat(seenByClient).containsExactly("open", "UNREACHABLE");
    }

    @Test
    void rebootedHostResetsUnknownConnections() {
        serve();
        PeerConnection connection = connect();
        tasks.runForMs(1_000);
        server.cutPower();
        tasks.runForMs(1_000);
        serve();
        connection.send(frame(1));
        tasks.runForMs(1_000);
        assertThat(seenByClient).containsExactly("open", "RESET");
        assertThat(seenByServer).isEmpty();
    }

    @Test
    void peerNoticesProcessExitButNotPause() {
        serve();
        PeerConnection connection = connect();
        tasks.runForMs(1_000);
        server.process().pause();
        connection.send(frame(1));
        tasks.runForMs(60_000);
        assertThat(seenByServer).isEmpty();
        server.process().resume();
        tasks.runForMs(1_000);
        assertThat(seenByClient).containsExactly("open", "-1");
        server.kill();
        tasks.runForMs(1_000);
        assertThat(seenByClient).containsExactly("open", "-1", "RESET");
    }

    @Test
    void deliversHeldFramesAfterLinkIsUnblocked() {
        serve();
        PeerConnection connection = connect();
        tasks.runForMs(1_000);
        network.block(server.host(), client.host());
        connection.send(frame(1));
        connection.send(frame(2));
        tasks.runForMs(1_000);
        assertThat(seenByServer).containsExactly("1", "2");
        assertThat(seenByClient).containsExactly("open");
        network.unblockAll();
        connection.send(frame(3));
        tasks.runForMs(1_000);
        assertThat(seenByClient).containsExactly("open", "-1", "-2", "-3");
    }

    @Test
    void killedProcessSendsNothing() {
        serve();
        PeerConnection connection = connect();
        tasks.runForMs(1_000);
        client.kill();
        connection.send(frame(1));
        tasks.runForMs(1_000);
        assertThat(seenByServer).containsExactly("RESET");
        assertThat(seenByClient).containsExactly("open");
    }
}
