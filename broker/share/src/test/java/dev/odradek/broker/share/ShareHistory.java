package dev.odradek.broker.share;

import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Records the deliveries and acknowledgements that the members of a share group observed on one
/// partition, and checks invariants on them. Members know only when they sent a request and when
/// they received the response, so only violations that are provable from those times are reported.
public final class ShareHistory {
    /// The maximum time that an abandoned request can stay in flight.
    private static final long LATE_MS_MAX = 30_000;

    private final String name;
    private final int lockMs;
    private final int deliveriesMax;
    private final Map<Long, RecordHistory> records = new HashMap<>();
    private final List<PossibleConflict> conflicts = new ArrayList<>();
    private final List<Long> lostAtMs = new ArrayList<>();
    private LongPredicate hasReturned = _ -> false;
    private long firstUnsettled;
    private long end;
    private boolean hasStarted;
    private boolean isTruncated;
    // Earlier offsets may precede the start of the group or of the log.
    private long firstExpected;

    /// The invariants that hold regardless of member behavior.
    public enum ShareInvariant implements NamedInvariant {
        /// Two members never hold the same record under the same leader.
        ONE_HOLDER("OneHolderPerRecord"),
        /// A record is never delivered again after a member's accept or reject was confirmed.
        SETTLED_STAYS("SettledRecordsStay"),
        /// No record is delivered more often than the group's delivery limit. A delivery counts
        /// once its release was confirmed to the member.
        DELIVERY_LIMIT("DeliveryLimitKept"),
        /// Every record is delivered until a member settles it or it reaches the delivery limit.
        NOTHING_SKIPPED("NoRecordSkipped");

        private final String invariant;

        ShareInvariant(String invariant) {
            this.invariant = invariant;
        }

        @Override
        public String toString() {
            return invariant;
        }
    }

    /// A request and its response. The leader handled the request between the two times.
    ///
    /// @param session identifies all requests of a member until either side starts a new session
    /// @param epochMin the leader epoch when the request was sent
    /// @param epochMax the leader epoch when the response arrived, or `Integer.MAX_VALUE` if
    ///   unknown
    public record Exchange(
            Object session, long sentMs, long receivedMs, int epochMin, int epochMax) {
        /// Returns whether this exchange certainly came after `other`, on the same or a later
        /// leader.
        private boolean follows(@Nullable Exchange other) {
            return other != null && sentMs > other.receivedMs && epochMin >= other.epochMax;
        }

        private boolean hasLeaderOf(Exchange other) {
            return epochMin == epochMax && other.epochMin == epochMin && other.epochMax == epochMax;
        }
    }

    private static final class RecordHistory {
        private @Nullable Exchange holder;
        private int deliveries;
        private long deliveredMs;
        private @Nullable Exchange released;
        private int deliveriesKept;
        private @Nullable Exchange settled;
        private boolean maybeSettled;
    }

    /// A possible violation: two members hold one record, unless the broker has closed one of their
    /// sessions.
    private static final class PossibleConflict {
        private final long offset;
        private final Exchange first;
        private final Exchange second;
        private boolean firstContinued;
        private boolean secondContinued;

        PossibleConflict(long offset, Exchange first, Exchange second) {
            this.offset = offset;
            this.first = first;
            this.second = second;
        }

        boolean involves(Object session) {
            return first.session.equals(session) || second.session.equals(session);
        }
    }

    /// @param name the group and the partition, for messages
    /// @param lockMs the acquisition lock duration
    /// @param deliveriesMax the delivery count limit
    public ShareHistory(String name, int lockMs, int deliveriesMax) {
        this.name = name;
        this.lockMs = lockMs;
        this.deliveriesMax = deliveriesMax;
    }

    /// Records that the group has a start offset of at most `startOffsetMax`. Only the first call
    /// counts, because the start offset must not be chosen again.
    public void started(LongSupplier startOffsetMax) {
        if (!hasStarted) {
            hasStarted = true;
            deletedBefore(startOffsetMax.getAsLong());
        }
    }

    /// Records that offsets before `offset` may have been deleted from the log.
    public void deletedBefore(long offset) {
        firstExpected = Math.max(firstExpected, offset);
        firstUnsettled = Math.max(firstUnsettled, offset);
    }

    /// Records that the log has lost the records from `offset` on. Their successors must be
    /// delivered.
    ///
    /// @param returned matches the offsets whose lost record another election has brought back
    public void truncatedTo(long offset, LongPredicate returned) {
        hasReturned = returned;
        isTruncated = true;
        records.keySet().removeIf(each -> each >= offset);
        firstUnsettled = Math.min(firstUnsettled, Math.max(offset, firstExpected));
        end = Math.min(end, offset);
    }

    /// Records that a member received the records from `first` to `last`.
    ///
    /// @param deliveries the delivery count that the leader reported
    public void delivered(Exchange by, long first, long last, int deliveries) {
        for (long offset = first; offset <= last; offset++) {
            RecordHistory record = records.computeIfAbsent(offset, _ -> new RecordHistory());
            check(
                    !by.follows(record.settled),
                    ShareInvariant.SETTLED_STAYS,
                    offset,
                    "was delivered again");
            int before = by.follows(record.released) ? record.deliveriesKept : 0;
            check(
                    deliveries > before && deliveries <= deliveriesMax,
                    ShareInvariant.DELIVERY_LIMIT,
                    offset,
                    "was delivered with count %d after count %d (limit %d)"
                            .formatted(deliveries, before, deliveriesMax));
            Exchange holder = record.holder;
            if (holder != null
                    && by.hasLeaderOf(holder)
                    && by.receivedMs < Math.min(holder.sentMs, by.sentMs) + lockMs) {
                conflicts.add(new PossibleConflict(offset, holder, by));
            }
            record.holder = by;
            record.deliveries = deliveries;
            record.deliveredMs = by.sentMs;
            record.maybeSettled |= deliveries == deliveriesMax;
        }
        end = Math.max(end, last + 1);
    }

    /// Records that a member sent an acknowledgement. From now on, another member may acquire the
    /// records.
    public void acknowledgementSent(Object session, long first, long last) {
        for (long offset = first; offset <= last; offset++) {
            RecordHistory record = records.get(offset);
            if (record != null && record.holder != null && record.holder.session.equals(session)) {
                record.holder = null;
            }
        }
    }

    /// Records that a release was confirmed.
    ///
    /// @param deliveries the delivery count with which the member received the records
    public void released(Exchange by, long first, long last, int deliveries) {
        for (long offset = first; offset <= last; offset++) {
            RecordHistory record = records.computeIfAbsent(offset, _ -> new RecordHistory());
            if (deliveries >= record.deliveriesKept) {
                record.released = by;
                record.deliveriesKept = deliveries;
            }
        }
    }

    /// Records that an accept or reject was confirmed.
    public void settled(Exchange by, long first, long last) {
        maybeSettled(first, last);
        for (long offset = first; offset <= last; offset++) {
            records.computeIfAbsent(offset, _ -> new RecordHistory()).settled = by;
        }
    }

    /// Records an accept or reject whose outcome is unknown.
    public void maybeSettled(long first, long last) {
        for (long offset = first; offset <= last; offset++) {
            records.computeIfAbsent(offset, _ -> new RecordHistory()).maybeSettled = true;
        }
    }

    /// Records a fetch whose response was lost, so that the acquired records are unknown.
    public void lost(long nowMs) {
        lostAtMs.add(nowMs);
    }

    /// Records that the broker handled a request as part of a known session.
    public void sessionContinued(Object session, long sentMs) {
        for (PossibleConflict each : conflicts) {
            if (sentMs > each.second.receivedMs) {
                each.firstContinued |= each.first.session.equals(session);
                each.secondContinued |= each.second.session.equals(session);
            }
            check(
                    !each.firstContinued || !each.secondContinued,
                    ShareInvariant.ONE_HOLDER,
                    each.offset,
                    "was delivered in %s while held from %s".formatted(each.second, each.first));
        }
    }

    /// Records that a session has or may have closed, so other members may have acquired its
    /// records.
    public void sessionEnded(Object session) {
        conflicts.removeIf(each -> Exemption.SHARE_SESSION_ENDED.appliesIf(each.involves(session)));
    }

    /// Returns the first offset that the group has not completed, as far as its members know.
    public long firstUnsettled() {
        while (isDone(firstUnsettled)) {
            firstUnsettled++;
        }
        return firstUnsettled;
    }

    private boolean isDone(long offset) {
        RecordHistory record = records.get(offset);
        if ((record != null && record.maybeSettled)
                || Exemption.LOST_RECORD_RETURNED.appliesIf(hasReturned.test(offset))) {
            return true;
        }

        int deliveries = record == null ? 0 : record.deliveries;
        long sinceMs = record == null ? 0 : record.deliveredMs;
        return offset < end
                && Exemption.DELIVERIES_IN_LOST_RESPONSES.appliesIf(
                        deliveries
                                        + lostAtMs.stream()
                                                .filter(ms -> ms + LATE_MS_MAX >= sinceMs)
                                                .count()
                                >= deliveriesMax);
    }

    /// Checks that no record has stopped being delivered although the members had time to fetch it.
    public void checkNothingSkipped(long nowMs) {
        long open = firstUnsettled();
        RecordHistory record = records.get(open);
        check(
                open >= end || (record != null && record.deliveredMs + 2L * lockMs > nowMs),
                ShareInvariant.NOTHING_SKIPPED,
                open,
                "was never settled, although later records were delivered");
    }

    private void check(boolean holds, ShareInvariant invariant, long offset, String what) {
        if (!holds
                && !Exemption.SHARE_OFFSETS_REUSED.appliesIf(
                        isTruncated && invariant != ShareInvariant.NOTHING_SKIPPED)) {
            throw new ViolationException(invariant, "%s: record %d %s", name, offset, what);
        }
    }

    @Override
    public String toString() {
        return "%s, first unsettled offset %d of %d".formatted(name, firstUnsettled(), end);
    }
}
