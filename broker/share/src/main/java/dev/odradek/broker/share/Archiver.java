package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.share.deadletter.DeadLetterRange;
import dev.odradek.broker.share.deadletter.DeadLetterSource;
import java.util.List;

/// Runs the steps of [Archival] for a share-partition. One set of records is in flight to the
/// dead-letter topic at a time; records that become ready meanwhile form the next set.
///
/// ARCHIVING records hold back the start offset. The limit on in-flight records therefore bounds
/// their number, and pauses deliveries while the dead-letter topic is unavailable.
@OwnedBy("its share-partition's monitor")
final class Archiver {
    /// The delay before a failed state write is repeated.
    static final long STATE_RETRY_MS = 1_000;

    private final SharePartition owner;
    private final ShareContext context;

    /// False only if no record is ready, which saves a scan of the records after each state write.
    private boolean mayHaveReady;

    private boolean isProducing;
    private boolean isRetryScheduled;

    Archiver(SharePartition owner, ShareContext context) {
        this.owner = owner;
        this.context = context;
    }

    boolean isIdle() {
        return !isProducing && !isRetryScheduled;
    }

    /// Continues with the records that the previous leader left ARCHIVING.
    void onLoaded(Archival archival) {
        onArchivingStored(archival);
    }

    void onArchivingStored(Archival archival) {
        mayHaveReady = true;
        maybeProduce(archival);
    }

    /// Schedules another write of a change that cannot be rolled back, if records wait for it.
    void onWriteFailed(Archival archival, StateChange change) {
        if (archival.defer(change) && !isRetryScheduled) {
            isRetryScheduled = true;
            context.timers().schedule(STATE_RETRY_MS, () -> owner.archive(this::writeAgain));
        }
    }

    private StateChange writeAgain(Archival archival) {
        isRetryScheduled = false;
        return archival.writeAgain();
    }

    private void maybeProduce(Archival archival) {
        if (isProducing || !mayHaveReady) {
            return;
        }
        mayHaveReady = false;
        List<DeadLetterRange> ready = archival.ready();
        if (ready.isEmpty()) {
            return;
        }
        isProducing = true;
        context.deadLetters()
                .write(
                        new DeadLetterSource(owner.groupId(), owner.partition(), owner::isActive),
                        ready,
                        () -> owner.archive(now -> onProduced(now, ready)));
    }

    private StateChange onProduced(Archival archival, List<DeadLetterRange> produced) {
        isProducing = false;
        StateChange change = archival.archive(produced);
        maybeProduce(archival);
        return change;
    }
}
