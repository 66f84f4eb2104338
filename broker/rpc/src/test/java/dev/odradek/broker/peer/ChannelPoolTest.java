package dev.odradek.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChannelPoolTest {
    private static final PeerAddress ADDRESS = new PeerAddress("node2", 9092);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final FakePeers peers = new FakePeers(tasks.queue("loop", 1000));
    private final PeerChannels channels = new PeerChannels(peers, clock, 1);
    private final List<PeerOutcome<FetchResponse>> outcomes = new ArrayList<>();

    private void fetch(int times) {
        for (int i = 0; i < times; i++) {
            int connections = peers.connectAttempts();
            channels.lease(ChannelNames.CONSOLE_FETCH, ADDRESS)
                    .send(Apis.FETCH, _ -> new FetchRequest(), 1_000, outcomes::add);
            tasks.runDue();
            if (peers.connectAttempts() > connections) {
                peers.last().negotiateVersions(12, Apis.FETCH);
                tasks.runDue();
            }
        }
    }

    private List<Integer> requestsByConnection() {
        return IntStream.range(0, peers.connectAttempts())
                .mapToObj(index -> peers.get(index).pendingRequests())
                .toList();
    }

    @Test
    void opensAConnectionOnlyIfAllAreBusy() {
        fetch(3);
        peers.get(1).respond(peers.get(1).next(), new FetchResponse());
        tasks.runDue();
        fetch(1);

        assertThat(requestsByConnection()).containsExactly(1, 1, 1);
    }

    @Test
    void fullPoolSpreadsTheRequests() {
        fetch(2 * ChannelPool.CHANNELS_MAX);

        assertThat(requestsByConnection()).hasSize(ChannelPool.CHANNELS_MAX).containsOnly(2);
    }

    @Test
    void disconnectFailsTheRequestsOfAllConnections() {
        fetch(3);

        channels.disconnect(ADDRESS);
        tasks.runDue();

        assertThat(outcomes).hasSize(3).hasOnlyElementsOfType(PeerOutcome.Failed.class);
    }
}
