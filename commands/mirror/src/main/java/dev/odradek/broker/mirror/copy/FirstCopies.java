package dev.odradek.broker.mirror.copy;

import dev.odradek.base.net.PeerAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BinaryOperator;

/// Decides when the initial copy of a partition with many offsets may begin.
///
/// If the source's retention deletes records that a begun copy has not reached, the work so far is
/// lost ([LogStartSkip]). That risk is highest while the copy is in the source's oldest segment,
/// and an empty copy is not at risk. So only a few initial copies run at a time, one for each
/// source broker, and they leave that segment quickly.
final class FirstCopies {
    /// The initial copy of a partition must wait for other initial copies if more than this many
    /// offsets remain to be copied.
    static final long LONG_OFFSETS = 1_000;

    private static final int BROKERS_MAX = 8;

    /// The order in which waiting partitions begin. Those whose earlier attempts failed go last.
    /// Otherwise compacted topics go first, because they are more urgent: until they have caught
    /// up, a restarted copier counts `delete.retention.ms` from the creation of the mirror, and may
    /// halt them after that time.
    private static final Comparator<PartitionCopy> ORDER =
            Comparator.comparingInt(PartitionCopy::turns)
                    .thenComparing(copy -> !copy.isCompacted());

    private FirstCopies() {}

    /// Lets the next waiting partitions begin their initial copy, and returns them.
    static List<PartitionCopy> admit(Collection<PartitionCopy> partitions) {
        var busy = new HashSet<PeerAddress>();
        var next = new LinkedHashMap<PeerAddress, PartitionCopy>();
        for (PartitionCopy copy : partitions) {
            if (copy.hasTurn()) {
                busy.add(copy.route(CopyCall.FETCH).broker());
            } else if (copy.awaitsTurn()) {
                next.merge(copy.route(CopyCall.FETCH).broker(), copy, BinaryOperator.minBy(ORDER));
            }
        }
        next.keySet().removeAll(busy);
        List<PartitionCopy> admitted =
                next.values().stream()
                        .sorted(ORDER)
                        .limit(Math.max(0, BROKERS_MAX - busy.size()))
                        .toList();
        admitted.forEach(PartitionCopy::admit);
        return admitted;
    }
}
