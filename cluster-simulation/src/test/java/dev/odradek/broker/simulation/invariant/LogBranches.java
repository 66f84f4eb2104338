package dev.odradek.broker.simulation.invariant;

import dev.odradek.log.PartitionLog;
import dev.odradek.wire.record.RecordBatchView;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Batches that the leaders of one partition have appended. Elections make them a tree, in which an
/// epoch and an offset identify a batch, and the epochs of a log select a branch.
public final class LogBranches {
    // By epoch, and then by base offset.
    private final Map<Integer, TreeMap<Long, RecordBatchView>> batches = new TreeMap<>();

    /// Keeps the first version of a batch, because a later one may be compacted.
    public void add(RecordBatchView batch) {
        batches.computeIfAbsent(batch.partitionLeaderEpoch(), _ -> new TreeMap<>())
                .putIfAbsent(batch.baseOffset(), new RecordBatchView().wrap(batch.slice(), 0));
    }

    /// Whether the last batch that a log has before an offset is known, and with it all earlier
    /// ones.
    public boolean includes(PartitionLog log, long untilOffset) {
        return find(log.epochs().epochForOffset(untilOffset - 1), untilOffset - 1) != null;
    }

    public @Nullable RecordBatchView find(int epoch, long offset) {
        Map.Entry<Long, RecordBatchView> found =
                batches.getOrDefault(epoch, new TreeMap<>()).floorEntry(offset);
        return found != null && found.getValue().nextOffset() > offset ? found.getValue() : null;
    }

    /// Returns the batches of all branches that contain an offset.
    public Stream<RecordBatchView> at(long offset) {
        return batches.keySet().stream().map(epoch -> find(epoch, offset)).filter(Objects::nonNull);
    }

    /// Returns all batches by epoch and offset, so those of each branch are in order.
    public Stream<RecordBatchView> all() {
        return batches.values().stream().flatMap(ofEpoch -> ofEpoch.values().stream());
    }
}
