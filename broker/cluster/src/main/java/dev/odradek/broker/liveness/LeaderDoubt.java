package dev.odradek.broker.liveness;

import dev.odradek.base.time.PauseDetector;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Decides whether a leader must assume that it has been replaced. A partition is *in doubt* while
/// all of these hold:
///
/// - The broker has no active controller, although the other voters may have elected one.
/// - The ISR has other members, and none of them has fetched for [#SILENCE_MS].
/// - The broker was running for that long without a pause, so the silence is not its own.
///
/// Such a leader can neither commit records nor shrink the ISR. Clients get no error from it that
/// would make them look for its successor, so it closes their connections.
///
/// One thread at a time calls [#onCheck]. Any thread may call the other methods.
public final class LeaderDoubt {
    /// The reason for closing a connection, for the log.
    public static final String REASON =
            "this broker reaches neither a controller nor its followers, and may have been replaced";

    static final long SILENCE_MS = 3_000;

    private static final long FIRST_METADATA_WINDOW_MS = 15_000;
    private static final long LATER_METADATA_WINDOW_MS = 5_000;
    private static final long METADATA_PERIOD_MS = 60_000;
    private static final long NO_DOUBT = Long.MIN_VALUE;

    private final int brokerId;
    private final FollowerFetches fetches;
    private final BooleanSupplier lacksController;
    private final PauseDetector pauses = new PauseDetector();

    /// The start of the latest [#SILENCE_MS] for which this broker ran without a pause. A later
    /// pause does not reset it, or a starved process would keep accepting records that it loses.
    private volatile long observedSinceMs = NO_DOUBT;

    /// @param lacksController called on any thread
    public LeaderDoubt(int brokerId, FollowerFetches fetches, BooleanSupplier lacksController) {
        this.brokerId = brokerId;
        this.fetches = fetches;
        this.lacksController = lacksController;
    }

    /// Must be called at least every [PauseDetector#INTERVAL_MS] while doubt may arise.
    ///
    /// @param mayBeReplaced whether the first condition holds
    public void onCheck(long nowMs, boolean mayBeReplaced) {
        long runningMs = pauses.onRun(nowMs);
        if (!mayBeReplaced) {
            observedSinceMs = NO_DOUBT;
        } else if (runningMs >= SILENCE_MS) {
            observedSinceMs = nowMs - SILENCE_MS;
        }
    }

    /// Whether a partition that this broker leads is in doubt. A follower's fetch or a controller
    /// ends the doubt at once, without a check.
    public boolean appliesTo(List<Integer> isr) {
        long sinceMs = observedSinceMs;
        if (sinceMs == NO_DOUBT || isr.size() < 2 || !lacksController.getAsBoolean()) {
            return false;
        }
        for (int member : isr) {
            if (member != brokerId && !fetches.isSilentSince(member, sinceMs)) {
                return false;
            }
        }
        return true;
    }

    /// Whether Metadata requests close the connection too. A disconnected client may request
    /// metadata from the same broker again, and would return to it. This applies only part of the
    /// time, because the broker may be the last one from which committed records can be read.
    ///
    /// @param doubtMs the time for which any partition has been in doubt
    public static boolean withholdsMetadata(long doubtMs) {
        return doubtMs < FIRST_METADATA_WINDOW_MS
                || doubtMs % METADATA_PERIOD_MS < LATER_METADATA_WINDOW_MS;
    }
}
