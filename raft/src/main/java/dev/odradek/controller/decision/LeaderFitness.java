package dev.odradek.controller.decision;

import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.codec.Uuid;

/// How well a replica would serve as the leader, best first. It only decides among replicas that
/// may lead: a stalled replica is still elected if there is no other.
public enum LeaderFitness {
    HEALTHY,
    /// The broker is recovering from slowness, or another of its log directories is stalled.
    DOUBTFUL,
    /// The broker is slow at present.
    SLOW,
    /// The broker [lacks a listener][MissingListeners].
    LACKS_LISTENER,
    /// The replica's log directory or its broker's metadata directory is stalled.
    STALLED,
    /// No other broker can fetch from the broker.
    UNREACHABLE;

    /// Rates the replicas of a cluster.
    @FunctionalInterface
    public interface Ratings {
        Ratings ALL_HEALTHY = (_, _, _, _) -> HEALTHY;

        LeaderFitness of(
                int brokerId, Uuid topicId, int partitionId, PartitionRegistration partition);
    }
}
