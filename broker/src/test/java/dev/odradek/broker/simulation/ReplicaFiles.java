package dev.odradek.broker.simulation;

import static java.util.Objects.requireNonNull;

import dev.odradek.log.PartitionLog;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Reads the segment files of a replica behind its broker's back, so that no fault is triggered and
/// the run stays the same.
final class ReplicaFiles {
    private static final String SUFFIX = ".log";
    private static final String DELETED_SUFFIX = ".log.deleted";

    private ReplicaFiles() {}

    /// Passes the batches that start in a range of offsets to `onBatch`, in order. Passes none
    /// while the log's directory is being renamed.
    static void scan(
            SimDisk disk,
            PartitionLog log,
            long from,
            long until,
            Consumer<RecordBatchView> onBatch) {
        List<String> names = new ArrayList<>();
        long firstLocal = log.firstSegmentBaseOffset();
        for (String name : disk.peekNames(log.directory()).reversed()) {
            // Records can be committed and expire within one step, if tasks have waited for a lock.
            if (name.endsWith(SUFFIX)
                    || (name.endsWith(DELETED_SUFFIX) && baseOffset(name) < firstLocal)) {
                names.add(name);
                if (baseOffset(name) <= from) {
                    break;
                }
            }
        }
        var scanner = new BatchScanner();
        for (String name : names.reversed()) {
            scanner.over(
                    Unpooled.wrappedBuffer(
                            requireNonNull(disk.peek(log.directory().resolve(name)))));
            while (scanner.next() && scanner.batch().nextOffset() <= until) {
                if (scanner.batch().baseOffset() >= from) {
                    onBatch.accept(scanner.batch());
                }
            }
        }
    }

    private static long baseOffset(String fileName) {
        return Long.parseLong(fileName, 0, fileName.indexOf('.'), 10);
    }
}
