package dev.odradek.broker.simulation;

import dev.odradek.log.PartitionLog;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// All batches that the leaders of one partition have appended. Unclean elections make them a tree,
/// in which an epoch and an offset identify a batch, and the epochs of a log select a branch.
final class LogBranches {
    // By epoch, and then by base offset.
    private final Map<Integer, TreeMap<Long, ByteBuf>> batches = new TreeMap<>();

    void add(RecordBatchView batch) {
        batches.computeIfAbsent(batch.partitionLeaderEpoch(), _ -> new TreeMap<>())
                .put(batch.baseOffset(), batch.slice());
    }

    /// Whether two leaders have written different records at the same offset.
    boolean hasForked() {
        Set<Long> offsets = new HashSet<>();
        return !batches.values().stream()
                .flatMap(epoch -> epoch.keySet().stream())
                .allMatch(offsets::add);
    }

    /// Returns the committed batches of a log's branch, from its log start on.
    ///
    /// @throws ViolationException if the log's epochs select no branch
    CommittedLog branchOf(PartitionLog log) {
        var branch = new CommittedLog();
        var batch = new RecordBatchView();
        for (long offset = log.logStartOffset();
                offset < log.highWatermark();
                offset = batch.nextOffset()) {
            Map.Entry<Long, ByteBuf> found =
                    batches.getOrDefault(log.epochs().epochForOffset(offset), new TreeMap<>())
                            .floorEntry(offset);
            if (found == null || batch.wrap(found.getValue(), 0).nextOffset() <= offset) {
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
