package dev.odradek.broker.simulation.cluster;

/// The paths of quotas, partial responses and pipelined fetches that [EventCounts] counts.
public enum PipelineEvent {
    PRODUCE_THROTTLED,
    FETCH_THROTTLED,
    REQUEST_THROTTLED,
    MUTATION_THROTTLED,
    LEADER_DEPOSED_UNNOTICED,
    FETCH_PIPELINED,
    FETCH_NOT_PIPELINED
}
