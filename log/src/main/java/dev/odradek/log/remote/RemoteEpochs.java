package dev.odradek.log.remote;

import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.epoch.LeaderEpochs;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Recovers the leader epochs of remote records from the metadata of their segments, for a replica
/// that has lost its `leader-epoch-checkpoint`.
///
/// The search goes backward from the earliest known epoch. Two logs with a record of the same epoch
/// agree on everything before it, so a segment that reaches into that epoch belongs to the log.
/// Where an epoch begins exactly with a segment, unclean elections may have left several
/// predecessors. The search then stops instead of guessing.
public final class RemoteEpochs {
    private RemoteEpochs() {}

    /// Returns the epochs of the log, extended toward its start as far as they are certain.
    ///
    /// @param log with all segments that have been recorded so far
    /// @return the same instance if there is nothing to add
    public static LeaderEpochs extend(TierCoverage log) {
        LeaderEpochs known = log.epochs();
        EpochEntry earliest =
                known.isEmpty()
                        ? new EpochEntry(Integer.MAX_VALUE, log.localStartOffset())
                        : known.entries().getFirst();
        List<EpochEntry> newestFirst = new ArrayList<>();
        while (earliest.startOffset() > log.startOffset()) {
            LeaderEpochs earlier = before(earliest, log.segments());
            if (earlier == null) {
                break;
            }
            newestFirst.addAll(earlier.entries().reversed());
            earliest = newestFirst.getLast();
        }
        if (newestFirst.isEmpty()) {
            return known;
        }
        List<EpochEntry> all = new ArrayList<>(newestFirst.reversed());
        all.addAll(known.entries());
        return LeaderEpochs.of(all).truncateFromStart(log.startOffset());
    }

    /// Returns the epochs that directly precede `next`, or null if they are unknown.
    private static @Nullable LeaderEpochs before(EpochEntry next, RemoteSegments segments) {
        long offset = next.startOffset();
        if (endingIn(next.epoch(), offset, segments) instanceof LeaderEpochs same) {
            return same;
        }
        List<LeaderEpochs> candidates = new ArrayList<>();
        for (RemoteSegment segment : segments.finishedAt(offset)) {
            LeaderEpochs own = LeaderEpochs.of(segment.epochs());
            LeaderEpochs earlier = own.truncateFromEnd(offset);
            if (earlier.isEmpty()
                    && endingIn(next.epoch(), segment.startOffset(), segments)
                            instanceof LeaderEpochs same) {
                // Its leader had a later log start, so the first offsets have no recorded epoch.
                return same;
            }
            if (earlier.isEmpty() || earlier.latestEpoch() > next.epoch()) {
                continue;
            }
            if (own.epochForOffset(offset) == next.epoch()) {
                return earlier;
            }
            candidates.add(earlier);
        }
        // The true predecessor is among the candidates, unless it has been deleted.
        boolean isCertain =
                offset > segments.deletedUntil()
                        && candidates.stream().map(LeaderEpochs::latestEpoch).distinct().count()
                                == 1;
        return isCertain ? candidates.getFirst() : null;
    }

    /// Returns the epochs of a segment whose record before `offset` is of `epoch`, or null.
    private static @Nullable LeaderEpochs endingIn(
            int epoch, long offset, RemoteSegments segments) {
        for (RemoteSegment segment : segments.finishedAt(offset)) {
            LeaderEpochs earlier = LeaderEpochs.of(segment.epochs()).truncateFromEnd(offset);
            if (earlier.latestEpoch() == epoch) {
                return earlier;
            }
        }
        return null;
    }
}
