package dev.odradek.broker.coordinator;

import dev.odradek.log.producer.VerificationGuard;
import dev.odradek.metadata.FeaturesImage;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.compress.Codec;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A coordinator's view of an internal topic partition that this node leads. It is bound to one
/// leader epoch; after that epoch ends, appends are rejected.
public interface CoordinatorLog {
    /// The result of an append.
    sealed interface AppendResult {
        /// The batch is in the leader's log. It is committed once the high watermark passes
        /// `lastOffset`.
        record Written(long baseOffset, long lastOffset) implements AppendResult {}

        /// Nothing was written.
        record Rejected(ErrorCode error) implements AppendResult {}
    }

    /// Returns the partition index.
    int partition();

    int leaderEpoch();

    /// Returns the log directory of the partition. Shards in different log directories never share
    /// a thread.
    Path logDirectory();

    /// Returns whether the log directory is stalled, so that an append or read would block.
    boolean isStalled();

    /// Returns whether this broker is cut off, and may have been replaced as the leader.
    default boolean isInDoubt() {
        return false;
    }

    long logStartOffset();

    /// Returns the offset of the next record.
    long logEndOffset();

    /// Returns the offset below which all records are committed.
    long highWatermark();

    /// Returns the current batch size limit: the topic's `max.message.bytes`, or its
    /// `segment.bytes` if that is smaller.
    int maxBatchBytes();

    /// Returns the topic's current `compression.type`, or null for `producer`.
    @Nullable Codec codec();

    /// Returns the cluster's current feature levels, which limit the records that may be appended.
    FeaturesImage features();

    /// Appends one batch, with the same minimum ISR check as acks=all. Called on the coordinator's
    /// task queue; implementations must not call back into the coordinator.
    ///
    /// @param batch one record batch of magic 2 as the readable bytes; its offset and leader epoch
    ///   are filled in, and the buffer is not retained
    /// @param guard the verification guard, for the first batch of a verified transaction
    /// @param transactionVersion the transaction coordinator's `transaction.version` for markers,
    ///   otherwise 0
    AppendResult append(ByteBuf batch, VerificationGuard guard, int transactionVersion);

    /// Runs `onAdvance` whenever the high watermark advances, on the thread that advances it and
    /// with no lock held. The callback must not block. At most one is registered, before the first
    /// append.
    void watchHighWatermark(Runnable onAdvance);

    /// Removes the high watermark callback.
    void unwatchHighWatermark();

    /// Reads raw batches, starting with the one that contains `fromOffset`. Blocks; called on a
    /// worker thread.
    ///
    /// @param maxBytes the maximum number of bytes to read; the data may end within a batch, but
    ///   the first batch is read in full even if it is larger
    /// @param target receives the data at its writer index, and grows as needed
    /// @return the number of bytes read, or 0 at the end of the log
    int read(long fromOffset, int maxBytes, ByteBuf target) throws IOException;

    /// Deletes the records below `offset`, which must be committed, on this replica and the
    /// followers. Blocks; called on a worker thread.
    void deleteBefore(long offset);
}
