package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.message.ShareFetchResponse.PartitionData;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;

/// A share session: the partitions that a share group member fetches, retained between its
/// requests.
@OwnedBy("its own monitor, which ShareSessions acquires")
final class ShareSession {
    private static final long SESSION_BYTES = 2_000;
    private static final long PARTITION_BYTES = 150;

    private final String groupId;
    private final String memberId;
    private final ConnectionState connection;
    // In the order in which the next fetch reads them.
    private final SequencedSet<PartitionId> partitions;
    private final Set<PartitionId> unreported;
    private int epoch = 1;
    private boolean isClosed;

    ShareSession(
            String groupId,
            String memberId,
            ConnectionState connection,
            List<PartitionId> partitions) {
        this.groupId = groupId;
        this.memberId = memberId;
        this.connection = connection;
        this.partitions = new LinkedHashSet<>(partitions);
        this.unreported = new HashSet<>(partitions);
    }

    String groupId() {
        return groupId;
    }

    String memberId() {
        return memberId;
    }

    /// Returns the only connection that may use the session. The session closes with it.
    ConnectionState connection() {
        return connection;
    }

    /// Returns the epoch expected in the next request.
    int epoch() {
        return epoch;
    }

    /// Closes the session. Its partitions do not change afterwards.
    void close() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
    }

    void nextEpoch() {
        epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    }

    void update(List<PartitionId> added, List<PartitionId> forgotten) {
        for (PartitionId each : added) {
            if (partitions.add(each)) {
                unreported.add(each);
            }
        }
        forgotten.forEach(partitions::remove);
        forgotten.forEach(unreported::remove);
    }

    /// Returns the partitions that no response has included since they were added, or since their
    /// last error.
    Set<PartitionId> unreported() {
        return unreported.isEmpty() ? Set.of() : new HashSet<>(unreported);
    }

    /// Records a fetch response. The partitions that it has records of are read last by the next
    /// fetch, and the first of them, which had the whole record limit available, is read very last.
    ///
    /// @param reported in read order
    void onReported(Map<PartitionId, PartitionData> reported) {
        PartitionId firstServed = null;
        for (var entry : reported.entrySet()) {
            PartitionId partition = entry.getKey();
            PartitionData data = entry.getValue();
            onReported(partition, data.errorCode() != ErrorCode.NONE.code());
            if (!isClosed && !data.acquiredRecords().isEmpty() && partitions.contains(partition)) {
                partitions.addLast(partition);
                firstServed = firstServed == null ? partition : firstServed;
            }
        }
        if (firstServed != null) {
            partitions.addLast(firstServed);
        }
    }

    private void onReported(PartitionId partition, boolean hasError) {
        if (!hasError) {
            unreported.remove(partition);
        } else if (partitions.contains(partition)) {
            unreported.add(partition);
        }
    }

    /// Returns the number of partitions that the session would have after adding `added`.
    long sizeWith(List<PartitionId> added) {
        return partitions.size()
                + added.stream().filter(each -> !partitions.contains(each)).distinct().count();
    }

    /// Returns the estimated heap of the session, and of its group's meters.
    long heapBytes() {
        return heapBytes(groupId, memberId, partitions.size());
    }

    static long heapBytes(String groupId, String memberId, long partitions) {
        return SESSION_BYTES
                + 4L * (groupId.length() + memberId.length())
                + PARTITION_BYTES * partitions;
    }

    int size() {
        return partitions.size();
    }

    /// Returns the partitions in read order.
    List<PartitionId> partitions() {
        return List.copyOf(partitions);
    }
}
