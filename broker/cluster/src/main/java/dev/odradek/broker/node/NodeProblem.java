package dev.odradek.broker.node;

import dev.odradek.wire.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A problem that only the affected node knows about.
///
/// @param partition null if the problem concerns the whole node
/// @param firstOffset the first affected offset, or -1 if it is unknown
/// @param detail empty if there is none; may name files and objects
public record NodeProblem(
        Kind kind, @Nullable TopicPartition partition, long firstOffset, String detail) {
    /// The kinds, most urgent first. Their names are sent to other nodes, and must not change.
    public enum Kind {
        /// The metadata log or a snapshot is damaged, or has lost records.
        METADATA_DAMAGED,
        /// The broker reaches neither a controller nor the followers of some partitions.
        LEADER_ISOLATED,
        /// Calls to remote storage fail.
        REMOTE_STORAGE_FAILING,
        /// New groups and transactional IDs are rejected.
        COORDINATOR_STATE_FULL,
        /// Groups and transactional IDs are near their limit.
        COORDINATOR_STATE_LARGE,
        /// The state of producers that may still retry was dropped.
        PRODUCER_STATE_DROPPED,
        /// The state of producers is near its limit.
        PRODUCER_STATE_LARGE,
        /// The registry's topic has lost records since the node started.
        SCHEMAS_LOST,
        /// The registry's topic is misconfigured, or has conflicting IDs.
        SCHEMAS_AT_RISK,
        /// A stored `min.insync.replicas` is lower than that of the broker's file.
        MIN_ISR_LOWERED,
        /// The node holds a slow follower out of the ISRs of partitions that it leads.
        FOLLOWER_SLOW,
        /// Reads of some offsets of a replica fail.
        RECORDS_DAMAGED,
        /// The remote log metadata has no segment for some offsets.
        REMOTE_RECORDS_MISSING,
        /// A read has met a remote object that is damaged or missing.
        REMOTE_RECORDS_DAMAGED,
        /// A replica has damage that is in an index, or is not located yet.
        LOG_DAMAGED,
        /// A transaction stays open until an operator aborts it.
        TRANSACTION_HANGING
    }

    public static NodeProblem of(Kind kind, String detail) {
        return new NodeProblem(kind, null, -1, detail);
    }

    public static NodeProblem of(Kind kind, TopicPartition partition, long firstOffset) {
        return new NodeProblem(kind, partition, firstOffset, "");
    }
}
