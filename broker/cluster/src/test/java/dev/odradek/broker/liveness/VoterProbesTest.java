package dev.odradek.broker.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerEvents.DisconnectCause;
import dev.odradek.broker.peer.FakePeers;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterProbesTest {
    private static final int OBSERVER = 10;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final FakePeers peers = new FakePeers(tasks.queue("loop", 1_000));
    private final VoterProbes probes = new VoterProbes(OBSERVER, peers, clock, "CONTROLLER");

    @ParameterizedTest
    @CsvSource({
        "0,0,false",
        "1,0,false",
        "1,1,true",
        "2,1,true",
        "3,1,false",
        "3,2,true",
        "4,1,false",
        "4,2,true",
        "5,2,false",
        "5,3,true"
    })
    void quorumIsDownIfTheRestAreNoMajority(int size, int refusing, boolean isDown) {
        VoterSet voters = voters(size);

        probe(voters, refusing);

        assertThat(probes.isQuorumDown(voters)).isEqualTo(isDown);
    }

    @Test
    void refusalExpires() {
        VoterSet voters = voters(3);
        probe(voters, 3);

        tasks.runForMs(3_000);

        assertThat(probes.isQuorumDown(voters)).isFalse();
    }

    @Test
    void probesOncePerSecond() {
        for (int i = 0; i < 8; i++) {
            probes.probe(voters(1));
            tasks.runForMs(250);
        }

        assertThat(peers.connectAttempts()).isEqualTo(2);
    }

    /// The other voters are silent.
    private void probe(VoterSet voters, int refusing) {
        probes.probe(voters);
        tasks.runDue();
        for (int i = 0; i < voters.size(); i++) {
            peers.get(i)
                    .disconnect(
                            i < refusing ? DisconnectCause.REFUSED : DisconnectCause.UNREACHABLE);
        }
        tasks.runDue();
    }

    private static VoterSet voters(int size) {
        return new VoterSet(
                IntStream.rangeClosed(1, size)
                        .mapToObj(id ->
                                new VoterNode(
                                        ReplicaKey.of(id),
                                        List.of(
                                                new QuorumEndpoint(
                                                        "CONTROLLER", "node" + id, 9093)),
                                        (short) 0,
                                        (short) 1))
                        .toList());
    }
}
