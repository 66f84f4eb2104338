package dev.odradek.broker.metrics.lag;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.metrics.lag.LagSources.Response;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.LogSlice;
import dev.odradek.log.ReadBound;
import dev.odradek.wire.message.FetchResponse.AbortedTransaction;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/// Reads records from this broker's replicas, on the workers of their log directory. These reads
/// count toward no quota and no traffic metric.
final class LocalReads {
    private static final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(LocalReads.class));

    private final Partitions partitions;
    private final ColdReads workers;

    private record Result(List<ScanResult> results, int sizeBytes) {
        static Result of(RecordRead read, ScanResult result) {
            return new Result(RecordScan.all(read, result), 0);
        }
    }

    LocalReads(Partitions partitions, ColdReads workers) {
        this.partitions = partitions;
        this.workers = workers;
    }

    void read(ReadSource source, List<RecordRead> reads, Consumer<Response> then) {
        Partition first = partitions.get(reads.getFirst().route().id());
        Runnable task =
                () -> {
                    Response response = Response.failed(reads, 0);
                    try {
                        response = readAll(reads, source.isStable());
                    } finally {
                        then.accept(response);
                    }
                };
        if (first == null
                || first.log().isStalled()
                || !workers.execute(first.log().io().path(), task)) {
            then.accept(Response.failed(reads, 0));
        }
    }

    private Response readAll(List<RecordRead> reads, boolean isStable) {
        List<Result> results = reads.stream().map(read -> read(read, isStable)).toList();
        return new Response(
                results.stream().map(Result::results).toList(),
                results.stream().mapToLong(Result::sizeBytes).sum(),
                0);
    }

    private Result read(RecordRead read, boolean isStable) {
        Partition partition = partitions.get(read.route().id());
        if (partition == null || !partition.topicId().equals(read.route().topicId())) {
            return Result.of(read, ScanResult.FAILED);
        }
        ReadBound bound = isStable ? ReadBound.LAST_STABLE : ReadBound.HIGH_WATERMARK;
        try {
            if (partition.read(log -> log.read(read.offset(), read.bytesMax(), bound, true))
                    instanceof LogSlice slice) {
                try {
                    Result result = scan(read, slice, isStable);
                    // A new leader may have had the log truncated meanwhile.
                    if (partition.leadership().epoch() == read.route().leaderEpoch()) {
                        return result;
                    }
                } finally {
                    slice.release();
                }
            }
        } catch (IOException | LogFailureException e) {
            failures.warn(() ->
                    "Failed to read offset %d of %s, so the lag in time of groups at that offset is unknown: %s"
                            .formatted(read.offset(), read.route().id(), e.getMessage()));
        }
        return Result.of(read, ScanResult.FAILED);
    }

    private static Result scan(RecordRead read, LogSlice slice, boolean isStable)
            throws IOException {
        if (slice.isEmpty()) {
            // Compaction has removed everything up to the bound.
            long end =
                    isStable ? slice.offsets().lastStableOffset() : slice.offsets().highWatermark();
            return new Result(
                    read.offsets().stream()
                            .map(offset ->
                                    offset < end
                                            ? new ScanResult.Skipped(end)
                                            : ScanResult.NOT_REACHED)
                            .toList(),
                    0);
        }
        ByteBuf batches = Unpooled.buffer(slice.sizeBytes());
        try {
            slice.readInto(batches);
            List<AbortedTransaction> aborted =
                    slice.abortedTransactions().stream()
                            .map(each ->
                                    new AbortedTransaction()
                                            .producerId(each.producerId())
                                            .firstOffset(each.firstOffset()))
                            .toList();
            return new Result(
                    RecordScan.of(read, batches, isStable ? aborted : null), slice.sizeBytes());
        } finally {
            batches.release();
        }
    }
}
