package dev.odradek.log.epoch;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The start offset of each leader epoch, with epochs and offsets both strictly increasing.
/// Immutable, so readers need no lock. Source: KIP-101, KIP-279; Kafka 4.3.1 LeaderEpochFileCache.
public final class LeaderEpochs {
    public static final LeaderEpochs EMPTY = new LeaderEpochs(List.of());

    private final List<EpochEntry> entries;

    private LeaderEpochs(List<EpochEntry> entries) {
        this.entries = entries;
    }

    /// Builds the cache from entries in any order, as a file may hold them after a crash. Each
    /// entry replaces the earlier entries that conflict with it.
    public static LeaderEpochs of(List<EpochEntry> entries) {
        LeaderEpochs epochs = EMPTY;
        for (EpochEntry entry : entries) {
            if (entry.epoch() >= 0 && entry.startOffset() >= 0) {
                epochs = epochs.assign(entry.epoch(), entry.startOffset());
            }
        }
        return epochs;
    }

    /// Returns the entries in ascending order.
    public List<EpochEntry> entries() {
        return entries;
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public @Nullable EpochEntry latest() {
        return entries.isEmpty() ? null : entries.getLast();
    }

    public @Nullable EpochEntry earliest() {
        return entries.isEmpty() ? null : entries.getFirst();
    }

    /// Returns the latest epoch, or -1 if there are no entries.
    public int latestEpoch() {
        return entries.isEmpty() ? -1 : entries.getLast().epoch();
    }

    /// Records that `epoch` starts at `startOffset`. Conflicting entries, those with an equal or
    /// higher epoch or start offset, are removed.
    ///
    /// @return this instance if the latest entry already covers the epoch
    public LeaderEpochs assign(int epoch, long startOffset) {
        EpochEntry latest = latest();
        if (latest != null && latest.epoch() == epoch && latest.startOffset() <= startOffset) {
            return this;
        }
        var kept = new ArrayList<EpochEntry>(entries.size() + 1);
        for (EpochEntry entry : entries) {
            if (entry.epoch() >= epoch || entry.startOffset() >= startOffset) {
                break;
            }
            kept.add(entry);
        }
        kept.add(new EpochEntry(epoch, startOffset));
        return new LeaderEpochs(List.copyOf(kept));
    }

    /// Returns these epochs after [#assign] of each entry of `later`.
    public LeaderEpochs followedBy(LeaderEpochs later) {
        LeaderEpochs all = this;
        for (EpochEntry entry : later.entries) {
            all = all.assign(entry.epoch(), entry.startOffset());
        }
        return all;
    }

    /// Reconciles the entries with a batch at `offset` written in `epoch`; the batch is
    /// authoritative. An entry that conflicts with the batch is left over from a truncation or an
    /// append that was lost in a crash. It is removed together with all later entries, which later
    /// batches may add again.
    ///
    /// @return this instance if the entries already agree with the batch
    public LeaderEpochs confirm(int epoch, long offset) {
        int kept = floorByOffset(offset) + 1;
        if (kept > 0 && entries.get(kept - 1).epoch() == epoch) {
            return this;
        }
        while (kept > 0
                && (entries.get(kept - 1).epoch() > epoch
                        || entries.get(kept - 1).startOffset() >= offset)) {
            kept--;
        }
        var confirmed = new ArrayList<>(entries.subList(0, kept));
        if (kept == 0 || entries.get(kept - 1).epoch() < epoch) {
            confirmed.add(new EpochEntry(epoch, offset));
        }
        return new LeaderEpochs(List.copyOf(confirmed));
    }

    /// Removes the epochs that start at or after `endOffset`.
    ///
    /// @return this instance if nothing is removed
    public LeaderEpochs truncateFromEnd(long endOffset) {
        int kept = entries.size();
        while (kept > 0 && entries.get(kept - 1).startOffset() >= endOffset) {
            kept--;
        }
        return kept == entries.size()
                ? this
                : new LeaderEpochs(List.copyOf(entries.subList(0, kept)));
    }

    /// Removes the epochs that end at or before `startOffset`, and moves the start of the epoch
    /// that contains it to `startOffset`.
    ///
    /// @return this instance if no epoch starts before `startOffset`
    public LeaderEpochs truncateFromStart(long startOffset) {
        int at = floorByOffset(startOffset);
        if (at < 0 || (at == 0 && entries.getFirst().startOffset() == startOffset)) {
            return this;
        }
        var kept = new ArrayList<EpochEntry>(entries.size() - at);
        kept.add(new EpochEntry(entries.get(at).epoch(), startOffset));
        kept.addAll(entries.subList(at + 1, entries.size()));
        return new LeaderEpochs(List.copyOf(kept));
    }

    /// Returns the end offset of `epoch` in this log, for OffsetForLeaderEpoch and for detecting a
    /// diverging follower.
    ///
    /// @param logEndOffset the end offset of the latest epoch
    /// @return the largest epoch at or below the requested one and its end offset, or null if the
    ///   epoch is later than all known epochs or no epochs are known
    public @Nullable EpochEndOffset endOffsetFor(int epoch, long logEndOffset) {
        if (epoch < 0 || entries.isEmpty()) {
            return null;
        }
        if (entries.getLast().epoch() == epoch) {
            return new EpochEndOffset(epoch, logEndOffset);
        }
        EpochEntry floor = null;
        for (EpochEntry entry : entries) {
            if (entry.epoch() > epoch) {
                return new EpochEndOffset(
                        floor == null ? epoch : floor.epoch(), entry.startOffset());
            }
            floor = entry;
        }
        return null;
    }

    /// Returns the epoch in which `offset` was written, or -1 if the offset precedes all known
    /// epochs.
    public int epochForOffset(long offset) {
        int at = floorByOffset(offset);
        return at < 0 ? -1 : entries.get(at).epoch();
    }

    /// Returns the first offset from `fromOffset` on that has a different epoch in `other`, or
    /// [Long#MAX_VALUE] if there is none.
    public long divergence(LeaderEpochs other, long fromOffset) {
        List<EpochEntry> own = truncateFromStart(fromOffset).entries;
        List<EpochEntry> others = other.truncateFromStart(fromOffset).entries;
        int at = 0;
        while (at < own.size() && at < others.size() && own.get(at).equals(others.get(at))) {
            at++;
        }
        return Math.min(
                at < own.size() ? own.get(at).startOffset() : Long.MAX_VALUE,
                at < others.size() ? others.get(at).startOffset() : Long.MAX_VALUE);
    }

    private int floorByOffset(long offset) {
        int at = entries.size() - 1;
        while (at >= 0 && entries.get(at).startOffset() > offset) {
            at--;
        }
        return at;
    }

    @Override
    public String toString() {
        return "LeaderEpochs" + entries;
    }
}
