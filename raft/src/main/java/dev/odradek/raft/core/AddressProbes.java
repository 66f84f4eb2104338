package dev.odradek.raft.core;

import dev.odradek.wire.ErrorCode;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Verifies that other replicas respond at the addresses that the leader is about to store for
/// them. A success holds for the rest of the epoch, so a voter may be down when its address is
/// stored. Source: KAFKA-20661, whose check does not identify the node that responds.
final class AddressProbes {
    private static final class Probe {
        final ReplicaKey key;
        final QuorumEndpoint address;
        // The number of the request in flight, or 0.
        long number;
        long deadlineMs;
        // The result of the last request, or null before the first has completed.
        @Nullable ErrorCode result;
        // A fetch before this time shows that the replica was running when the probe failed.
        long warnBeforeMs = Long.MIN_VALUE;

        Probe(ReplicaKey key, QuorumEndpoint address) {
            this.key = key;
            this.address = address;
        }
    }

    private final QuorumConfig config;
    private final int epoch;
    private final RequestManager requests;
    private final StepEffects effects;
    private final Map<Integer, Probe> probes = new TreeMap<>();

    AddressProbes(QuorumConfig config, int epoch, RequestManager requests, StepEffects effects) {
        this.config = config;
        this.epoch = epoch;
        this.requests = requests;
        this.effects = effects;
    }

    /// Sends a probe, unless the address is verified or a probe is in flight.
    ///
    /// @param voter must have an endpoint for [QuorumConfig#listener]
    void start(VoterNode voter, long nowMs) {
        Probe probe = probe(voter);
        if (probe.result != ErrorCode.NONE && (probe.number == 0 || nowMs >= probe.deadlineMs)) {
            var request = new Effect.Request.Probe(voter.key(), epoch);
            probe.number = requests.sendAlongside(voter.key().id(), probe.address, request);
            probe.deadlineMs = nowMs + config.requestTimeoutMs();
        }
    }

    void onResponse(RaftEvent.ProbeResponded e, long nowMs) {
        Probe probe = probes.get(e.from());
        if (probe != null && probe.number == e.number()) {
            probe.number = 0;
            probe.result = e.error();
            probe.warnBeforeMs = nowMs + config.fetchTimeoutMs();
        }
    }

    /// Forgets the success of a node that has been formatted again since. Reports a recent failure
    /// only now, because the probe of a node that has stopped fails too.
    void onFetch(ReplicaKey replica, long nowMs) {
        Probe probe = probes.get(replica.id());
        if (probe == null) {
            return;
        }
        if (probe.result == ErrorCode.NONE && !replica.matches(probe.key)) {
            probes.remove(replica.id());
        } else if (probe.result != ErrorCode.NONE && nowMs < probe.warnBeforeMs) {
            probe.warnBeforeMs = Long.MIN_VALUE;
            effects.add(new Effect.Warn(describe(probe)));
        }
    }

    /// Whether the last completed probe of the voter's address has failed.
    boolean hasFailed(VoterNode voter) {
        ErrorCode result = probe(voter).result;
        return result != null && result != ErrorCode.NONE;
    }

    /// Returns null if the voter has responded at its address.
    @Nullable VoterSetObstacle obstacle(VoterNode voter) {
        Probe probe = probe(voter);
        return probe.result == ErrorCode.NONE
                ? null
                : new VoterSetObstacle(describe(probe), probe.number == 0);
    }

    private Probe probe(VoterNode voter) {
        QuorumEndpoint address = Objects.requireNonNull(voter.endpoint(config.listener()));
        Probe probe = probes.get(voter.key().id());
        if (probe == null || !probe.key.equals(voter.key()) || !probe.address.equals(address)) {
            probe = new Probe(voter.key(), address);
            probes.put(voter.key().id(), probe);
        }
        return probe;
    }

    private String describe(Probe probe) {
        ErrorCode result = Objects.requireNonNullElse(probe.result, ErrorCode.NETWORK_EXCEPTION);
        String cause =
                switch (result) {
                    case NETWORK_EXCEPTION -> "no controller responds there";
                    case INVALID_VOTER_KEY ->
                            "a controller with another node ID or directory ID responds there";
                    case INCONSISTENT_CLUSTER_ID ->
                            "a controller of another cluster responds there";
                    default -> "the node there responds with " + result;
                };
        return ("The address %s of controller %s cannot be stored in the voter set: when node %d"
                        + " connects, %s. Check that the controller runs, and correct its"
                        + " advertised.listeners")
                .formatted(probe.address.address(), probe.key, config.local().key().id(), cause);
    }
}
