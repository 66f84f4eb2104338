package dev.odradek.log.segment;

import dev.odradek.log.checkpoint.Mark;
import dev.odradek.log.checkpoint.Marks;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Records that a replay of the log has skipped damage in a segment. The producer state, and the
/// later snapshots and transaction indexes, lack those batches. The segment counts as damaged until
/// it is repaired and the replay is repeated.
public enum ReplayMark {
    /// No transaction was open at the damage.
    PRODUCERS(Mark.REPLAY),

    /// The damage may hide the marker of a transaction, so `read_committed` reads fail.
    TRANSACTIONS(Mark.REPLAY_TRANSACTIONS);

    private final Mark mark;

    ReplayMark(Mark mark) {
        this.mark = mark;
    }

    /// Marks a segment durably, or only in memory if the disk is full.
    public void set(Segment segment) throws IOException {
        if (segment.replayMark() instanceof ReplayMark known && known.compareTo(this) >= 0) {
            return;
        }
        segment.replayMark(this);
        marksOf(segment).set(mark, segment.baseOffset());
    }

    /// Removes the mark durably.
    public static void clear(Segment segment) throws IOException {
        for (ReplayMark each : values()) {
            marksOf(segment).clear(each.mark, segment.baseOffset());
        }
        segment.replayMark(null);
    }

    /// Applies the marks among the files of a partition directory, and deletes those whose segment
    /// is gone or empty.
    public static void load(List<String> fileNames, List<Segment> segments) throws IOException {
        for (ReplayMark each : values()) {
            for (long offset : each.mark.offsetsIn(fileNames)) {
                Optional<Segment> marked =
                        segments.stream()
                                .filter(segment ->
                                        segment.baseOffset() == offset && segment.sizeBytes() > 0)
                                .findAny();
                if (marked.isPresent()) {
                    each.set(marked.get());
                } else {
                    marksOf(segments.getFirst()).clear(each.mark, offset);
                }
            }
        }
    }

    private static Marks marksOf(Segment segment) {
        return new Marks(segment.file().disk(), segment.file().paths().directory());
    }
}
