package dev.odradek.controller.balance;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.ArrayList;
import java.util.List;

/// The effects on reassignments of a batch that the balancer did not write. In such a batch, only
/// an operator's request can change the target of a partition.
///
/// @param finished the partitions whose reassignment reached its target
/// @param altered the partitions whose target was changed
/// @param canceled those of `altered` whose reassignment ended with the change, or only has to
///   remove the replicas that it added
record ReassignmentEvents(
        List<PartitionId> finished, List<PartitionId> altered, List<PartitionId> canceled) {

    static ReassignmentEvents of(
            ClusterImage before, ClusterImage after, List<VersionedRecord> records) {
        var events =
                new ReassignmentEvents(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (VersionedRecord record : records) {
            if (record.message() instanceof PartitionChangeRecord change
                    && (change.replicas() != null
                            || change.addingReplicas() != null
                            || change.removingReplicas() != null)) {
                events.add(before, after, new PartitionId(change.topicId(), change.partitionId()));
            }
        }
        return events;
    }

    private void add(ClusterImage before, ClusterImage after, PartitionId id) {
        var was = before.topics().partition(id);
        var now = after.topics().partition(id);
        if (was == null || now == null) {
            return;
        }
        boolean hasEnded = was.isReassigning() && !now.isReassigning();
        if (!was.targetReplicas().equals(now.targetReplicas())) {
            altered.add(id);
            boolean isReverted =
                    was.isReassigning() && now.addingReplicas().equals(now.removingReplicas());
            if (isReverted) {
                canceled.add(id);
            }
        } else if (hasEnded) {
            finished.add(id);
        }
    }
}
