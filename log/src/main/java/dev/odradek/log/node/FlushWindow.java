package dev.odradek.log.node;

/// How long records may stay unflushed when no topic config requires a flush.
///
/// @param lengthMs roughly how much data a power failure can lose; 0 leaves flushing to the
///   operating system
/// @param lengthMsMax the limit to which an [AdaptiveWindow] may grow; equal to `lengthMs` for a
///   fixed window
/// @param slowsAppends whether appends wait for their flush while records have been unflushed for
///   more than twice the window
public record FlushWindow(long lengthMs, long lengthMsMax, boolean slowsAppends) {
    public static final FlushWindow NONE = ofMs(0);

    /// Linux writes dirty pages back at this age, so a longer window would save nothing.
    private static final long ADAPTIVE_MS_MAX = 30_000;

    public FlushWindow {
        if (lengthMs < 0 || lengthMsMax < lengthMs) {
            throw new IllegalArgumentException(
                    "Invalid flush window of " + lengthMs + " to " + lengthMsMax + " ms");
        }
    }

    /// Creates a fixed window.
    public FlushWindow(long lengthMs, boolean slowsAppends) {
        this(lengthMs, lengthMs, slowsAppends);
    }

    /// Returns a fixed window that never delays appends.
    public static FlushWindow ofMs(long lengthMs) {
        return new FlushWindow(lengthMs, false);
    }

    /// Returns a window that grows from `lengthMs` up to 30 seconds while flushing is expensive.
    public static FlushWindow adaptive(long lengthMs) {
        return new FlushWindow(lengthMs, ADAPTIVE_MS_MAX, false);
    }
}
