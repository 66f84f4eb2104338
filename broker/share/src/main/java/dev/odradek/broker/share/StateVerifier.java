package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ReadShareGroupStateResponse.PartitionResult;

/// Detects that the stored state of a share-partition was reset or deleted since it was loaded.
///
/// The partition leader is not notified of a reset or deletion. It can still have the old state in
/// memory, because a member that leaves the group can keep its share session open. The share
/// coordinator would reject a write of that state as fenced, but an idle share-partition does not
/// write. The stored state is therefore read again and compared with the last state that the share
/// coordinator confirmed.
@OwnedBy("its share-partition's monitor")
final class StateVerifier {
    /// The state is verified if the share coordinator has not confirmed it for this long.
    static final long VERIFY_INTERVAL_MS = 10_000;

    private enum Phase {
        IDLE,
        /// A read is in flight, and deliveries continue.
        BACKGROUND,
        /// A read is in flight, and deliveries wait for it.
        BLOCKING,
        /// A read is in flight that may precede a reset that a new reader must see. Deliveries wait
        /// for another read.
        OUTDATED
    }

    private final SharePartition owner;
    private final StateLoader loader;
    private final Clock clock;
    private StoredState stored = StoredState.NONE;
    private Phase phase = Phase.IDLE;

    /// Monotonic time of the last load, verification or successful write.
    private volatile long confirmedMs;

    StateVerifier(SharePartition owner, StateLoader loader, Clock clock) {
        this.owner = owner;
        this.loader = loader;
        this.clock = clock;
    }

    StoredState stored() {
        return stored;
    }

    /// Records a state that the share coordinator has just returned or written.
    void confirm(StoredState state) {
        stored = state;
        confirmedMs = clock.monotonicMs();
    }

    /// Whether deliveries must wait for the verification in flight.
    boolean isBlocking() {
        return phase == Phase.BLOCKING || phase == Phase.OUTDATED;
    }

    /// Reads the stored state again if necessary, and closes the share-partition if its state is
    /// stale. The caller must not hold the share-partition's monitor.
    ///
    /// @param isNewReader whether a session has just added the partition. If so, the state is
    ///   verified before the next delivery. Otherwise it is verified in the background, and only
    ///   once [#VERIFY_INTERVAL_MS] has passed.
    void verify(boolean isNewReader) {
        if (!isNewReader && clock.monotonicMs() - confirmedMs < VERIFY_INTERVAL_MS) {
            return;
        }
        synchronized (owner) {
            if (owner.records() == null) {
                return;
            }
            if (phase != Phase.IDLE) {
                phase = isNewReader ? Phase.OUTDATED : phase;
                return;
            }
            phase = isNewReader ? Phase.BLOCKING : Phase.BACKGROUND;
        }
        read();
    }

    private void read() {
        StoredState expected;
        synchronized (owner) {
            expected = stored;
        }
        loader.read(read -> onRead(expected, read));
    }

    private void onRead(StoredState expected, PartitionResult read) {
        ErrorCode error = ErrorCode.of(read.errorCode());
        boolean isStale =
                error == ErrorCode.NONE
                        ? !expected.isContinuedBy(StoredState.of(read))
                                || isAhead(read.startOffset())
                        : StateMessages.isFenced(error);
        if (isStale) {
            // The next fetch loads the state again.
            owner.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            return;
        }
        boolean readsAgain;
        synchronized (owner) {
            // As in Kafka, deliveries continue while the share coordinator is unavailable.
            readsAgain = phase == Phase.OUTDATED && error == ErrorCode.NONE;
            phase = readsAgain ? Phase.BLOCKING : Phase.IDLE;
            confirmedMs = clock.monotonicMs();
        }
        if (readsAgain) {
            read();
        } else {
            owner.wakeNext();
        }
    }

    /// Whether `startOffset` is ahead of this leader's start offset.
    private boolean isAhead(long startOffset) {
        synchronized (owner) {
            InFlightRecords records = owner.records();
            return records != null && startOffset > records.startOffset();
        }
    }
}
