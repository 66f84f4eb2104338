package dev.odradek.log.segment;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Thrown when a segment does not hold the batches that it should. Unlike an I/O error, this
/// affects neither the rest of the log nor its directory.
public final class DamagedSegmentException extends IOException {
    private static final Logger log = LoggerFactory.getLogger(DamagedSegmentException.class);

    private final transient Segment segment;
    private final int position;
    private final boolean isKnown;

    public DamagedSegmentException(Segment segment, int position, String problem) {
        this(segment, position, false, corruptAt(position, problem));
    }

    private DamagedSegmentException(Segment segment, int position, boolean isKnown, String text) {
        super("Segment " + segment.logFile() + " " + text);
        this.segment = segment;
        this.position = position;
        this.isKnown = isKnown;
    }

    static DamagedSegmentException known(Segment segment, DamagedRange range) {
        String text = corruptAt(range.fromPosition(), range.problem() + "; " + range.offsets());
        return new DamagedSegmentException(segment, range.fromPosition(), true, text);
    }

    static DamagedSegmentException known(Segment segment, SegmentDamage damage) {
        if (!damage.ranges().isEmpty()) {
            return known(segment, damage.ranges().getFirst());
        }
        String text = damage.indexes().isEmpty() ? "is corrupt" : "has a damaged index";
        return new DamagedSegmentException(segment, 0, true, text);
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

    /// Marks the segment as damaged, and logs its first damage. The caller must have ruled out a
    /// concurrent truncation, which looks the same to a reader.
    public void report() {
        if (!isKnown && !segment.damage().covers(position) && segment.suspect(toString())) {
            log.error("{}; the records there cannot be served until it is repaired", getMessage());
        }
    }
}
