package dev.odradek.log.producer;

import dev.odradek.log.ActiveProducer;
import dev.odradek.wire.CopyWrite;

/// The kinds of producer entries, in the order in which the [ProducerBudget] gives them up.
public enum EntryKind {
    /// Copied from another cluster by a mirror. No client retries under such a producer ID.
    COPIED,
    /// Without an append for somewhat more than [ProducerBudget#RECENT_MS].
    IDLE,
    /// Kept longer, because it fences older epochs, and leads to the markers that decide a hanging
    /// transaction of another partition.
    IDLE_TRANSACTIONAL,
    /// No longer recent here, but perhaps on another replica. If a leader replaced it with a new
    /// entry, that replica would have to drop a recent one.
    JUST_IDLE,
    RECENT,
    RECENT_TRANSACTIONAL,
    /// Has an open transaction, or is the [ActiveProducer#PLACEHOLDER_ID]. Never dropped.
    PINNED;

    static EntryKind of(ProducerEntry entry, AppendAges.Cutoffs cutoffs) {
        if (entry.hasOpenTransaction() || entry.producerId() == ActiveProducer.PLACEHOLDER_ID) {
            return PINNED;
        }
        if (entry.producerId() >= CopyWrite.PRODUCER_ID_MIN) {
            return COPIED;
        }
        boolean isTransactional = entry.coordinatorEpoch() >= 0;
        if (entry.appendOffset() < cutoffs.idleBelow()) {
            return isTransactional ? IDLE_TRANSACTIONAL : IDLE;
        }
        if (isTransactional) {
            return RECENT_TRANSACTIONAL;
        }
        return entry.appendOffset() < cutoffs.recentFrom() ? JUST_IDLE : RECENT;
    }

    boolean isTransactional() {
        return this == IDLE_TRANSACTIONAL || this == RECENT_TRANSACTIONAL;
    }

    boolean isRecent() {
        return this == RECENT || this == RECENT_TRANSACTIONAL;
    }
}
