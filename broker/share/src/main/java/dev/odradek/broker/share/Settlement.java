package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.share.deadletter.DeadLetterRange.Cause;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Ends the acquisition of records in [InFlightRecords] when they are acknowledged, their member
/// leaves, or their lock expires. Each operation returns a [StateChange] that the caller writes to
/// the share coordinator and then passes to [#complete].
///
/// Source: Kafka 4.3.1 SharePartition.
@OwnedBy("its share-partition's monitor")
final class Settlement {
    /// The result of an acknowledgement.
    sealed interface Outcome {}

    /// @param change the change to write and complete, unless it is empty
    record Accepted(StateChange change) implements Outcome {}

    /// The acknowledgement was rejected, and no record has changed its state.
    record Rejected(ErrorCode error, String reason) implements Outcome {}

    private final InFlightRecords records;
    private final ShareFetchConfig config;
    private final long nowMs;

    /// @param nowMs the monotonic time of the operation
    Settlement(InFlightRecords records, ShareFetchConfig config, long nowMs) {
        this.records = records;
        this.config = config;
        this.nowMs = nowMs;
    }

    /// Applies a member's acknowledgements atomically: if one is rejected, the others are rolled
    /// back. Lock renewals are the exception, and are never rolled back.
    Outcome acknowledge(String member, List<Acknowledgement> acknowledgements) {
        var change = new StateChange(member);
        for (Acknowledgement each : acknowledgements) {
            if (each.lastOffset() < records.startOffset()) {
                continue;
            }
            Rejected rejected = acknowledge(each, change);
            if (rejected != null) {
                complete(change, false);
                return rejected;
            }
        }
        return new Accepted(change);
    }

    private @Nullable Rejected acknowledge(Acknowledgement acknowledgement, StateChange change) {
        long from = Math.max(acknowledgement.firstOffset(), records.startOffset());
        int index = records.floor(from);
        if (index < 0) {
            return new Rejected(
                    ErrorCode.INVALID_RECORD_STATE,
                    "The records from offset %d on are not in flight.".formatted(from));
        }
        long known = records.batch(records.floor(acknowledgement.lastOffset())).lastOffset();
        if (known < acknowledgement.lastOffset()) {
            return new Rejected(
                    ErrorCode.INVALID_REQUEST,
                    "Offset %d is beyond the acquired records."
                            .formatted(Math.max(from, known + 1)));
        }
        for (; index < records.batchCount(); index++) {
            InFlightBatch batch = records.batch(index);
            if (batch.firstOffset() > acknowledgement.lastOffset()) {
                break;
            }
            for (RecordRange each = batch.ranges(); each != null; each = each.next) {
                if (each.lastOffset < from || each.firstOffset > acknowledgement.lastOffset()) {
                    continue;
                }
                if (each.state != RecordState.ACQUIRED) {
                    return new Rejected(
                            ErrorCode.INVALID_RECORD_STATE,
                            "The record at offset %d is not acquired."
                                    .formatted(Math.max(from, each.firstOffset)));
                }
                if (!each.member.equals(change.member())) {
                    return new Rejected(
                            ErrorCode.INVALID_RECORD_STATE,
                            "The record at offset %d is acquired by another member."
                                    .formatted(Math.max(from, each.firstOffset)));
                }
                long first = Math.max(each.firstOffset, from);
                byte type = acknowledgement.typeOf(first);
                long last = acknowledgement.lastOfRun(first, each.lastOffset);
                if (type == Acknowledgement.RENEW && !config.renewsLocks()) {
                    return new Rejected(
                            ErrorCode.INVALID_RECORD_STATE,
                            "Renewing acquisition locks is not enabled for the group.");
                }
                each = each.within(first, last);
                if (type == Acknowledgement.RENEW) {
                    each.lockedUntilMs = nowMs + config.recordLockMs();
                } else if (type == Acknowledgement.REJECT) {
                    giveUp(each, Cause.REJECTED, change);
                } else if (type == Acknowledgement.RELEASE) {
                    release(each, change);
                } else {
                    change(
                            each,
                            type == Acknowledgement.ACCEPT
                                    ? RecordState.ACKNOWLEDGED
                                    : RecordState.ARCHIVED,
                            change);
                }
            }
            batch.mergeRanges();
        }
        return null;
    }

    /// Releases all records of a member, so that other members can acquire them.
    StateChange release(String member) {
        var change = new StateChange(member);
        for (InFlightBatch batch : records.inOrder()) {
            for (RecordRange each = batch.ranges(); each != null; each = each.next) {
                if (each.state == RecordState.ACQUIRED && each.member.equals(member)) {
                    release(each, change);
                }
            }
            batch.mergeRanges();
        }
        return change;
    }

    private void release(RecordRange recordRange, StateChange change) {
        if (hasReachedLimit(recordRange)) {
            giveUp(recordRange, Cause.DELIVERY_LIMIT, change);
        } else {
            change(recordRange, RecordState.AVAILABLE, change);
        }
    }

    private boolean hasReachedLimit(RecordRange recordRange) {
        return recordRange.deliveryCount >= config.deliveryCountLimit();
    }

    /// Ends the deliveries of records that no member has processed.
    private void giveUp(RecordRange recordRange, Cause cause, StateChange change) {
        if (config.usesDeadLetterTopic()) {
            recordRange.cause = cause;
            change(recordRange, RecordState.ARCHIVING, change);
        } else {
            change(recordRange, RecordState.ARCHIVED, change);
        }
    }

    /// Starts a state transition, which takes effect once it is written.
    private void change(RecordRange recordRange, RecordState state, StateChange change) {
        recordRange.state = state;
        recordRange.member = RecordRange.NO_MEMBER;
        recordRange.change = change;
        records.addCompleted(recordRange.state.isFinal() ? recordRange.size() : 0);
        change.add(recordRange);
    }

    /// Commits a change that was written, or rolls back one that could not be written. After a
    /// rollback, records whose locks have expired meanwhile can be delivered again.
    @SuppressWarnings("ReferenceEquality") // Changes are compared by identity.
    void complete(StateChange change, boolean isWritten) {
        if (change.isEmpty()) {
            return;
        }
        for (var range : change.batches()) {
            for (int i = Math.max(0, records.floor(range.firstOffset()));
                    i < records.batchCount();
                    i++) {
                InFlightBatch batch = records.batch(i);
                if (batch.firstOffset() > range.lastOffset()) {
                    break;
                }
                for (RecordRange each = batch.ranges(); each != null; each = each.next) {
                    if (each.change == change) {
                        each.change = null;
                        if (!isWritten && !each.isPermanentlyArchived) {
                            rollBack(each, change);
                        } else {
                            each.lockedUntilMs = 0;
                        }
                        trackAvailable(each);
                    }
                }
                batch.mergeRanges();
            }
        }
        if (isWritten) {
            records.advance();
        }
    }

    private void rollBack(RecordRange recordRange, StateChange change) {
        boolean wasFinal = recordRange.state.isFinal();
        recordRange.cause = null;
        // Archiving these records here would skip the dead-letter topic. If their lock has expired,
        // the next call of expire() handles them.
        boolean needsDeadLetter = hasReachedLimit(recordRange) && config.usesDeadLetterTopic();
        if (recordRange.lockedUntilMs > nowMs || needsDeadLetter) {
            recordRange.state = RecordState.ACQUIRED;
            recordRange.member = change.member();
        } else {
            recordRange.state =
                    hasReachedLimit(recordRange) ? RecordState.ARCHIVED : RecordState.AVAILABLE;
            recordRange.lockedUntilMs = 0;
        }
        records.addCompleted(
                (recordRange.state.isFinal() ? recordRange.size() : 0)
                        - (wasFinal ? recordRange.size() : 0));
    }

    private void trackAvailable(RecordRange recordRange) {
        if (recordRange.state == RecordState.AVAILABLE) {
            records.searchAgainFrom(recordRange.firstOffset);
        }
    }

    /// Releases the records whose locks have expired. Takes effect immediately, whether or not the
    /// change can be written. Only ARCHIVING records wait for the write; see [Archival].
    StateChange expire() {
        var change = new StateChange(RecordRange.NO_MEMBER);
        for (InFlightBatch batch : records.inOrder()) {
            for (RecordRange each = batch.ranges(); each != null; each = each.next) {
                if (each.state == RecordState.ACQUIRED && each.lockedUntilMs <= nowMs) {
                    release(each, change);
                    if (each.state != RecordState.ARCHIVING) {
                        each.change = null;
                    }
                    each.lockedUntilMs = 0;
                    trackAvailable(each);
                }
            }
            batch.mergeRanges();
        }
        return change;
    }
}
