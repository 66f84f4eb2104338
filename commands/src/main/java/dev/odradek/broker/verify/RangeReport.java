package dev.odradek.broker.verify;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.DiskFile;
import dev.odradek.broker.verify.VerifyFinding.Kind;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.recover.CrashWindow;
import dev.odradek.log.recover.Cut;
import dev.odradek.log.recover.CutSurvey;
import dev.odradek.log.recover.RecoveryCheck;
import dev.odradek.log.segment.DamagedRange;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.verify.SegmentExtent;
import dev.odradek.log.verify.TolerantFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reports the damaged ranges of one log, with what its next startup will decide about them.
final class RangeReport {
    private final Disk disk;
    private final CrashWindow window;
    private final VerifyFindings findings;
    private final boolean isMetadataLog;
    private final CutSurvey survey;
    private @Nullable Cut cut;

    RangeReport(
            Disk disk,
            CrashWindow window,
            LeaderEpochs epochs,
            boolean isCompacted,
            VerifyFindings findings) {
        this.disk = disk;
        this.window = window;
        this.findings = findings;
        this.isMetadataLog =
                MetadataFiles.isMetadataLog(Objects.requireNonNull(findings.partition()));
        this.survey =
                new CutSurvey(
                        disk,
                        window,
                        isMetadataLog ? RecoveryCheck.NONE : RecoveryCheck.REPAIRABLE,
                        epochs,
                        isCompacted);
    }

    /// Whether startup ends the log in one of the segments so far.
    boolean isCut() {
        return cut != null;
    }

    /// Reports the next segment.
    ///
    /// @param later the base offsets of the following segments
    void add(SegmentExtent segment, NavigableSet<Long> later, List<DamagedRange> ranges)
            throws IOException {
        Path file = segment.file(SegmentFiles.Kind.LOG);
        boolean mayEnd =
                later.isEmpty()
                        ? !ranges.isEmpty() && window.contains(SegmentExtent.UNKNOWN_END)
                        : window.contains(later.first());
        if (cut == null && mayEnd) {
            try (DiskFile opened = disk.open(file, Disk.Access.READ)) {
                cut =
                        survey.survey(
                                new TolerantFile(file, opened),
                                segment.baseOffset(),
                                later,
                                _ -> {});
            }
            if (cut != null && cut.invalidBytes() == 0) {
                findings.add(
                        cut.offset() < window.recoveryPoint() ? Kind.DAMAGE : Kind.NOTE,
                        file,
                        "ends at offset %d, but %s; %s"
                                .formatted(cut.offset(), cut.reason(), describe(cut)));
            }
        }
        ranges.forEach(range -> report(file, range));
    }

    private void report(Path file, DamagedRange range) {
        boolean isNeeded = range.untilOffset() > Math.max(range.fromOffset(), window.startOffset());
        boolean isUnflushedTail =
                range.untilOffset() == SegmentExtent.UNKNOWN_END
                        && window.contains(range.untilOffset())
                        && range.fromOffset() >= window.recoveryPoint();
        Cut here = cutIn(file, range);
        Kind kind = Kind.NOTE;
        String explanation = "";
        // For damage in the metadata log, the result depends on its snapshot and on the quorum.
        if (here != null && here.savesBytes() && !isMetadataLog) {
            kind = Kind.DAMAGE;
            explanation = "; " + describe(here);
        } else if (!isNeeded) {
            explanation = ", but no record there is needed";
        } else if (here == null ? isUnflushedTail : !here.savesBytes()) {
            explanation = ", as after a crash" + (here == null ? "" : "; " + describe(here));
        } else {
            kind = Kind.DAMAGE;
        }
        findings.add(kind, file, range, range.problem() + explanation);
    }

    private @Nullable Cut cutIn(Path file, DamagedRange range) {
        boolean isInRange =
                cut != null
                        && cut.file().equals(file)
                        && cut.position() >= range.fromPosition()
                        && cut.position() < range.untilPosition();
        return isInRange ? cut : null;
    }

    private static String describe(Cut cut) {
        return "startup truncates the log there"
                + (cut.savesBytes() ? ", and sets the rest aside" : "");
    }
}
