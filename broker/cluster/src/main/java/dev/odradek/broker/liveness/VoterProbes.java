package dev.odradek.broker.liveness;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.net.Peers;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.forward.QuorumChannels;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Distinguishes a metadata quorum whose processes have exited from one that this node cannot
/// reach, by connecting to the voters. The quorum's own requests do not suffice, because an
/// observer contacts only the leader and the bootstrap servers.
///
/// One thread at a time calls the methods.
public final class VoterProbes {
    private static final long INTERVAL_MS = 1_000;

    /// Outlasts one lost probe.
    private static final long REFUSAL_VALID_MS = 3 * INTERVAL_MS;

    private final int nodeId;
    private final Peers peers;
    private final Clock clock;
    private final String listener;
    private final Map<Integer, Long> refusedMs = new ConcurrentHashMap<>();
    private long nextProbeMs = Long.MIN_VALUE;

    /// @param listener the name of the controller listener that this node uses
    public VoterProbes(int nodeId, Peers peers, Clock clock, String listener) {
        this.nodeId = nodeId;
        this.peers = peers;
        this.clock = clock;
        this.listener = listener;
    }

    /// Connects to the other voters, at most once a second.
    public void probe(VoterSet voters) {
        if (clock.monotonicMs() < nextProbeMs) {
            return;
        }
        nextProbeMs = clock.monotonicMs() + INTERVAL_MS;
        for (VoterNode voter : voters.voters()) {
            int id = voter.key().id();
            if (id != nodeId && !voter.endpoints().isEmpty()) {
                QuorumEndpoint endpoint = QuorumChannels.choose(voter.endpoints(), listener);
                new ListenerProbe(
                                peers,
                                peers.controlLoop(),
                                new PeerAddress(endpoint.host(), endpoint.port()),
                                () -> refusedMs.put(id, clock.monotonicMs()))
                        .begin();
            }
        }
    }

    /// Whether so many voters refuse connections that the rest are no majority.
    public boolean isQuorumDown(VoterSet voters) {
        long refusing = voters.ids().stream().filter(this::refuses).count();
        return refusing > 0 && voters.size() - refusing <= voters.size() / 2;
    }

    private boolean refuses(int voterId) {
        Long atMs = refusedMs.get(voterId);
        return atMs != null && clock.monotonicMs() - atMs < REFUSAL_VALID_MS;
    }
}
