package dev.odradek.broker.fetch;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.ReadBound;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The partitions of a [FetchSession] that may have something new for the fetcher. A fetch visits
/// only these.
@OwnedBy("its session's monitor")
final class ChangedPartitions {
    private static final Comparator<SessionPartition> SERVING_ORDER =
            Comparator.comparingLong(SessionPartition::turn);

    private final List<SessionPartition> listed = new ArrayList<>();
    private long turns;

    /// Does nothing if the partition is already listed.
    void add(SessionPartition partition) {
        if (!partition.isListed()) {
            partition.setListed(true);
            listed.add(partition);
        }
    }

    /// Lets all other partitions of the session be served before this one.
    void serveLast(SessionPartition partition) {
        partition.setTurn(turns++);
    }

    /// Drops the partitions that are quiet or forgotten, and returns the others in serving order.
    List<SessionPartition> toRead(ReadBound bound) {
        listed.removeIf(partition -> tryUnlist(partition, bound));
        listed.sort(SERVING_ORDER);
        return new ArrayList<>(listed);
    }

    private static boolean tryUnlist(SessionPartition partition, ReadBound bound) {
        // Clear the flag before the check. A thread that changes the partition after the check
        // then sees that it must add it again.
        partition.setListed(false);
        if (partition.isForgotten() || partition.isQuiet(bound)) {
            return true;
        }
        partition.setListed(true);
        return false;
    }
}
