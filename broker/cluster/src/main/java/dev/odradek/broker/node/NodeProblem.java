package dev.odradek.broker.node;

import dev.odradek.wire.TopicPartition;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A problem that a node reports.
///
/// @param partition null if the problem concerns the whole node
/// @param firstOffset the first affected offset, or -1 if it is unknown
/// @param detail empty if there is none; may name files and objects
public record NodeProblem(
        Kind kind, @Nullable TopicPartition partition, long firstOffset, String detail) {
    /// The kinds, most urgent first. Their names are sent to other nodes, and must not change.
    public enum Kind {
        // Only from ClusterProblems.
        NODE_DISCONNECTED(
                Severity.CRITICAL,
                "These nodes reach no active controller: no leader can change, and what they report may be out of date.",
                "operating/runbook-alerts.md#a-node-is-disconnected"),
        PARTITION_OFFLINE(
                Severity.CRITICAL,
                "Partitions are offline: no leader is available for producers and consumers.",
                "operating/runbook-recovery.md#recover-a-partition-without-a-leader"),
        NODE_DOWN(
                Severity.CRITICAL, "Nodes are down.", "operating/runbook-alerts.md#a-node-is-down"),
        UNDER_MIN_ISR(
                Severity.CRITICAL,
                "Partitions are below min.insync.replicas: writes with acks=all are rejected.",
                "operating/runbook-alerts.md#replicas-are-out-of-sync"),
        DISK_OFFLINE(
                Severity.CRITICAL,
                "A log directory is offline.",
                "operating/runbook-disks.md#replace-a-failed-disk"),
        DISK_STALLED(
                Severity.CRITICAL,
                "A log directory is stalled: the disk is not responding.",
                "operating/runbook-disks.md#handle-a-stalled-disk"),
        MIRROR_HALTED(
                Severity.CRITICAL,
                "Mirrors have halted: records are no longer copied from the source.",
                "operating/runbook-alerts.md#a-mirror-has-halted"),
        OUT_OF_SYNC(
                Severity.WARNING,
                "Partitions are under-replicated: at least one replica is not in the ISR.",
                "operating/runbook-alerts.md#replicas-are-out-of-sync"),
        DISK_FULL(
                Severity.WARNING,
                "A log directory is low on disk space.",
                "operating/runbook-disks.md#free-space-on-a-full-disk"),

        METADATA_DAMAGED(
                Severity.CRITICAL,
                "The metadata log is damaged.",
                "operating/runbook-recovery.md#recover-a-damaged-metadata-log"),
        CERTIFICATE_EXPIRED(
                Severity.CRITICAL,
                "A certificate has expired: new connections fail, and the node cannot start again.",
                "operating/runbook-alerts.md#a-certificate-is-expiring"),
        LOG_DIRECTORY_FULL(
                Severity.CRITICAL,
                "A log directory is full: writes to its partitions are rejected.",
                "operating/runbook-disks.md#free-space-on-a-full-disk"),
        METADATA_DISK_LOW(
                Severity.CRITICAL,
                "The metadata disk is almost full. The node exits when it is full.",
                "operating/runbook-disks.md#free-space-on-a-full-disk"),
        LEADER_ISOLATED(
                Severity.CRITICAL,
                "These nodes reach neither a controller nor their followers, and disconnect clients.",
                "operating/runbook-alerts.md#a-leader-is-isolated"),
        REMOTE_STORAGE_FAILING(
                Severity.CRITICAL,
                "Remote storage is failing.",
                "operating/tiered-storage.md#when-the-store-fails"),
        COORDINATOR_STATE_FULL(
                Severity.CRITICAL,
                "These nodes reject new groups and transactional IDs.",
                "operating/runbook-alerts.md#groups-are-filling-the-heap"),
        COORDINATOR_STATE_LARGE(
                Severity.WARNING,
                "These nodes are near their limit for groups and transactional IDs.",
                "operating/runbook-alerts.md#groups-are-filling-the-heap"),
        PRODUCER_STATE_DROPPED(
                Severity.WARNING,
                "These nodes have dropped the state of active producers: duplicates are possible.",
                "operating/runbook-alerts.md#producers-are-filling-the-heap"),
        PRODUCER_STATE_LARGE(
                Severity.WARNING,
                "These nodes are near their limit for the state of producers.",
                "operating/runbook-alerts.md#producers-are-filling-the-heap"),
        SCHEMAS_LOST(
                Severity.WARNING,
                "The schema registry has lost schemas since these nodes started.",
                "operating/schema-registry.md#monitor-it"),
        SCHEMAS_AT_RISK(
                Severity.WARNING,
                "The topic of the schema registry is misconfigured, or has conflicting IDs.",
                "operating/schema-registry.md#monitor-it"),
        MIN_ISR_LOWERED(
                Severity.WARNING,
                "A stored min.insync.replicas overrides the higher value in the files of these nodes.",
                "operating/runbook-alerts.md#the-minimum-isr-is-lower-than-configured"),
        FOLLOWER_SLOW(
                Severity.WARNING,
                "These leaders hold a slow follower out of the ISR.",
                "operating/runbook-alerts.md#a-follower-is-slow"),
        CERTIFICATE_EXPIRING(
                Severity.WARNING,
                "A certificate is within 30 days of its end.",
                "operating/runbook-alerts.md#a-certificate-is-expiring"),
        RECORDS_DAMAGED(
                Severity.CRITICAL,
                "with damaged records: the replica cannot serve them until they are repaired.",
                "operating/runbook-disks.md#replace-a-damaged-replica"),
        REMOTE_RECORDS_MISSING(
                Severity.CRITICAL,
                "with records missing from the remote log metadata: consumers wait at the gap.",
                "operating/tiered-storage.md#when-the-metadata-is-missing"),
        REMOTE_RECORDS_DAMAGED(
                Severity.CRITICAL,
                "with a damaged or missing object in remote storage: consumers wait there.",
                "operating/troubleshooting.md#tiered-storage"),
        LOG_DAMAGED(
                Severity.WARNING,
                "with a damaged file: no record is known to be affected.",
                "operating/runbook-disks.md#replace-a-damaged-replica"),
        TRANSACTION_HANGING(
                Severity.CRITICAL,
                "with a hanging transaction: read_committed consumers wait there.",
                "operating/runbook-recovery.md#end-a-hanging-transaction");

        private final Severity severity;
        private final String text;
        private final String runbook;

        /// @param text a sentence, or its end after a number of partitions
        Kind(Severity severity, String text, String runbook) {
            this.severity = severity;
            this.text = text;
            this.runbook = runbook;
        }

        public Severity severity() {
            return severity;
        }

        /// @param partitions the number of affected partitions; 0 for a problem of whole nodes
        public String describe(long partitions) {
            return partitions == 0
                    ? text
                    : String.format(
                            Locale.ROOT,
                            "%,d partition%s %s",
                            partitions,
                            partitions == 1 ? "" : "s",
                            text);
        }

        /// Returns the section of the manual, as a path below `docs/`.
        public String runbook() {
            return runbook;
        }
    }

    public enum Severity {
        /// Clients are affected, or data is at risk.
        CRITICAL,
        WARNING
    }

    public static NodeProblem of(Kind kind, String detail) {
        return new NodeProblem(kind, null, -1, detail);
    }

    public static NodeProblem of(Kind kind, TopicPartition partition, long firstOffset) {
        return new NodeProblem(kind, partition, firstOffset, "");
    }
}
