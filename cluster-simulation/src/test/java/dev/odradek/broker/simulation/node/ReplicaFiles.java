package dev.odradek.broker.simulation.node;

import static java.util.Objects.requireNonNull;

import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.PartitionMetadata;
import dev.odradek.log.segment.PartitionDirectoryName;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/// Reads the segment files of a replica behind its broker's back, so that no fault is triggered and
/// the run stays the same.
public final class ReplicaFiles {

    private static final String SUFFIX = ".log";
    private static final String DELETED_SUFFIX = ".log.deleted";

    private ReplicaFiles() {}

    /// Passes the batches that start in a range of offsets to `onBatch`, in order. Passes none
    /// while the log's directory is being renamed.
    public static void scan(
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
        for (String name : names.reversed()) {
            scan(
                    Unpooled.wrappedBuffer(
                            requireNonNull(disk.peek(log.directory().resolve(name)))),
                    from,
                    until,
                    onBatch);
        }
    }

    /// Continues after damage, because a broker appends to a damaged segment.
    private static void scan(
            ByteBuf content, long from, long until, Consumer<RecordBatchView> onBatch) {
        var scanner = new BatchScanner();
        for (int at = 0; at < content.writerIndex(); at++) {
            boolean followsDamage = at > 0;
            scanner.over(content.readerIndex(at));
            while (scanner.next() && (!followsDamage || scanner.batch().isCrcValid())) {
                RecordBatchView batch = scanner.batch();
                if (batch.baseOffset() >= from && batch.nextOffset() <= until) {
                    onBatch.accept(batch);
                }
                at = batch.endAt();
            }
        }
    }

    /// Whether the batch with this offset would survive a power cut.
    public static boolean isDurable(SimDisk disk, PartitionLog log, long offset) {
        var isFound = new AtomicBoolean();
        for (Path segment : segments(disk, log.directory())) {
            if (baseOffset(segment) <= offset && disk.durable(segment) instanceof byte[] content) {
                scan(
                        Unpooled.wrappedBuffer(content),
                        0,
                        Long.MAX_VALUE,
                        batch ->
                                isFound.compareAndSet(
                                        false,
                                        batch.baseOffset() <= offset
                                                && offset < batch.nextOffset()));
            }
        }
        return isFound.get();
    }

    /// Returns the directory of a replica, or null if the node has none.
    public static @Nullable Path directory(ClusterNode node, TopicPartition partition) {
        String name = PartitionDirectoryName.name(partition);
        return node.logDirs().stream()
                .filter(logDir -> node.machine.disk().peekNames(logDir).contains(name))
                .map(logDir -> logDir.resolve(name))
                .findFirst()
                .orElse(null);
    }

    /// Returns the segment files of a log, in order.
    public static List<Path> segments(SimDisk disk, Path directory) {
        return disk.peekNames(directory).stream()
                .filter(name -> name.endsWith(SUFFIX))
                .map(directory::resolve)
                .toList();
    }

    /// Returns the offset at which a replica's files end, have a gap between segments, or have a
    /// batch that is invalid or not the expected one.
    ///
    /// @param epochs returns the expected leader epoch at an offset
    public static long intactEnd(SimDisk disk, @Nullable Path directory, LongToIntFunction epochs) {
        List<Path> segments =
                (directory == null || !hasTopicId(disk, directory))
                        ? List.of()
                        : segments(disk, directory);
        long end = segments.isEmpty() ? 0 : baseOffset(segments.getFirst());
        for (Path segment : segments) {
            if (baseOffset(segment) > end) {
                break;
            }
            var scanner =
                    new BatchScanner()
                            .over(Unpooled.wrappedBuffer(requireNonNull(disk.peek(segment))));
            while (scanner.next()) {
                RecordBatchView batch = scanner.batch();
                if (batch.magic() != BatchLayout.MAGIC
                        || !batch.isCrcValid()
                        || batch.baseOffset() < end
                        || batch.partitionLeaderEpoch() != epochs.applyAsInt(batch.baseOffset())) {
                    return end;
                }
                end = batch.nextOffset();
            }
            if (scanner.end() != BatchScanner.End.COMPLETE) {
                break;
            }
        }
        return end;
    }

    /// The first flush of a log makes its topic ID durable. Without that, its records belong to no
    /// topic.
    private static boolean hasTopicId(SimDisk disk, Path directory) {
        return disk.peek(directory.resolve(PartitionMetadata.FILE_NAME)) instanceof byte[] content
                && content.length > 0
                && content[0] != 0;
    }

    public static long baseOffset(Path segment) {
        return baseOffset(String.valueOf(segment.getFileName()));
    }

    private static long baseOffset(String fileName) {
        return Long.parseLong(fileName, 0, fileName.indexOf('.'), 10);
    }
}
