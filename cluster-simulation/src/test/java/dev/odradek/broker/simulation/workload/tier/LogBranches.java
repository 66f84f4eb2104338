package dev.odradek.broker.simulation.workload.tier;

import dev.odradek.log.PartitionLog;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// All batches that the leaders of one partition have appended. Elections make them a tree, in
/// which an epoch and an offset identify a batch, and the epochs of a log select a branch.
final class LogBranches {
    // By epoch, and then by base offset.
    private final Map<Integer, TreeMap<Long, ByteBuf>> batches = new TreeMap<>();

    void add(RecordBatchView batch) {
        batches.computeIfAbsent(batch.partitionLeaderEpoch(), _ -> new TreeMap<>())
                .put(batch.baseOffset(), batch.slice());
    }

    /// Whether the last batch of a log is known, and with it all earlier ones.
    boolean includes(PartitionLog log) {
        long last = log.logEndOffset() - 1;
        return find(log.epochs().epochForOffset(last), last) != null;
    }

    private @Nullable RecordBatchView find(int epoch, long offset) {
        Map.Entry<Long, ByteBuf> found =
                batches.getOrDefault(epoch, new TreeMap<>()).floorEntry(offset);
        if (found == null) {
            return null;
        }
        RecordBatchView batch = new RecordBatchView().wrap(found.getValue(), 0);
        return batch.nextOffset() > offset ? batch : null;
    }

    /// Returns the committed batches of a log's branch, from its log start on.
    ///
    /// @throws ViolationException if the log's epochs select no branch
    CommittedLog branchOf(PartitionLog log) {
        var branch = new CommittedLog();
        for (long offset = log.logStartOffset();
                offset < log.highWatermark();
                offset = branch.endOffset()) {
            RecordBatchView batch = find(log.epochs().epochForOffset(offset), offset);
            if (batch == null) {
                throw new ViolationException(
                        ReplicaStateCheck.EPOCHS_MATCH,
                        "%s has %s, but that epoch never had offset %d",
                        log,
                        log.epochs(),
                        offset);
            }
            branch.append(batch);
        }
        return branch;
    }
}
