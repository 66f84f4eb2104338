package dev.odradek.broker.coordinator;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.coordinator.CoordinatorLog.AppendResult;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.RecordCodec;
import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.metadata.FeaturesImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An in-memory partition whose high watermark advances either automatically or under test control.
final class MemoryLog implements CoordinatorLog {
    private final int partition;
    private final int leaderEpoch;
    private final List<ByteBuf> batches = new ArrayList<>();
    private final List<Integer> recordCounts = new ArrayList<>();
    private Runnable onAdvance = () -> {};
    private long startOffset;
    private long endOffset;
    private long highWatermark;
    private boolean commits = true;
    private int appendsAllowed = Integer.MAX_VALUE;
    private int batchBytesMax = 1_000_000;
    private FeaturesImage features = TestFeatures.latest();
    private @Nullable Codec codec;
    private @Nullable ErrorCode rejection;
    private @Nullable Error nextFailure;
    private boolean misreportsNextAppend;
    private boolean isStalled;

    MemoryLog(int partition, int leaderEpoch) {
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
    }

    /// Returns the same log in the next leader epoch.
    MemoryLog next() {
        var next = new MemoryLog(partition, leaderEpoch + 1);
        next.batches.addAll(batches);
        next.startOffset = startOffset;
        next.endOffset = endOffset;
        next.highWatermark = endOffset;
        return next;
    }

    /// Moves the high watermark, which then stays there. Only a new leader's may move back.
    void commitUntil(long offset) {
        commits = false;
        highWatermark = offset;
        onAdvance.run();
    }

    /// Returns the records in the order of their offsets.
    List<CoordinatorRecord> records(RecordCodec recordCodec) {
        ByteBuf bytes = Unpooled.buffer();
        read(0, Integer.MAX_VALUE, bytes);
        var records = new ArrayList<CoordinatorRecord>();
        var scanner = new BatchScanner().over(bytes);
        try (var cursor = new RecordCursor(Integer.MAX_VALUE)) {
            while (scanner.next()) {
                cursor.open(scanner.batch());
                while (cursor.next()) {
                    ByteBuf key = requireNonNull(cursor.key());
                    records.add(requireNonNull(recordCodec.decode(key, cursor.value())));
                }
            }
        }
        return records;
    }

    void features(FeaturesImage value) {
        features = value;
    }

    @Override
    public FeaturesImage features() {
        return features;
    }

    void commits(boolean value) {
        commits = value;
        if (value) {
            highWatermark = endOffset;
            onAdvance.run();
        }
    }

    /// Rejects appends with `error` after `count` more have succeeded. A null `error` accepts all
    /// appends.
    void reject(int count, @Nullable ErrorCode error) {
        appendsAllowed = count;
        rejection = error;
    }

    /// Changes a byte of the first batch that only its CRC reveals.
    void damage() {
        ByteBuf batch = batches.getFirst();
        int at = batch.readerIndex() + BatchLayout.MAX_TIMESTAMP_AT;
        batch.setByte(at, batch.getByte(at) ^ 1);
    }

    /// Makes the next append throw `error`.
    void failNextAppend(Error error) {
        nextFailure = error;
    }

    /// Makes the next append report offsets that are too low by one.
    void misreportNextAppend() {
        misreportsNextAppend = true;
    }

    void stall() {
        isStalled = true;
    }

    MemoryLog maxBatchBytes(int value) {
        batchBytesMax = value;
        return this;
    }

    /// Sets the topic's `compression.type`.
    void codec(Codec value) {
        codec = value;
    }

    @Override
    public @Nullable Codec codec() {
        return codec;
    }

    /// Returns the record count of each append.
    List<Integer> recordCounts() {
        return recordCounts;
    }

    @Override
    public int partition() {
        return partition;
    }

    @Override
    public int leaderEpoch() {
        return leaderEpoch;
    }

    @Override
    public Path logDirectory() {
        return Path.of("/data");
    }

    @Override
    public boolean isStalled() {
        return isStalled;
    }

    @Override
    public long logStartOffset() {
        return startOffset;
    }

    @Override
    public long logEndOffset() {
        return endOffset;
    }

    @Override
    public long highWatermark() {
        return highWatermark;
    }

    @Override
    public int maxBatchBytes() {
        return batchBytesMax;
    }

    @Override
    public AppendResult append(ByteBuf batch, VerificationGuard guard, int transactionVersion) {
        Error thrown = nextFailure;
        if (thrown != null) {
            nextFailure = null;
            throw thrown;
        }
        if (rejection != null && appendsAllowed-- <= 0) {
            return new AppendResult.Rejected(rejection);
        }
        ByteBuf copy = batch.copy();
        var view = new RecordBatchView().wrap(copy, copy.readerIndex());
        if (!view.isCrcValid() || view.sizeBytes() != copy.readableBytes()) {
            throw new AssertionError("expected exactly one valid batch");
        }
        if (view.sizeBytes() > batchBytesMax) {
            return new AppendResult.Rejected(ErrorCode.MESSAGE_TOO_LARGE);
        }
        view.baseOffset(endOffset);
        view.partitionLeaderEpoch(leaderEpoch);
        batches.add(copy);
        recordCounts.add(view.recordCount());
        long base = endOffset;
        endOffset = view.nextOffset();
        if (commits) {
            highWatermark = endOffset;
            onAdvance.run();
        }
        int error = misreportsNextAppend ? 1 : 0;
        misreportsNextAppend = false;
        return new AppendResult.Written(base - error, endOffset - 1 - error);
    }

    @Override
    public void watchHighWatermark(Runnable watcher) {
        onAdvance = watcher;
    }

    @Override
    public void unwatchHighWatermark() {
        onAdvance = () -> {};
    }

    @Override
    public int read(long fromOffset, int bytesMax, ByteBuf target) {
        int start = target.writerIndex();
        for (ByteBuf batch : batches) {
            var view = new RecordBatchView().wrap(batch, batch.readerIndex());
            if (view.nextOffset() > fromOffset) {
                int left = bytesMax - (target.writerIndex() - start);
                boolean isFirst = target.writerIndex() == start;
                int sizeBytes = isFirst ? view.sizeBytes() : Math.min(left, view.sizeBytes());
                target.writeBytes(batch, batch.readerIndex(), Math.max(0, sizeBytes));
            }
        }
        return target.writerIndex() - start;
    }

    @Override
    public void deleteBefore(long offset) {
        startOffset = Math.max(startOffset, offset);
    }
}
