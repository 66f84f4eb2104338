package dev.odradek.broker.simulation.node;

import static java.util.Objects.requireNonNull;

import dev.odradek.sim.SimDisk;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The place of a batch in a segment file.
///
/// @param end the position after the batch
/// @param gapOffset where the log ends if it is cut before the batch; below `baseOffset` after a
///   compaction
public record StoredBatch(Path file, int position, int end, long baseOffset, long gapOffset) {
    /// Returns the batches of a log that lie within a range of offsets.
    public static List<StoredBatch> between(SimDisk disk, Path directory, long from, long until) {
        List<StoredBatch> found = new ArrayList<>();
        for (Path file : ReplicaFiles.segments(disk, directory)) {
            long gapOffset = ReplicaFiles.baseOffset(file);
            var scanner =
                    new BatchScanner()
                            .over(Unpooled.wrappedBuffer(requireNonNull(disk.peek(file))));
            while (scanner.next() && scanner.batch().nextOffset() <= until) {
                RecordBatchView batch = scanner.batch();
                if (batch.baseOffset() >= from) {
                    found.add(
                            new StoredBatch(
                                    file,
                                    batch.at(),
                                    batch.endAt(),
                                    batch.baseOffset(),
                                    Math.min(gapOffset, batch.baseOffset())));
                }
                gapOffset = batch.nextOffset();
            }
        }
        return found;
    }
}
