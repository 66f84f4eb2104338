package dev.odradek.broker.replica;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.wire.message.FetchResponse.PartitionData;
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
    // The directory of the append in progress, and the latest response that arrived during it.
    private BusyDirectories.@Nullable Directory appendDirectory;
    private @Nullable PartitionData deferred;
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
    }

    /// Has no effect on a dropped partition, whose last operation may still fail.
    void becomePaused() {
        if (phase != Phase.DROPPED) {
            phase = Phase.PAUSED;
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

    void beginAppend(BusyDirectories.Directory directory) {
        Invariant.check(isFetching(), "a response is appended to a partition that is not fetched");
        Invariant.check(!isAppending(), "two responses are appended to one partition at once");
        appendDirectory = directory;
    }

    boolean isAppending() {
        return appendDirectory != null;
    }

    /// The directory of the append in progress, or null if there is none.
    BusyDirectories.@Nullable Directory appendDirectory() {
        return appendDirectory;
    }

    /// Keeps a response until the append in progress ends.
    void defer(PartitionData response) {
        Invariant.check(isAppending(), "a response is deferred without an append in progress");
        deferred = response;
    }

    /// @return the latest response that arrived during the append, or null
    @Nullable PartitionData endAppend() {
        PartitionData response = deferred;
        appendDirectory = null;
        deferred = null;
        return response;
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
