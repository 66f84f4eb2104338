package dev.odradek.broker.share;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ReadShareGroupStateResponse.StateBatch;
import dev.odradek.wire.message.ShareFetchResponse.AcquiredRecords;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The records of a partition that a share group has been given and has not settled yet, and the
/// rules by which they change hands. Pure: it knows the time and the settings only from its
/// callers.
///
/// ```
///   offsets:  ... 41 | 42 ............. 97 | 98 ...
///             settled |     in flight       | not handed out yet
///                     startOffset           endOffset + 1
/// ```
///
/// Records are kept by batch, as they were handed out, and a batch by stretches in the same state,
/// so that the cost grows with what is treated differently, not with the number of records.
///
/// Which records a fetch gets is Kafka's choice, offset by offset. Source: Kafka 4.3.1
/// SharePartition.
@OwnedBy("its share-partition's monitor")
final class InFlightRecords {
    /// A record that was handed out so often is watched: it, or a neighbour, may be what its
    /// consumers fail of, so fewer are handed out with it.
    private static final int SUSPICIOUS_DELIVERIES_MIN = 2;

    private static final long NONE = -1;

    private final ArrayList<InFlightBatch> batches = new ArrayList<>();
    private long startOffset;
    // Of the last record in flight; where the next fetch begins when there is none.
    private long endOffset;
    // No record before it can be handed out.
    private long searchFrom;
    // How many from the start offset on are accepted or archived.
    private int completed;
    // The last leader may have handed out records of which it has written nothing: those between
    // the batches that were loaded, from the first offset up to the last.
    private long unknownFrom = NONE;
    private long unknownTo = NONE;

    /// What a fetch asks for.
    ///
    /// @param recordsMax at most so many, but for the rest of a batch
    /// @param batchSize of how many records the acquired batches should be
    /// @param isRecordLimit whether `recordsMax` holds strictly (KIP-1206)
    record Wanted(int recordsMax, int batchSize, boolean isRecordLimit) {}

    /// What comes of an acknowledgement.
    sealed interface Outcome {}

    /// @param change to be written, if it is not empty; then [#complete]
    record Accepted(StateChange change) implements Outcome {}

    /// Nothing has changed.
    record Refused(ErrorCode error, String reason) implements Outcome {}

    /// Nothing is in flight.
    InFlightRecords(long startOffset) {
        this.startOffset = startOffset;
        this.endOffset = startOffset;
        this.searchFrom = startOffset;
    }

    /// As the last leader has left it.
    ///
    /// @throws IllegalArgumentException when no leader can have left it so
    static InFlightRecords load(long startOffset, List<StateBatch> written) {
        var records = new InFlightRecords(startOffset);
        long next = startOffset;
        for (StateBatch batch : written) {
            if (batch.firstOffset() < next || batch.lastOffset() < batch.firstOffset()) {
                throw new IllegalArgumentException(
                        "state of the records %d to %d where %d is the next"
                                .formatted(batch.firstOffset(), batch.lastOffset(), next));
            }
            if (batch.firstOffset() > next && records.unknownFrom == NONE) {
                records.unknownFrom = next;
            }
            next = batch.lastOffset() + 1;
            var all =
                    new Stretch(
                            batch.firstOffset(),
                            batch.lastOffset(),
                            RecordState.of(batch.deliveryState()),
                            batch.deliveryCount());
            records.batches.add(new InFlightBatch(all));
            records.completed += all.state.isFinal() ? all.size() : 0;
        }
        if (!written.isEmpty()) {
            records.endOffset = next - 1;
            records.unknownTo = records.unknownFrom == NONE ? NONE : records.endOffset;
            records.advance();
        }
        return records;
    }

    long startOffset() {
        return startOffset;
    }

    long endOffset() {
        return endOffset;
    }

    /// How many records from the start offset on are accepted or archived.
    int completed() {
        return completed;
    }

    /// Records between the first and the last one in flight, whatever their state.
    int size() {
        return batches.isEmpty() ? 0 : (int) (endOffset - startOffset + 1);
    }

    int batchCount() {
        return batches.size();
    }

    // --- handing out -----------------------------------------------------------------------------

    /// Where the next fetch has to read: at the first record that was released, or at the first
    /// that was never handed out.
    long nextFetchOffset() {
        if (batches.isEmpty()) {
            return endOffset;
        }
        long unknown = hasUnknown() ? unknownFrom : Long.MAX_VALUE;
        for (int i = Math.max(0, floor(Math.min(searchFrom, unknown))); i < batches.size(); i++) {
            InFlightBatch batch = batches.get(i);
            if (batch.firstOffset() > unknown) {
                return unknown;
            }
            if (unknown != Long.MAX_VALUE) {
                unknown = Math.max(unknown, batch.lastOffset() + 1);
            }
            Stretch available = batch.firstAvailable();
            if (available != null) {
                searchFrom = Math.max(searchFrom, batch.firstOffset());
                return available.firstOffset;
            }
        }
        searchFrom = endOffset + 1;
        return endOffset + 1;
    }

    /// Whether a fetch may be given anything: there is room for more records in flight, or some of
    /// them are to be handed out again.
    boolean hasRoom(ShareFetchConfig config) {
        if (size() < config.recordLocksMax() || nextFetchOffset() <= endOffset) {
            return true;
        }
        // All between the first record and the last one is known now.
        unknownFrom = NONE;
        // Nobody acknowledges what was archived without being handed out, nor what was settled
        // under the last leader.
        return advance() && size() < config.recordLocksMax();
    }

    /// Hands out records to a member, which has them until their lock expires.
    ///
    /// @param fetchOffset where the log was read; from [#nextFetchOffset]
    /// @param fetched what was found there
    /// @return the acquired records, in order; empty when there are none
    List<AcquiredRecords> acquire(
            String member,
            Wanted wanted,
            long fetchOffset,
            FetchedBatches fetched,
            ShareFetchConfig config,
            long nowMs) {
        if (fetched.isEmpty() || wanted.recordsMax() <= 0 || fetched.lastOffset() < startOffset) {
            return List.of();
        }
        long until = fetched.lastOffset();
        int recordsMax = Math.min(wanted.recordsMax(), config.recordLocksMax() - size());
        if (recordsMax <= 0) {
            if (fetchOffset > endOffset) {
                return List.of();
            }
            // No more than there are, but those that were released.
            recordsMax = (int) Math.min(wanted.recordsMax(), endOffset - fetchOffset + 1);
            until = Math.min(until, endOffset);
        }
        archiveMissing(fetchOffset, fetched.firstOffset());
        var acquisition =
                new Acquisition(member, wanted, fetched, until, config, nowMs, recordsMax);
        acquisition.run();
        return fetched.hasAborted()
                ? withoutAborted(acquisition.acquired, fetched)
                : acquisition.acquired;
    }

    /// The log has nothing any more between where it was read and what was found: it was compacted.
    private void archiveMissing(long fetchOffset, long foundOffset) {
        if (fetchOffset < foundOffset) {
            completed += archive(fetchOffset, foundOffset - 1, RecordState.AVAILABLE);
            skipUnknown(foundOffset);
        }
    }

    /// Archives the records of a state within `[from, to]`, for good.
    ///
    /// @param state null for all
    /// @return how many
    private int archive(long from, long to, @Nullable RecordState state) {
        int count = 0;
        for (int i = Math.max(0, floor(from)); i < batches.size(); i++) {
            InFlightBatch batch = batches.get(i);
            if (batch.firstOffset() > to) {
                break;
            }
            boolean changed = false;
            for (Stretch each = batch.stretches(); each != null; each = each.next) {
                if ((state == null || each.state == state)
                        && each.lastOffset >= from
                        && each.firstOffset <= to) {
                    each = each.within(from, to);
                    each.state = RecordState.ARCHIVED;
                    each.isArchivedForGood = true;
                    each.member = Stretch.NOBODY;
                    each.lockedUntilMs = 0;
                    count += each.size();
                    changed = true;
                }
            }
            if (changed) {
                batch.join();
            }
        }
        return count;
    }

    /// Takes records of aborted transactions out of what was just acquired, and archives them.
    private List<AcquiredRecords> withoutAborted(
            List<AcquiredRecords> acquired, FetchedBatches fetched) {
        var left = new ArrayList<AcquiredRecords>(acquired.size());
        int next = 0;
        for (AcquiredRecords each : acquired) {
            long from = each.firstOffset();
            while (next < fetched.size() && fetched.lastOffset(next) < from) {
                next++;
            }
            for (int i = next;
                    i < fetched.size() && fetched.firstOffset(i) <= each.lastOffset();
                    i++) {
                if (!fetched.isAborted(i)) {
                    continue;
                }
                long firstAborted = Math.max(from, fetched.firstOffset(i));
                long lastAborted = Math.min(each.lastOffset(), fetched.lastOffset(i));
                completed += archive(firstAborted, lastAborted, RecordState.ACQUIRED);
                if (firstAborted > from) {
                    left.add(acquired(from, firstAborted - 1, each.deliveryCount()));
                }
                from = lastAborted + 1;
            }
            if (from <= each.lastOffset()) {
                left.add(acquired(from, each.lastOffset(), each.deliveryCount()));
            }
        }
        return left;
    }

    private static AcquiredRecords acquired(long first, long last, int deliveryCount) {
        return new AcquiredRecords()
                .firstOffset(first)
                .lastOffset(last)
                .deliveryCount((short) deliveryCount);
    }

    /// One walk over what a read has found.
    private final class Acquisition {
        private final String member;
        private final Wanted wanted;
        private final FetchedBatches fetched;
        private final long until;
        private final int deliveriesMax;
        private final int suspiciousDeliveries;
        private final long lockedUntilMs;
        private final List<AcquiredRecords> acquired = new ArrayList<>(1);
        private int left;

        Acquisition(
                String member,
                Wanted wanted,
                FetchedBatches fetched,
                long until,
                ShareFetchConfig config,
                long nowMs,
                int recordsMax) {
            this.member = member;
            this.wanted = wanted;
            this.fetched = fetched;
            this.until = until;
            this.deliveriesMax = config.deliveryCountLimit();
            this.suspiciousDeliveries =
                    Math.max(SUSPICIOUS_DELIVERIES_MIN, (deliveriesMax + 1) / 2);
            this.lockedUntilMs = nowMs + config.recordLockMs();
            this.left = recordsMax;
        }

        void run() {
            long from = fetched.firstOffset();
            int index = floor(from);
            if (index < 0) {
                from = Math.max(from, startOffset);
                index = 0;
            } else if (batches.get(index).lastOffset() >= from) {
                from = batches.get(index).firstOffset();
            } else {
                index++;
            }
            long next = from;
            while (left > 0 && index < batches.size()) {
                InFlightBatch batch = batches.get(index);
                if (batch.firstOffset() > until) {
                    break;
                }
                if (hasUnknown() && next < batch.firstOffset()) {
                    acquireNew(next, batch.firstOffset() - 1);
                    index = floor(batch.firstOffset());
                    if (left <= 0) {
                        break;
                    }
                }
                next = batch.lastOffset() + 1;
                acquireAgain(batch);
                index++;
            }
            if (left > 0) {
                int last = floor(until);
                long begin = last < 0 ? from : Math.max(from, batches.get(last).lastOffset() + 1);
                if (begin <= until) {
                    acquireNew(begin, until);
                }
            }
            if (!acquired.isEmpty()) {
                moveUnknown(acquired.getLast().lastOffset() + 1);
            }
        }

        /// Hands out what is available of a batch that was handed out before. What was delivered
        /// too often goes alone.
        private void acquireAgain(InFlightBatch batch) {
            long from = Math.max(batch.firstOffset(), fetched.firstOffset());
            long to = Math.min(batch.lastOffset(), until);
            boolean isSuspicious = mostDeliveries(batch, from, to) >= suspiciousDeliveries;
            if (isSuspicious && !acquired.isEmpty()) {
                left = 0;
                return;
            }
            int taken = 0;
            int takenMax = wanted.isRecordLimit() ? left : Integer.MAX_VALUE;
            int suspiciousMax = 0;
            AcquiredRecords last = null;
            for (Stretch each = batch.stretches();
                    each != null && each.firstOffset <= to && taken < takenMax;
                    each = each.next) {
                if (!each.isAvailable() || each.lastOffset < from) {
                    continue;
                }
                int deliveries = each.deliveryCount;
                boolean isLastDelivery = deliveriesMax > 2 && deliveries == deliveriesMax - 1;
                if (isLastDelivery && taken > 0) {
                    break;
                }
                if (suspiciousMax == 0 && deliveries >= suspiciousDeliveries) {
                    suspiciousMax =
                            Math.max(1, batch.size() >> (deliveries - suspiciousDeliveries + 1));
                }
                int most = isLastDelivery ? 1 : takenMax - taken;
                if (suspiciousMax > taken) {
                    most = Math.min(most, suspiciousMax - taken);
                }
                long first = Math.max(each.firstOffset, from);
                each = each.within(first, Math.min(to, most - 1 + first));
                give(each);
                taken += each.size();
                if (last != null
                        && last.lastOffset() + 1 == each.firstOffset
                        && last.deliveryCount() == each.deliveryCount) {
                    last.lastOffset(each.lastOffset);
                } else {
                    last = acquired(each.firstOffset, each.lastOffset, each.deliveryCount);
                    acquired.add(last);
                }
                if (isLastDelivery || taken == suspiciousMax) {
                    break;
                }
            }
            if (taken > 0) {
                batch.join();
                left = isSuspicious ? 0 : left - taken;
            }
        }

        private int mostDeliveries(InFlightBatch batch, long from, long to) {
            int most = 0;
            for (Stretch each = batch.stretches();
                    each != null && each.firstOffset <= to;
                    each = each.next) {
                if (each.isAvailable() && each.lastOffset >= from) {
                    most = Math.max(most, each.deliveryCount);
                }
            }
            return most;
        }

        private void give(Stretch records) {
            records.state = RecordState.ACQUIRED;
            records.deliveryCount++;
            records.member = member;
            records.lockedUntilMs = lockedUntilMs;
        }

        /// Hands out records for the first time: whole batches of the log, of which the first and
        /// the last may be cut off.
        private void acquireNew(long from, long to) {
            long first = batches.isEmpty() ? Math.max(from, endOffset) : from;
            if (first > to) {
                return;
            }
            long last = to;
            if (left < last - first + 1) {
                last = fetched.endOfBatchWith(first + left - 1);
                if (hasUnknown()) {
                    last = Math.min(last, to);
                }
            }
            int index = floor(first) + 1;
            if (wanted.isRecordLimit()) {
                Stretch all = new Stretch(first, last, RecordState.AVAILABLE, 0);
                batches.add(index, new InFlightBatch(all));
                Stretch taken = all.within(first, Math.min(last, first + left - 1));
                give(taken);
                acquired.add(acquired(taken.firstOffset, taken.lastOffset, 1));
                left -= taken.size();
                if (taken.lastOffset < last) {
                    searchFrom = Math.min(searchFrom, first);
                }
            } else {
                long begin = first;
                int batchSize = Math.max(1, wanted.batchSize());
                if (last - first + 1 > batchSize) {
                    for (int i = 0; i < fetched.size() && fetched.firstOffset(i) <= last; i++) {
                        long boundary = fetched.firstOffset(i);
                        if (boundary - begin >= batchSize) {
                            giveNew(index++, begin, boundary - 1);
                            begin = boundary;
                        }
                    }
                }
                giveNew(index, begin, last);
                left -= (int) (last - first + 1);
            }
            if (batches.getFirst().firstOffset() == first) {
                startOffset = first;
            }
            endOffset = Math.max(endOffset, last);
            moveUnknown(acquired.getLast().lastOffset() + 1);
        }

        private void giveNew(int index, long first, long last) {
            Stretch all = new Stretch(first, last, RecordState.AVAILABLE, 0);
            give(all);
            batches.add(index, new InFlightBatch(all));
            acquired.add(acquired(first, last, 1));
        }
    }

    // --- records that the last leader has not told of
    // ---------------------------------------------

    private boolean hasUnknown() {
        return unknownFrom != NONE && unknownTo == endOffset;
    }

    /// Stops looking for records before `offset`, because the log no longer has them.
    private void skipUnknown(long offset) {
        if (unknownFrom != NONE) {
            unknownFrom = Math.max(unknownFrom, offset);
        }
    }

    private void moveUnknown(long offset) {
        if (unknownFrom != NONE) {
            unknownFrom = hasUnknown() && offset <= unknownTo ? offset : NONE;
        }
    }

    // --- taking back -----------------------------------------------------------------------------

    /// A member has dealt with records. All of its acknowledgements are accepted, or none; but a
    /// lock that was renewed stays so.
    Outcome acknowledge(
            String member,
            List<Acknowledgement> acknowledgements,
            ShareFetchConfig config,
            long nowMs) {
        var change = new StateChange(member);
        for (Acknowledgement each : acknowledgements) {
            if (each.lastOffset() < startOffset) {
                continue;
            }
            Refused refused = acknowledge(each, change, config, nowMs);
            if (refused != null) {
                complete(change, false, config, nowMs);
                return refused;
            }
        }
        return new Accepted(change);
    }

    private @Nullable Refused acknowledge(
            Acknowledgement given, StateChange change, ShareFetchConfig config, long nowMs) {
        long from = Math.max(given.firstOffset(), startOffset);
        int index = floor(from);
        if (index < 0) {
            return new Refused(
                    ErrorCode.INVALID_RECORD_STATE,
                    "The records from offset %d on are not in flight.".formatted(from));
        }
        long known = batches.get(floor(given.lastOffset())).lastOffset();
        if (known < given.lastOffset()) {
            return new Refused(
                    ErrorCode.INVALID_REQUEST,
                    "Offset %d is beyond the acquired records."
                            .formatted(Math.max(from, known + 1)));
        }
        for (; index < batches.size(); index++) {
            InFlightBatch batch = batches.get(index);
            if (batch.firstOffset() > given.lastOffset()) {
                break;
            }
            for (Stretch each = batch.stretches(); each != null; each = each.next) {
                if (each.lastOffset < from || each.firstOffset > given.lastOffset()) {
                    continue;
                }
                if (each.state != RecordState.ACQUIRED) {
                    return new Refused(
                            ErrorCode.INVALID_RECORD_STATE,
                            "The record at offset %d is not acquired."
                                    .formatted(Math.max(from, each.firstOffset)));
                }
                if (!each.member.equals(change.member())) {
                    return new Refused(
                            ErrorCode.INVALID_RECORD_STATE,
                            "The record at offset %d is acquired by another member."
                                    .formatted(Math.max(from, each.firstOffset)));
                }
                long first = Math.max(each.firstOffset, from);
                byte type = given.typeOf(first);
                long last = Math.min(given.lastOf(type, first), each.lastOffset);
                if (type == Acknowledgement.RENEW && !config.renewsLocks()) {
                    return new Refused(
                            ErrorCode.INVALID_RECORD_STATE,
                            "Renewing acquisition locks is not enabled for the group.");
                }
                each = each.within(first, last);
                if (type == Acknowledgement.RENEW) {
                    each.lockedUntilMs = nowMs + config.recordLockMs();
                } else {
                    change(each, after(type), change, config);
                }
            }
            batch.join();
        }
        return null;
    }

    private static RecordState after(byte type) {
        return switch (type) {
            case Acknowledgement.ACCEPT -> RecordState.ACKNOWLEDGED;
            case Acknowledgement.RELEASE -> RecordState.AVAILABLE;
            default -> RecordState.ARCHIVED;
        };
    }

    /// A member has gone: others get what it had.
    StateChange release(String member, ShareFetchConfig config) {
        var change = new StateChange(member);
        for (InFlightBatch batch : batches) {
            for (Stretch each = batch.stretches(); each != null; each = each.next) {
                if (each.state == RecordState.ACQUIRED && each.member.equals(member)) {
                    change(each, RecordState.AVAILABLE, change, config);
                }
            }
            batch.join();
        }
        return change;
    }

    /// Begins a change that holds once it is written.
    private void change(
            Stretch records, RecordState state, StateChange change, ShareFetchConfig config) {
        boolean isGivenUp =
                state == RecordState.AVAILABLE
                        && records.deliveryCount >= config.deliveryCountLimit();
        records.state = isGivenUp ? RecordState.ARCHIVED : state;
        records.member = Stretch.NOBODY;
        records.change = change;
        completed += records.state.isFinal() ? records.size() : 0;
        change.add(records);
    }

    /// A change was written, or could not be. Then its records are as they were; those whose lock
    /// has expired meanwhile can be handed out again.
    @SuppressWarnings("ReferenceEquality") // that very change
    void complete(StateChange change, boolean isWritten, ShareFetchConfig config, long nowMs) {
        if (change.isEmpty()) {
            return;
        }
        for (var range : change.batches()) {
            for (int i = Math.max(0, floor(range.firstOffset())); i < batches.size(); i++) {
                InFlightBatch batch = batches.get(i);
                if (batch.firstOffset() > range.lastOffset()) {
                    break;
                }
                for (Stretch each = batch.stretches(); each != null; each = each.next) {
                    if (each.change == change) {
                        each.change = null;
                        if (!isWritten && !each.isArchivedForGood) {
                            takeBack(each, change, config, nowMs);
                        } else {
                            each.lockedUntilMs = 0;
                        }
                        noteAvailable(each);
                    }
                }
                batch.join();
            }
        }
        if (isWritten) {
            advance();
        }
    }

    private void takeBack(
            Stretch records, StateChange change, ShareFetchConfig config, long nowMs) {
        boolean wasFinal = records.state.isFinal();
        if (records.lockedUntilMs > nowMs) {
            records.state = RecordState.ACQUIRED;
            records.member = change.member();
        } else {
            records.state =
                    records.deliveryCount >= config.deliveryCountLimit()
                            ? RecordState.ARCHIVED
                            : RecordState.AVAILABLE;
            records.lockedUntilMs = 0;
        }
        completed +=
                (records.state.isFinal() ? records.size() : 0) - (wasFinal ? records.size() : 0);
    }

    private void noteAvailable(Stretch records) {
        if (records.state == RecordState.AVAILABLE) {
            searchFrom = Math.min(searchFrom, records.firstOffset);
        }
    }

    /// Takes back the records whose locks have expired. Holds at once, whether it can be written or
    /// not.
    StateChange expire(ShareFetchConfig config, long nowMs) {
        var change = new StateChange(Stretch.NOBODY);
        for (InFlightBatch batch : batches) {
            for (Stretch each = batch.stretches(); each != null; each = each.next) {
                if (each.state == RecordState.ACQUIRED && each.lockedUntilMs <= nowMs) {
                    change(each, RecordState.AVAILABLE, change, config);
                    each.change = null;
                    each.lockedUntilMs = 0;
                    noteAvailable(each);
                }
            }
            batch.join();
        }
        return change;
    }

    /// When the next lock expires; [Long#MAX_VALUE] when nothing is acquired.
    long nextExpiryMs() {
        long next = Long.MAX_VALUE;
        for (InFlightBatch batch : batches) {
            for (Stretch each = batch.stretches(); each != null; each = each.next) {
                if (each.state == RecordState.ACQUIRED) {
                    next = Math.min(next, each.lockedUntilMs);
                }
            }
        }
        return next;
    }

    // --- the start
    // ---------------------------------------------------------------------------------

    /// Forgets the records at the start with which nothing is left to do.
    ///
    /// @return whether there were any
    boolean advance() {
        int settled = 0;
        long from = startOffset;
        for (InFlightBatch batch : batches) {
            if (hasUnknown() && batch.lastOffset() >= unknownFrom) {
                break;
            }
            long until = batch.settledUntil();
            long gone = until - Math.max(batch.firstOffset(), startOffset) + 1;
            if (gone > 0) {
                completed -= (int) gone;
                from = until + 1;
            }
            if (until < batch.lastOffset()) {
                break;
            }
            settled++;
        }
        if (settled > 0) {
            batches.subList(0, settled).clear();
            if (batches.isEmpty()) {
                from = Math.max(from, endOffset + 1);
                endOffset = from;
            } else {
                // The log has nothing between them, unless the last leader has not told of it.
                long next = batches.getFirst().firstOffset();
                from = Math.max(from, hasUnknown() ? Math.min(unknownFrom, next) : next);
            }
        }
        boolean moved = from > startOffset;
        startOffset = Math.max(startOffset, from);
        return moved;
    }

    /// The log has lost its first records.
    ///
    /// @return false when the group has gone beyond them already
    boolean onLogStart(long logStartOffset) {
        if (logStartOffset <= startOffset) {
            return false;
        }
        for (InFlightBatch batch : batches) {
            for (Stretch each = batch.stretches(); each != null; each = each.next) {
                long first = Math.max(each.firstOffset, startOffset);
                long last = Math.min(each.lastOffset, logStartOffset - 1);
                if (each.state.isFinal() && first <= last) {
                    completed -= (int) (last - first + 1);
                }
            }
        }
        batches.removeIf(batch -> batch.lastOffset() < logStartOffset);
        archive(startOffset, logStartOffset - 1, null);
        skipUnknown(logStartOffset);
        startOffset = logStartOffset;
        if (batches.isEmpty() || endOffset < startOffset) {
            endOffset = startOffset;
        }
        return true;
    }

    /// The batch with `offset`, or the last one before it; -1 when all begin later.
    private int floor(long offset) {
        int low = 0;
        int high = batches.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (batches.get(middle).firstOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    @Override
    public String toString() {
        return "in flight from %d to %d: %s".formatted(startOffset, endOffset, batches);
    }
}
