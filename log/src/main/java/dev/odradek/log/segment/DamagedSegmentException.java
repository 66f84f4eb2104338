package dev.odradek.log.segment;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Thrown when a segment does not hold the batches that it should. Unlike an I/O error, this
/// affects neither the rest of the log nor its directory.
public final class DamagedSegmentException extends IOException {
    private static final Logger log = LoggerFactory.getLogger(DamagedSegmentException.class);

    private final transient Segment segment;
    private final int position;
    private final boolean isKnown;
    private final transient @Nullable DamagedRange range;

    public DamagedSegmentException(Segment segment, int position, String problem) {
        this(segment, position, false, null, corruptAt(position, problem));
    }

    /// Describes damage that a replay has come across.
    public DamagedSegmentException(Segment segment, DamagedRange found) {
        this(segment, found.fromPosition(), found.problem());
    }

    private DamagedSegmentException(
            Segment segment,
            int position,
            boolean isKnown,
            @Nullable DamagedRange range,
            String text) {
        super("Segment " + segment.logFile() + " " + text);
        this.segment = segment;
        this.position = position;
        this.isKnown = isKnown;
        this.range = range;
    }

    /// Returns the failure of a read that starts in `range`.
    static DamagedSegmentException known(Segment segment, DamagedRange range) {
        return new DamagedSegmentException(
                segment, range.fromPosition(), true, range, describe(range));
    }

    /// Returns the failure of an operation that needs the whole segment.
    static DamagedSegmentException known(Segment segment, SegmentDamage damage) {
        if (!damage.ranges().isEmpty()) {
            DamagedRange first = damage.ranges().getFirst();
            return new DamagedSegmentException(
                    segment, first.fromPosition(), true, null, describe(first));
        }
        String text = damage.indexes().isEmpty() ? "is corrupt" : "has a damaged index";
        return new DamagedSegmentException(segment, 0, true, null, text);
    }

    private static String describe(DamagedRange range) {
        return corruptAt(range.fromPosition(), range.problem() + "; " + range.offsets());
    }

    private static String corruptAt(int position, String problem) {
        return "is corrupt at byte " + position + " (" + problem + ")";
    }

    public Segment segment() {
        return segment;
    }

    /// Returns the position in the file after the last valid batch.
    public int position() {
        return position;
    }

    /// Returns the known damage in which a read has started, or null for any other failure.
    public @Nullable DamagedRange range() {
        return range;
    }

    /// Marks the segment as damaged, and logs its first damage. The caller must have ruled out a
    /// concurrent truncation, which looks the same to a reader.
    public void report() {
        if (!isKnown && !segment.damage().covers(position) && segment.suspect(toString())) {
            log.error("{}; the records there cannot be served until it is repaired", getMessage());
        }
    }
}
