package dev.odradek.raft.driver;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.wire.message.ApiVersionsResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// One query of the highest level of a feature that the other voters support. Thread-safe.
final class VoterVersions {
    private final String feature;

    @GuardedBy("this")
    private final Map<Integer, Short> levels = new TreeMap<>();

    @GuardedBy("this")
    private int remaining;

    private VoterVersions(String feature, int voters) {
        this.feature = feature;
        this.remaining = voters;
    }

    /// See [MetadataQuorum#queryHighestLevels].
    static void query(
            QuorumPeers peers,
            List<VoterNode> voters,
            String feature,
            Consumer<Map<Integer, Short>> onDone) {
        if (voters.isEmpty()) {
            onDone.accept(Map.of());
        }
        var query = new VoterVersions(feature, voters.size());
        for (VoterNode voter : voters) {
            int id = voter.key().id();
            peers.send(
                    id,
                    voter.endpoints(),
                    OutboundRequests.versions(),
                    outcome -> {
                        if (query.onOutcome(id, outcome)) {
                            onDone.accept(query.levels());
                        }
                    });
        }
    }

    /// @return whether this was the last outcome
    private synchronized boolean onOutcome(int voterId, QuorumPeers.Outcome outcome) {
        if (outcome instanceof QuorumPeers.Outcome.Responded(ApiVersionsResponse response)) {
            for (ApiVersionsResponse.SupportedFeatureKey supported : response.supportedFeatures()) {
                if (supported.name().equals(feature)) {
                    levels.put(voterId, supported.maxVersion());
                }
            }
        }
        return --remaining == 0;
    }

    private synchronized Map<Integer, Short> levels() {
        return new TreeMap<>(levels);
    }
}
