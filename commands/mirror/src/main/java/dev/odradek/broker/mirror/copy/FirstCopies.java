package dev.odradek.broker.mirror.copy;

import dev.odradek.base.net.PeerAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BinaryOperator;

/// Decides when the copy of a long partition begins.
///
/// Retention can overtake a copy that is still in the source's oldest segment, which halts its
/// topic. An empty copy is not at risk. So only a few run at a time, one for each source broker,
/// and leave that segment quickly.
final class FirstCopies {
    /// The number of offsets above which a partition is long.
    static final long LONG_OFFSETS = 1_000;

    private static final int BROKERS_MAX = 8;

    /// A partition whose turn failed goes last. Compacted topics go first: until they have caught
    /// up, a restarted copier counts `delete.retention.ms` from the creation of the mirror.
    private static final Comparator<PartitionCopy> ORDER =
            Comparator.comparingInt(PartitionCopy::turns)
                    .thenComparing(copy -> !copy.isCompacted());

    private FirstCopies() {}

    /// Returns the partitions that begin now.
    static List<PartitionCopy> admit(Collection<PartitionCopy> partitions) {
        var busy = new HashSet<PeerAddress>();
        var next = new LinkedHashMap<PeerAddress, PartitionCopy>();
        for (PartitionCopy copy : partitions) {
            if (copy.hasTurn()) {
                busy.add(copy.route(Call.FETCH).broker());
            } else if (copy.awaitsTurn()) {
                next.merge(copy.route(Call.FETCH).broker(), copy, BinaryOperator.minBy(ORDER));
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
