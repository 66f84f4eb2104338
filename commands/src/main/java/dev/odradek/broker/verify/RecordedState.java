package dev.odradek.broker.verify;

import dev.odradek.log.recover.CrashWindow;
import dev.odradek.log.recover.LogSummary;
import dev.odradek.log.recover.RecoveryRequest.Trust;
import dev.odradek.log.recover.SegmentInventory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The entries of one log in its directory's checkpoints and manifest.
///
/// @param isClean whether the node has shut down cleanly, so that all files are complete
/// @param hasPageCache whether only the process has crashed, so that closed segments are complete
/// @param flushedOffset the offset below which records were flushed
/// @param startOffset the checkpointed log start offset, or 0
/// @param isCompacted whether the cleaner has worked on the log
/// @param summary from Odradek's clean shutdown, or null
record RecordedState(
        boolean isClean,
        boolean hasPageCache,
        long flushedOffset,
        long startOffset,
        boolean isCompacted,
        @Nullable LogSummary summary) {
    CrashWindow window(List<String> fileNames, SegmentInventory inventory) {
        Trust afterCrash = hasPageCache ? Trust.PAGE_CACHE : Trust.FLUSHED;
        return CrashWindow.of(
                isClean ? Trust.CLEAN_STOP : afterCrash,
                flushedOffset,
                fileNames,
                startOffset,
                inventory);
    }

    /// Returns the kind of finding for a fault that a crash could have caused.
    VerifyFinding.Kind unlessCrashed() {
        return isClean ? VerifyFinding.Kind.DAMAGE : VerifyFinding.Kind.NOTE;
    }
}
