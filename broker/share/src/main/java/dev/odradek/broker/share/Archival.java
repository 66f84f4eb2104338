package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.share.deadletter.DeadLetterRange;
import dev.odradek.broker.share.deadletter.DeadLetterRange.Cause;
import java.util.ArrayList;
import java.util.List;

/// Moves records in [InFlightRecords] from ARCHIVING to ARCHIVED, in this order (KIP-1191):
///
/// 1. The share coordinator stores ARCHIVING. From then on, no leader delivers the records again.
/// 2. The records are written to the dead-letter topic.
/// 3. The share coordinator stores ARCHIVED. Until then, a new leader repeats step 2.
///
/// [Archiver] runs the steps.
@OwnedBy("its share-partition's monitor")
@SuppressWarnings("ReferenceEquality") // Changes are compared by identity.
final class Archival {
    /// The [RecordRange#change] of records whose state could not be stored and must be written
    /// again.
    private static final StateChange UNWRITTEN = new StateChange(RecordRange.NO_MEMBER);

    private final InFlightRecords records;
    private final ShareFetchConfig config;

    Archival(InFlightRecords records, ShareFetchConfig config) {
        this.records = records;
        this.config = config;
    }

    /// Returns the records that are ready for the dead-letter topic, in offset order.
    List<DeadLetterRange> ready() {
        var ready = new ArrayList<DeadLetterRange>();
        for (InFlightBatch batch : records.inOrder()) {
            for (RecordRange each = batch.ranges(); each != null; each = each.next) {
                if (each.state == RecordState.ARCHIVING && each.change == null) {
                    ready.add(
                            new DeadLetterRange(
                                    each.firstOffset,
                                    each.lastOffset,
                                    each.deliveryCount,
                                    causeOf(each)));
                }
            }
        }
        return ready;
    }

    private Cause causeOf(RecordRange range) {
        if (range.cause != null) {
            return range.cause;
        }
        return range.deliveryCount >= config.deliveryCountLimit()
                ? Cause.DELIVERY_LIMIT
                : Cause.REJECTED;
    }

    /// Archives the records that [#ready] has returned, except those deleted from the log since.
    /// Each range lies within one batch.
    StateChange archive(List<DeadLetterRange> done) {
        var change = new StateChange(RecordRange.NO_MEMBER);
        for (DeadLetterRange range : done) {
            int index = records.floor(range.firstOffset());
            if (index < 0) {
                continue;
            }
            InFlightBatch batch = records.batch(index);
            for (RecordRange each = batch.ranges(); each != null; each = each.next) {
                if (each.state == RecordState.ARCHIVING
                        && each.lastOffset >= range.firstOffset()
                        && each.firstOffset <= range.lastOffset()) {
                    each = each.within(range.firstOffset(), range.lastOffset());
                    setArchived(each);
                    each.change = change;
                    change.add(each);
                }
            }
            batch.mergeRanges();
        }
        return change;
    }

    /// Keeps the records of a failed change waiting for [#writeAgain].
    ///
    /// @return whether the change has any such records
    boolean defer(StateChange failed) {
        boolean isDeferred = false;
        for (InFlightBatch batch : records.inOrder()) {
            for (RecordRange each = batch.ranges(); each != null; each = each.next) {
                if (each.change == failed) {
                    each.change = UNWRITTEN;
                    isDeferred = true;
                }
            }
        }
        return isDeferred;
    }

    /// Returns a change that repeats the deferred ones.
    StateChange writeAgain() {
        var change = new StateChange(RecordRange.NO_MEMBER);
        for (InFlightBatch batch : records.inOrder()) {
            for (RecordRange each = batch.ranges(); each != null; each = each.next) {
                if (each.change != UNWRITTEN) {
                    continue;
                }
                // After a downgrade of share.version, the next leader may not know ARCHIVING.
                if (each.state == RecordState.ARCHIVING && !config.usesDeadLetterTopic()) {
                    setArchived(each);
                }
                each.change = change;
                change.add(each);
            }
        }
        return change;
    }

    private void setArchived(RecordRange range) {
        range.state = RecordState.ARCHIVED;
        range.cause = null;
        records.addCompleted(range.size());
    }
}
