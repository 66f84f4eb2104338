package dev.odradek.log.recover;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/// The parameters for opening a log.
///
/// @param start the stored values from which the log start offset is determined
/// @param recoveryPoint the checkpointed offset below which everything was flushed, or 0
/// @param trust how the previous process stopped, which determines the segments to validate
/// @param mayHideFailedWrites whether the page cache may hold data after the recovery point whose
///   writeback failed
/// @param compacted whether the log may have offset gaps
/// @param nowMs wall-clock time
/// @param rollJitterMs called once per segment
/// @param beforeRepair called before indexes are rebuilt or a segment is truncated
public record RecoveryRequest(
        HandleCache handles,
        Path directory,
        SegmentConfig segments,
        ProducerSettings producers,
        LogStart start,
        long recoveryPoint,
        Trust trust,
        boolean mayHideFailedWrites,
        boolean compacted,
        long nowMs,
        LongSupplier rollJitterMs,
        RepairListener beforeRepair) {

    /// Returns an unopened segment of this log, without accessing its files.
    Segment newSegment(long baseOffset) {
        return new Segment(handles, directory, baseOffset, rollJitterMs.getAsLong(), nowMs);
    }

    /// A listener that is notified before recovery changes files in a way that another crash could
    /// leave incomplete, such as rebuilding an index.
    @FunctionalInterface
    public interface RepairListener {
        void onRepair() throws IOException;
    }

    /// How the previous broker process stopped, which determines how much of its files recovery can
    /// use without validation.
    public enum Trust {
        /// The broker shut down cleanly, so its segments need no validation.
        CLEAN_STOP,
        /// The process crashed, but the page cache still has everything that it wrote. Only the end
        /// of the last segment may be incomplete, and that segment's newest index entries, which
        /// were buffered in memory, are lost.
        PAGE_CACHE,
        /// The machine may have crashed, so all data after the recovery point must be validated.
        FLUSHED
    }
}
