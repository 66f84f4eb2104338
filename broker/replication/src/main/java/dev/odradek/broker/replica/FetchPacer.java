package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.ReassignmentPace;
import java.util.function.Consumer;

/// Paces a replica fetcher that follows only replicas that reassignments are adding.
///
/// Such replicas have a fetcher and a connection of their own, so neither its waits nor its
/// responses delay an in-sync replica. The leader's fetch session serves them in turn.
@OwnedBy("the fetcher's event loop")
final class FetchPacer {
    private final ReassignmentPace pace;
    private final int brokerId;
    private final Consumer<FollowedPartition> handOver;

    /// @param handOver moves a partition to a regular fetcher
    FetchPacer(ReassignmentPace pace, int brokerId, Consumer<FollowedPartition> handOver) {
        this.pace = pace;
        this.brokerId = brokerId;
        this.handOver = handOver;
    }

    /// Returns 0 if a fetch may be sent now, or else the time until the next check.
    int waitMs() {
        return pace.waitMs();
    }

    /// The size limit of the response to a fetch that is sent now.
    int responseBytesMax() {
        return pace.transferBytesMax();
    }

    /// Counts the appended records of a response. A follower sees only the offsets of the leader's
    /// writes, so it estimates their size from the records that it is copying.
    void onAppended(FollowedPartition partition, int sizeBytes, long leaderHighWatermark) {
        double bytesPerOffset = partition.measureBytesPerOffset(sizeBytes);
        ReassignmentPace.Replica paced = pace.find(partition.partition(), brokerId);
        if (paced != null) {
            paced.onLeaderAt(leaderHighWatermark, bytesPerOffset);
            paced.onCopied(sizeBytes);
        }
    }

    /// Hands over a partition that has caught up. The paced fetcher must not report its position:
    /// the leader would then wait for this replica, and producers for the pace.
    void onCaughtUp(FollowedPartition partition) {
        handOver.accept(partition);
    }
}
