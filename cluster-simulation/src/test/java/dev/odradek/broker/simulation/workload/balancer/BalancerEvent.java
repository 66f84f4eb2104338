package dev.odradek.broker.simulation.workload.balancer;

/// The paths of the balancer that `EventCounts` counts.
public enum BalancerEvent {
    REBUILD_MOVE,
    DRAIN_MOVE,
    DISKS_MOVE,
    RACKS_MOVE,
    LEADERS_MOVE,
    REPLICAS_MOVE,
    DIRECTORY_MOVE,
    /// The balancer replaced or canceled a reassignment whose target had become unusable.
    MOVE_REDIRECTED,
    MOVE_OVERRULED_BY_OPERATOR,
    MOVE_FINISHED_BY_NEXT_CONTROLLER,
    /// A broker copied at close to the configured rate.
    COPY_PACED,
    EARLY_FENCE,
    SLOW_BROKER_DEMOTED,
    STALLED_LEADER_REPLACED,
    /// The healed cluster kept a breach that an obstacle explains.
    OBSTACLE,
    /// The healed cluster rebuilt no replicas because too many brokers are down.
    REBUILD_BRAKED,
    BROKER_JOINED,
    BROKER_LOST,
    DIRECTORY_FAILED
}
