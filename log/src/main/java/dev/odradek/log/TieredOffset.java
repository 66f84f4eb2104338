package dev.odradek.log;

import dev.odradek.log.epoch.LeaderEpochs;

/// The last offset in remote storage, with the leader epochs that the remote records belong to.
/// After an unclean leader election the log may get other records at these offsets, which must not
/// count as copied.
record TieredOffset(long offset, LeaderEpochs epochs) {
    static final TieredOffset NONE = new TieredOffset(-1, LeaderEpochs.EMPTY);

    /// Returns the last offset up to which remote storage has the records that the log has now.
    long in(LogState state) {
        long last = Math.min(offset, state.end.offset() - 1);
        return Math.min(last, epochs.divergence(state.epochs, state.startOffset) - 1);
    }
}
