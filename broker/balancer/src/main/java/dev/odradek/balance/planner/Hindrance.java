package dev.odradek.balance.planner;

import org.jspecify.annotations.Nullable;

/// The reasons why a replica cannot move. Those about a target broker come first, ordered by how
/// close the broker is to qualifying, so the highest of all brokers is the one to report.
enum Hindrance {
    NO_BROKER(
            true,
            "every other broker already has a replica, or is dead, drained or cordoned. Add a broker, or uncordon a log directory."),
    RACKS(
            true,
            "the remaining brokers are in the wrong racks. Add a broker to a rack that the partition needs."),
    LISTENER(true, "the remaining brokers lack a listener that the others have. Add it to them."),
    UNPACED(
            true,
            "the copy cannot be paced, because the brokers at both ends run Apache Kafka or an older Odradek release, or their own odradek.balancer.mode is off or advise. Reassign the partition with a throttle, upgrade these brokers, or set the mode with kafka-configs.sh --entity-default."),
    NO_ROOM(
            true,
            "no suitable broker has room below odradek.balancer.disk.percent. Add disk space or a broker, lower the retention, or raise that setting."),
    UNAVAILABLE(
            false,
            "the suitable brokers are fenced, starting, shutting down or slow. The move starts when one of them recovers."),
    UNMEASURED(
            false,
            "the partition's leader has just started, and has not reported its size yet. The balancer waits a few seconds for the report."),
    TOMBSTONES(
            true,
            "the partition is compacted, and its leader runs Apache Kafka or does not pace copies. It may remove a tombstone before the copy reaches it, so that a deleted key would return. Raise the topic's delete.retention.ms or odradek.balancer.bytes.per.second, or make an Odradek broker the leader."),
    OFFLINE(
            true,
            "the partition has no leader to copy from. Start a broker that has an in-sync replica, or elect a leader uncleanly and accept the loss of records."),
    EXCLUDED(
            true,
            "the topic matches odradek.balancer.exclude. Change that setting, or reassign the partition."),
    MOVING(
            false,
            "the partition is already being moved. The balancer continues when that move completes or is canceled."),
    STALLED(
            false,
            "a broker that the move needs is busy with reassignments that are stuck or wait for a fenced broker. Repair or start their target, add it to odradek.balancer.drain, or cancel those reassignments."),
    HELD(
            false,
            "an operator recently canceled a reassignment of the partition. The balancer tries again in a few minutes.");

    final boolean needsOperator;

    /// The cause and the remedy, as the second half of a sentence.
    final String explanation;

    Hindrance(boolean needsOperator, String explanation) {
        this.needsOperator = needsOperator;
        this.explanation = explanation;
    }

    /// Whether the cluster has no place for the replica.
    boolean isPermanent() {
        return compareTo(NO_ROOM) <= 0;
    }

    /// Returns the higher of two hindrances.
    Hindrance or(@Nullable Hindrance other) {
        return other == null || compareTo(other) >= 0 ? this : other;
    }
}
