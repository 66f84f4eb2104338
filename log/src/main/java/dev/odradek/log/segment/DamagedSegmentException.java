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

    public DamagedSegmentException(Segment segment, int position, String problem) {
        super(
                "Segment "
                        + segment.logFile()
                        + " is corrupt at byte "
                        + position
                        + " ("
                        + problem
                        + ")");
        this.segment = segment;
        this.position = position;
    }

    /// Returns the position in the file after the last valid batch.
    public int position() {
        return position;
    }

    /// Marks the segment as damaged, and logs its first damage. The caller must have ruled out a
    /// concurrent truncation, which looks the same to a reader.
    public void report() {
        if (segment.markDamaged(this)) {
            log.error(
                    "{}; the records there cannot be served. The file is kept. Move the leadership"
                            + " to another replica, and replace this one",
                    getMessage());
        }
    }
}
