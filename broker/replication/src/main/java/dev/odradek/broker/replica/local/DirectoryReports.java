package dev.odradek.broker.replica.local;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.LocalReplicaChanges.LocalReplica;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which log directory to report for a replica. The controller takes a replica as online or
/// offline by that directory alone.
@OwnedBy("the metadata queue")
final class DirectoryReports {
    private final int brokerId;
    private final LogDirectories logs;
    private final DirectoryAssignments assignments;

    DirectoryReports(int brokerId, LogDirectories logs, DirectoryAssignments assignments) {
        this.brokerId = brokerId;
        this.logs = logs;
        this.assignments = assignments;
    }

    void onImage(ClusterImage image) {
        image.features()
                .metadataVersion()
                .ifPresent(
                        level -> assignments.setSupported(level.isDirectoryAssignmentSupported()));
    }

    /// Whether the controller can record directories at the metadata version of the image.
    static boolean areRecorded(ClusterImage image) {
        return image.features().metadataVersionOrMinimum().isDirectoryAssignmentSupported();
    }

    /// Reports the directory of a log, unless it is the assigned one.
    ///
    /// @param isLate whether the log had to wait, so that it may have been reported as lost even if
    ///   the image does not show that yet
    void report(PartitionLog records, @Nullable Uuid assigned, boolean isLate) {
        Uuid directory = logs.directoryIdOf(records);
        if (directory == null) {
            return;
        }
        int index = records.topicPartition().partition();
        if (isLate
                || DirectoryId.LOST.equals(assigned)
                || DirectoryId.isMissing(assigned, logs.directoryIds())) {
            assignments.restore(records.topicId(), index, directory);
        } else if (!directory.equals(assigned)) {
            assignments.assign(records.topicId(), index, directory, () -> {});
        }
    }

    /// Assigns the replica to the lost directory until it has a log, so that another replica
    /// becomes leader and the high watermark does not wait for this replica.
    void reportAsLost(TopicPartition id, LocalReplica replica) {
        PartitionRegistration registration = replica.partition();
        if (registration.isr().contains(brokerId) && registration.isr().size() > 1) {
            assignments.assign(replica.topicId(), id.partition(), DirectoryId.LOST, () -> {});
        }
    }

    /// The controller finds the replicas of a failed directory by their assignment. A replica whose
    /// log is in such a directory may have none, or one that is online: a move or a preference has
    /// chosen another directory. It would count as online forever.
    void reportIfCountedAsOnline(TopicPartition id, LocalReplica replica) {
        PartitionRegistration registration = replica.partition();
        Uuid assigned = registration.directory(brokerId);
        boolean isElsewhere = logs.get(id) == null && logs.directoryIds().contains(assigned);
        if ((isElsewhere || DirectoryId.UNASSIGNED.equals(assigned))
                && !registration.isr().equals(List.of(brokerId))) {
            assignments.assign(replica.topicId(), id.partition(), DirectoryId.LOST, () -> {});
        }
    }
}
