package dev.odradek.wire;

import dev.odradek.wire.codec.RawTaggedField;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tagged fields that Odradek adds to Kafka's messages, in ascending order. Kafka skips tagged
/// fields that it does not know (KIP-482), and numbers its own from 0. These start at the letters
/// "OD".
///
/// A later release may append data to a field; any other change needs a new tag.
public enum PrivateTag {
    /// DescribeLogDirs: a node's traffic, for the console.
    USAGE(0x4F44),
    /// BrokerHeartbeat: the load figures for the balancer.
    LOAD(0x4F45),
    /// BrokerHeartbeat: the replication partners that are overdue.
    SILENT_PARTNERS(0x4F46),
    /// BrokerHeartbeat: fetch and flush latencies, and stalled log directories.
    SLOWNESS(0x4F47),
    /// BrokerHeartbeat: the replica moves between log directories that the balancer orders.
    DIRECTORY_MOVES(0x4F48),
    /// ListPartitionReassignments: a report of the balancer, for the HTTP port of any node.
    BALANCER_REPORT(0x4F49),
    /// BrokerHeartbeat: present if the broker's own settings do not make it pace reassignments.
    UNPACED(0x4F4A),
    /// BrokerHeartbeat: the ends of the logs of partitions without a leader.
    LOG_ENDS(0x4F4B),
    /// BrokerRegistration and BrokerHeartbeat: the settings of a broker's file that the controller
    /// must respect.
    BROKER_FILE(0x4F4C),
    /// BrokerHeartbeat and AlterPartition: the steps of a planned leader change.
    HANDOVER(0x4F50),
    /// ReadShareGroupState and its snapshot record: detects a truncation of the partition's log.
    LEADER_EPOCHS(0x4F51),
    /// Fetch: the damaged offsets that have failed a read, for the console and for repairs.
    DAMAGE(0x4F52),
    /// DescribeTransactions: present if a producer gets a new epoch with each transaction.
    EPOCH_BUMPS(0x4F53),
    /// DescribeLogDirs and DescribeQuorum: the version and the problems of a node, for the console.
    NODE_REPORT(0x4F54),
    /// Fetch: lets a leader send records before the follower has acknowledged earlier ones.
    PIPELINE(0x4F55),
    /// DescribeLogDirs: the clients that send legacy request versions, for the console.
    OLD_CLIENTS(0x4F56),
    /// Produce: the leader epoch and the log end offset of a mirror's partition.
    COPY_WRITE(0x4F57),
    /// OffsetCommit: present if the offset must not replace a higher one.
    FORWARD_ONLY(0x4F58),
    /// BrokerRegistration: the only logs that have lost records since the previous registration.
    SHORTENED_LOGS(0x4F59),
    /// Fetch of the metadata log: present if the sender has not reached the leader at the address
    /// that the leader advertises.
    MISSES_ADVERTISED(0x4F5A),
    /// OffsetCommit: the offset that a mirror's commit may replace.
    COPY_COMMIT(0x4F5B),
    /// OffsetFetch and the record of a committed offset: whether a mirror has copied the offset.
    OFFSET_ORIGIN(0x4F5C),
    /// Envelope: the metadata offset that a broker must apply before it responds to its client.
    COMMITTED_OFFSET(0x4F5D);

    private final int number;

    PrivateTag(int number) {
        this.number = number;
    }

    /// Returns a field with this tag, which takes ownership of `data`.
    public RawTaggedField field(byte[] data) {
        return new RawTaggedField(number, data);
    }

    /// Returns the data of the field with this tag, or null if there is none.
    public byte @Nullable [] find(List<RawTaggedField> fields) {
        // Each replica fetch searches lists of several classes, whose iterators would be allocated.
        for (int i = 0; i < fields.size(); i++) {
            RawTaggedField field = fields.get(i);
            if (field.tag() == number) {
                return field.data();
            }
        }
        return null;
    }
}
