package dev.odradek.controller.recovery;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The end of one replica's log while its partition has no leader.
///
/// @param epochs the latest leader epochs that have records, oldest first
/// @param hasLostRecords whether the broker has evidence that the log once had more records
public record LogEnd(
        long endOffset, long highWatermark, List<Epoch> epochs, boolean hasLostRecords) {
    /// The replica has no log.
    public static final LogEnd MISSING = new LogEnd(0, 0, List.of(), true);

    /// A leader epoch and the offset of its first record.
    public record Epoch(int epoch, long startOffset) {}

    /// Whether this log ends later, by leader epoch and then by offset. A log whose records have
    /// all expired has only an offset.
    boolean isAheadOf(LogEnd other) {
        boolean byOffset =
                epochs.isEmpty() || other.epochs.isEmpty() || lastEpoch() == other.lastEpoch();
        return byOffset ? endOffset > other.endOffset : lastEpoch() > other.lastEpoch();
    }

    /// Whether this log has uncommitted records where `other` has different ones. A leader can
    /// commit records of an earlier epoch without writing any, so a later epoch does not prove that
    /// they were abandoned (figure 8 of the Raft paper).
    boolean wouldOverwrite(LogEnd other) {
        return divergesUncommitted(other) || beginsLaterEpochWithin(other);
    }

    private boolean divergesUncommitted(LogEnd other) {
        long commonEnd = Math.min(endOffset, other.endOffset);
        return Stream.concat(epochs.stream(), other.epochs.stream())
                .map(Epoch::startOffset)
                .filter(offset -> offset < commonEnd)
                .sorted(Comparator.reverseOrder())
                .takeWhile(offset -> differsAt(offset, other))
                .min(Comparator.naturalOrder())
                .filter(divergence -> divergence >= highWatermark)
                .isPresent();
    }

    private boolean differsAt(long offset, LogEnd other) {
        int own = epochAt(offset);
        int others = other.epochAt(offset);
        return own >= 0 && others >= 0 && own != others;
    }

    /// Returns -1 for an offset before the reported epochs.
    private int epochAt(long offset) {
        return epochs.stream()
                .filter(each -> each.startOffset() <= offset)
                .mapToInt(Epoch::epoch)
                .max()
                .orElse(-1);
    }

    /// Also decides if the earlier epochs differ only because one log was copied after compaction.
    private boolean beginsLaterEpochWithin(LogEnd other) {
        return !other.epochs.isEmpty()
                && epochs.stream()
                        .filter(each -> each.epoch() > other.lastEpoch())
                        .limit(1)
                        .anyMatch(first ->
                                first.startOffset() < other.endOffset
                                        && first.startOffset() >= highWatermark);
    }

    private int lastEpoch() {
        return epochs.isEmpty() ? -1 : epochs.getLast().epoch();
    }

    @Override
    public String toString() {
        return "offset %d in epoch %d%s"
                .formatted(endOffset, lastEpoch(), hasLostRecords ? " (has lost records)" : "");
    }
}
