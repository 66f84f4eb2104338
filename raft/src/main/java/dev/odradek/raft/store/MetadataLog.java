package dev.odradek.raft.store;

import dev.odradek.raft.record.OffsetAndEpoch;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The records of `__cluster_metadata-0`. [PartitionMetadataLog] keeps them in segment files.
public interface MetadataLog extends AutoCloseable {
    long startOffset();

    long endOffset();

    /// Returns the epoch of the last batch, or null if it is unknown.
    @Nullable Integer latestEpoch();

    /// Returns the largest epoch up to `epoch` that has records in this log, and its end offset. If
    /// all epochs in the log are later, returns `epoch` itself with the first offset. Returns null
    /// if all are earlier, or if no epoch is known.
    @Nullable OffsetAndEpoch endOfEpoch(int epoch);

    /// Appends complete batches with their existing offsets and epochs. They must start at the log
    /// end offset.
    ///
    /// @param batches remains owned by the caller; its readable bytes are written
    void append(ByteBuf batches) throws IOException;

    /// Returns once everything appended is durable.
    void flush() throws IOException;

    /// Reads complete batches, starting with the one that contains `offset`.
    ///
    /// @param offset at least the log start offset, and less than the log end offset
    /// @param bytesMax exceeded only if the first batch is larger
    /// @return a heap buffer with at least one batch, which needs no release
    ByteBuf read(long offset, int bytesMax) throws IOException;

    /// Whether the offset is the base offset of a batch or the log end offset.
    boolean isBatchBoundary(long offset) throws IOException;

    void highWatermark(long offset);

    void truncateTo(long endOffset) throws IOException;

    /// Deletes all records and restarts the log at `offset`.
    void truncateFullyAndStartAt(long offset) throws IOException;

    /// Advances the log start offset to `offset`, and deletes the segments that lie entirely before
    /// it.
    void advanceStartOffset(long offset) throws IOException;

    /// Starts a new segment, unless the last one is empty.
    void roll() throws IOException;

    /// Starts to verify the first segment whose base offset is at least `fromOffset`, or returns
    /// null if there is none. May be called from any thread.
    @Nullable SegmentScrub scrub(long fromOffset) throws IOException;

    long sizeBytes();

    @Override
    void close() throws IOException;
}
