package dev.odradek.raft.core;

import java.util.List;

/// Creates quorum configurations.
public final class QuorumConfigs {
    private QuorumConfigs() {}

    /// Returns Kafka's defaults, for a replica that finds the other nodes through its voter set
    /// alone.
    public static QuorumConfig defaults(VoterNode local, boolean mayBecomeVoter) {
        return new QuorumConfig(
                local,
                mayBecomeVoter,
                List.of(),
                false,
                1_000,
                2_000,
                1_000,
                2_000,
                20,
                1_048_576,
                1_048_576);
    }
}
