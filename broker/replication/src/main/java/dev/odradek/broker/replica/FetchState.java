package dev.odradek.broker.replica;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import org.jspecify.annotations.Nullable;

/// Whether a fetcher requests a followed partition, and if not, why.
///
/// ```
///   AWAITING_DIRECTORY <---> FETCHING <---> PAUSED      any phase ---> DROPPED
///                               ^              |
///                               |              v
///                               +-------- BACKING_OFF
/// ```
///
/// An append that began while FETCHING may finish in any phase. It can fail, as can its flush, so a
/// partition may be paused from any phase too.
@OwnedBy("the fetcher's event loop")
final class FetchState {
    /// The number of appends for which a partition that was excluded is fetched stepwise.
    private static final int STEPS = 4;

    enum Phase {
        /// Included in fetches.
        FETCHING,
        /// Excluded only until its log directory is no longer late ([BusyDirectories]).
        AWAITING_DIRECTORY,
        /// Excluded until an operation resumes it: a change of its log, an offset lookup or a
        /// download. A partition also starts in this phase, and waits in it for another fetcher.
        PAUSED,
        /// Excluded until a timer expires, after a failure or because it is throttled.
        BACKING_OFF,
        /// No longer followed by this fetcher. This phase is final.
        DROPPED
    }

    private Phase phase = Phase.PAUSED;
    private @Nullable ScheduledTask backoffTimer;
    private FetchedAppends.@Nullable Append append;
    private int stepsLeft;
    private boolean isCheckpointing;

    Phase phase() {
        return phase;
    }

    boolean isFetching() {
        return phase == Phase.FETCHING;
    }

    void becomeFetching() {
        Invariant.check(phase != Phase.DROPPED, "a dropped partition is fetched again");
        phase = Phase.FETCHING;
        backoffTimer = null;
    }

    void becomeAwaitingDirectory() {
        // The directory would otherwise resume a partition that waits for something else.
        Invariant.check(isFetching(), "a partition awaits its directory while %s", phase);
        phase = Phase.AWAITING_DIRECTORY;
        stepsLeft = STEPS;
    }

    /// Has no effect on a dropped partition, whose last operation may still fail.
    void becomePaused() {
        if (phase != Phase.DROPPED) {
            phase = Phase.PAUSED;
            stepsLeft = STEPS;
        }
    }

    /// @param timer resumes the partition
    void becomeBackingOff(ScheduledTask timer) {
        Invariant.check(phase == Phase.PAUSED, "a partition backs off while %s", phase);
        phase = Phase.BACKING_OFF;
        backoffTimer = timer;
    }

    void becomeDropped() {
        phase = Phase.DROPPED;
        if (backoffTimer != null) {
            backoffTimer.cancel();
        }
    }

    /// Whether the partition was excluded recently. If that repeats, as with a slow disk, records
    /// that the leader sends ahead are dropped each time.
    boolean wasRecentlyExcluded() {
        return stepsLeft > 0;
    }

    void beginAppend(FetchedAppends.Append begun) {
        Invariant.check(isFetching(), "a response is appended to a partition that is not fetched");
        Invariant.check(!isAppending(), "a partition has two appends at once");
        append = begun;
    }

    boolean isAppending() {
        return append != null;
    }

    /// The append in progress, or null if there is none.
    FetchedAppends.@Nullable Append append() {
        return append;
    }

    void endAppend(boolean hadRecords) {
        append = null;
        if (hadRecords && stepsLeft > 0) {
            stepsLeft--;
        }
    }

    /// Notes that the log start offset is being made durable. Fetching continues meanwhile.
    ///
    /// @return false if a checkpoint is already in progress
    boolean tryBeginCheckpoint() {
        boolean wasIdle = !isCheckpointing;
        isCheckpointing = true;
        return wasIdle;
    }

    void endCheckpoint() {
        isCheckpointing = false;
    }
}
