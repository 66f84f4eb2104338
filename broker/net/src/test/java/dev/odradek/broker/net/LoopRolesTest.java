package dev.odradek.broker.net;

import static dev.odradek.broker.net.NetworkConfigs.withLoops;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.broker.net.loop.LoopCounts;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoopRolesTest {
    private static final int BLOCK = 99;

    private final Semaphore blocked = new Semaphore(0);
    private final Semaphore released = new Semaphore(0);

    @Test
    void eachListenerIsServedByTheLoopsOfItsRole() throws IOException {
        try (TestNode node = node(new LoopCounts(2, 2))) {
            assertThat(loopOf(node.client("CLIENTS"))).matches("network-[01]");
            assertThat(loopOf(node.client("PEERS"))).matches("network-replication-[01]");
            assertThat(loopOf(node.client("CONTROLLER"))).isEqualTo("network-control-0");
        }
    }

    @Test
    void replicationFallsBackToClientLoops() throws IOException {
        try (TestNode node = node(new LoopCounts(2, 0))) {
            assertThat(loopOf(node.client("PEERS"))).matches("network-[01]");
            assertThat(node.server.peers().loops())
                    .extracting(TaskQueue::name)
                    .containsExactlyInAnyOrder("network-0", "network-1");
        }
    }

    @Test
    void blockedClientLoopDelaysNeitherControllersNorBrokers() throws Exception {
        try (TestNode node = node(new LoopCounts(1, 1))) {
            try {
                node.client().send(Apis.METADATA, 12, BLOCK, new MetadataRequest());
                assertThat(blocked.tryAcquire(30, TimeUnit.SECONDS)).isTrue();

                assertThat(loopOf(node.client("CONTROLLER"))).isEqualTo("network-control-0");
                assertThat(loopOf(node.client("PEERS"))).isEqualTo("network-replication-0");
            } finally {
                released.release();
            }
        }
    }

    @Test
    void channelsToControllersUseTheControlLoopAndFetchersAreSpread() throws IOException {
        try (TestNode node = node(new LoopCounts(2, 3));
                var channels = new PeerChannels(node.server.peers(), node.clock, 1)) {
            var address = new PeerAddress("127.0.0.1", node.server.port("PEERS"));
            assertThat(
                            List.of(
                                    ChannelNames.RAFT,
                                    ChannelNames.HEARTBEAT,
                                    ChannelNames.ALTER_PARTITION,
                                    ChannelNames.FORWARDING))
                    .extracting(purpose -> channels.channel(purpose, address).loop().name())
                    .containsOnly("network-control-0");
            assertThat(channels.channel(ChannelNames.TRANSACTIONS, address).loop().name())
                    .startsWith("network-replication-");

            List<PeerChannel> fetchers =
                    Stream.generate(() -> channels.open("fetcher", address, VersionCap.STABLE))
                            .limit(3)
                            .toList();
            assertThat(fetchers).extracting(PeerChannel::loop).doesNotHaveDuplicates();
        }
    }

    @Test
    void eventLoopStartsOnFirstConnection() throws IOException {
        try (TestNode node = node(new LoopCounts(40, 0))) {
            node.server.sweep();
            assertThat(threadNames()).doesNotContain("network-39");

            var loops = new ArrayList<String>();
            for (int i = 0; i < 40; i++) {
                loops.add(loopOf(node.client()));
            }
            assertThat(loops).doesNotHaveDuplicates();
            assertThat(threadNames()).contains("network-39");
        }
    }

    @Test
    void resizingAppliesToNewConnectionsAndKeepsExistingOnes() throws IOException {
        try (TestNode node = node(new LoopCounts(1, 0, 3))) {
            assertThat(List.of(loopOf(node.client()), loopOf(node.client())))
                    .containsOnly("network-0");
            assertThat(node.server.meters().loopsInService()).containsExactly(0, 1);

            node.server.resizeLoops(new LoopCounts(3, 0, 3));
            RawClient kept = node.client();
            String keptLoop = loopOf(kept);
            assertThat(List.of(keptLoop, loopOf(node.client())))
                    .containsExactlyInAnyOrder("network-1", "network-2");

            node.server.resizeLoops(new LoopCounts(1, 0, 3));
            assertThat(loopOf(node.client())).isEqualTo("network-0");
            assertThat(loopOf(kept)).isEqualTo(keptLoop);
            assertThat(node.server.peers().loops())
                    .extracting(TaskQueue::name)
                    .containsExactly("network-0");
        }
    }

    @Test
    void loopsThatHaveNotStartedCountAsIdle() throws IOException {
        try (TestNode node = node(new LoopCounts(16, 0))) {
            node.clock.advance(Duration.ofMinutes(1));
            node.server.sweep();

            assertThat((double) node.server.meters().idle().read("MeanRate")).isBetween(0.8, 1.0);
        }
    }

    private TestNode node(LoopCounts counts) {
        return new TestNode(
                withLoops(NetworkConfigs.defaults(), counts),
                ConnectionLimits.NONE,
                new StubHandler<>(
                        Apis.METADATA,
                        Set.of(ListenerRole.values()),
                        (context, _, reply) -> {
                            if (context.correlationId() == BLOCK) {
                                blocked.release();
                                released.acquireUninterruptibly();
                            }
                            reply.send(new MetadataResponse().clusterId(context.loop().name()));
                        }));
    }

    private static String loopOf(RawClient client) throws IOException {
        client.send(Apis.METADATA, 12, 1, new MetadataRequest());
        return String.valueOf(client.receive(Apis.METADATA, 12, 1).clusterId());
    }

    private static List<String> threadNames() {
        return Thread.getAllStackTraces().keySet().stream().map(Thread::getName).toList();
    }
}
