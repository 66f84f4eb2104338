package dev.odradek.broker.client.topic;

import io.netty.buffer.ByteBuf;

/// The state that a [TopicReader] builds from the records of one partition.
public interface Replay {
    int NO_EPOCH = -1;

    /// The offset to fetch next.
    long position();

    /// The offset after the highest one that has been read.
    default long endOffset() {
        return position();
    }

    /// Whether older records are being read again.
    default boolean isRewound() {
        return false;
    }

    /// The leader epoch of the record before [#position], by which the leader detects that its log
    /// has diverged; [#NO_EPOCH] if it is unknown.
    int lastFetchedEpoch();

    /// Applies the batches that were fetched from [#position]. The last may be cut off.
    ///
    /// @throws dev.odradek.wire.record.MalformedBatchException if a batch is corrupt
    void apply(ByteBuf records);

    /// Called when the leader has confirmed that the end offset is in its log, and that no
    /// committed record follows.
    void onCaughtUp();

    /// Called before batches from another replica than the previous ones, whose compaction may have
    /// come further. The replay may go back to an earlier [#position].
    default void onOtherReplica() {}

    /// Skips records that a rewind cannot read, because retention has deleted them.
    default void skipTo(long offset) {
        throw new IllegalStateException("This replay never rewinds");
    }

    /// Discards the state, and continues from the start of the log.
    void reset(long logStartOffset);
}
