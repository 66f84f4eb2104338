package dev.odradek.broker.simulation;

/// The paths of quotas and partial responses that [EventCounts] counts.
enum PipelineEvent {
    PRODUCE_THROTTLED,
    FETCH_THROTTLED,
    REQUEST_THROTTLED,
    MUTATION_THROTTLED,
    LEADER_DEPOSED_UNNOTICED
}
