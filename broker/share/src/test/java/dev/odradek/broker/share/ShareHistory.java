package dev.odradek.broker.share;

import dev.odradek.sim.ViolationException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// What the members of a share group were given of a partition and what they have made of it, and
/// the laws that follow. Members know only when they asked and when they were answered; what cannot
/// be told from that breaks no law.
public final class ShareHistory {
    /// How long a request may be on its way whose sender has given it up.
    private static final long LATE_MS_MAX = 30_000;

    private final String name;
    private final int lockMs;
    private final int deliveriesMax;
    private final Map<Long, Shared> records = new HashMap<>();
    private final List<Suspicion> suspicions = new ArrayList<>();
    private final List<Long> lostAtMs = new ArrayList<>();
    private long firstOpen;
    private long end;
    private boolean hasBegun;

    /// What holds whatever members do.
    public enum Law {
        /// Two members never have the same record, as long as their leader is the same.
        ONE_HOLDER("OneHolderPerRecord"),
        /// What a member has accepted or rejected is never handed out again once it was told that
        /// this is kept.
        SETTLED_STAYS("SettledRecordsStay"),
        /// No record is handed out more often than the group's settings say. A delivery counts from
        /// when a member was told that its release is kept.
        DELIVERY_LIMIT("DeliveryLimitKept"),
        /// Every record is handed out until somebody has settled it, or its deliveries are used up.
        NOTHING_SKIPPED("NoRecordSkipped");

        private final String invariant;

        Law(String invariant) {
            this.invariant = invariant;
        }

        @Override
        public String toString() {
            return invariant;
        }
    }

    /// A request that a leader has answered: it did so in between.
    ///
    /// @param session the same for all requests of a member until one of both sides begins anew
    /// @param epochMin that of the leader when the request was sent
    /// @param epochMax that of the leader when the answer came; the largest int when it is unknown
    public record Exchange(
            Object session, long sentMs, long answeredMs, int epochMin, int epochMax) {
        /// Whether it surely came after another, to the same leader or a later one.
        private boolean follows(@Nullable Exchange other) {
            return other != null && sentMs > other.answeredMs && epochMin >= other.epochMax;
        }

        private boolean hasLeaderOf(Exchange other) {
            return epochMin == epochMax && other.epochMin == epochMin && other.epochMax == epochMax;
        }
    }

    private static final class Shared {
        private @Nullable Exchange holder;
        private int deliveries;
        private long deliveredMs;
        private @Nullable Exchange released;
        private int deliveriesKept;
        private @Nullable Exchange settled;
        private boolean maybeSettled;
    }

    /// Two members have a record, unless the broker has taken a session of theirs for ended.
    private static final class Suspicion {
        private final long offset;
        private final Exchange first;
        private final Exchange second;
        private boolean firstGoesOn;
        private boolean secondGoesOn;

        Suspicion(long offset, Exchange first, Exchange second) {
            this.offset = offset;
            this.first = first;
            this.second = second;
        }

        boolean isOf(Object session) {
            return first.session.equals(session) || second.session.equals(session);
        }
    }

    /// @param name of the group and the partition
    /// @param lockMs how long a member has a record
    /// @param deliveriesMax how often it is handed out
    public ShareHistory(String name, int lockMs, int deliveriesMax) {
        this.name = name;
        this.lockMs = lockMs;
        this.deliveriesMax = deliveriesMax;
    }

    /// The group has its start offset, which is at most `startOffsetMax`. Only the first call
    /// counts: the start offset must not be chosen again.
    public void begun(LongSupplier startOffsetMax) {
        if (!hasBegun) {
            hasBegun = true;
            firstOpen = Math.max(firstOpen, startOffsetMax.getAsLong());
        }
    }

    /// The records before `offset` may be deleted from the log.
    public void deletedBefore(long offset) {
        firstOpen = Math.max(firstOpen, offset);
    }

    /// A member has got the records from `first` to `last`.
    ///
    /// @param deliveries how often they were handed out, as the leader says
    public void handedOut(Exchange by, long first, long last, int deliveries) {
        for (long offset = first; offset <= last; offset++) {
            Shared record = records.computeIfAbsent(offset, _ -> new Shared());
            check(!by.follows(record.settled), Law.SETTLED_STAYS, offset, "is handed out again");
            int before = by.follows(record.released) ? record.deliveriesKept : 0;
            check(
                    deliveries > before && deliveries <= deliveriesMax,
                    Law.DELIVERY_LIMIT,
                    offset,
                    "is handed out for the %d. time after %d, of at most %d"
                            .formatted(deliveries, before, deliveriesMax));
            Exchange holder = record.holder;
            if (holder != null
                    && by.hasLeaderOf(holder)
                    && by.answeredMs < Math.min(holder.sentMs, by.sentMs) + lockMs) {
                suspicions.add(new Suspicion(offset, holder, by));
            }
            record.holder = by;
            record.deliveries = deliveries;
            record.deliveredMs = by.sentMs;
            record.maybeSettled |= deliveries == deliveriesMax;
        }
        end = Math.max(end, last + 1);
    }

    /// A member tells what it has made of records: from now on they may be another's.
    public void givenBack(Object session, long first, long last) {
        for (long offset = first; offset <= last; offset++) {
            Shared record = records.get(offset);
            if (record != null && record.holder != null && record.holder.session.equals(session)) {
                record.holder = null;
            }
        }
    }

    /// It was told that its release of them is kept.
    ///
    /// @param deliveries as it was told when it got them
    public void released(Exchange by, long first, long last, int deliveries) {
        for (long offset = first; offset <= last; offset++) {
            Shared record = records.computeIfAbsent(offset, _ -> new Shared());
            if (deliveries >= record.deliveriesKept) {
                record.released = by;
                record.deliveriesKept = deliveries;
            }
        }
    }

    /// It was told that it is kept that they are accepted, or rejected.
    public void settled(Exchange by, long first, long last) {
        maybeSettled(first, last);
        for (long offset = first; offset <= last; offset++) {
            records.computeIfAbsent(offset, _ -> new Shared()).settled = by;
        }
    }

    /// Nobody knows what has become of that.
    public void maybeSettled(long first, long last) {
        for (long offset = first; offset <= last; offset++) {
            records.computeIfAbsent(offset, _ -> new Shared()).maybeSettled = true;
        }
    }

    /// A member has no answer to a fetch, and does not know what it was given.
    public void lost(long nowMs) {
        lostAtMs.add(nowMs);
    }

    /// The broker has answered a request as one of a session that it knows.
    public void goesOn(Object session, long sentMs) {
        for (Suspicion each : suspicions) {
            if (sentMs > each.second.answeredMs) {
                each.firstGoesOn |= each.first.session.equals(session);
                each.secondGoesOn |= each.second.session.equals(session);
            }
            check(
                    !each.firstGoesOn || !each.secondGoesOn,
                    Law.ONE_HOLDER,
                    each.offset,
                    "is handed out by %s, and held by %s".formatted(each.second, each.first));
        }
    }

    /// A session has ended, or may have: others may have got what its member had.
    public void ended(Object session) {
        suspicions.removeIf(each -> each.isOf(session));
    }

    /// The first record that the group is not done with, for all that its members know.
    public long firstOpen() {
        while (isDone(firstOpen)) {
            firstOpen++;
        }
        return firstOpen;
    }

    private boolean isDone(long offset) {
        Shared record = records.get(offset);
        if (record != null && record.maybeSettled) {
            return true;
        }
        // Each lost answer may have been a delivery.
        int deliveries = record == null ? 0 : record.deliveries;
        long sinceMs = record == null ? 0 : record.deliveredMs;
        return offset < end
                && deliveries + lostAtMs.stream().filter(ms -> ms + LATE_MS_MAX >= sinceMs).count()
                        >= deliveriesMax;
    }

    /// Finds a record that nobody gets any more, though members had the time to ask for it.
    public void checkNothingSkipped(long nowMs) {
        long open = firstOpen();
        Shared record = records.get(open);
        check(
                open >= end || (record != null && record.deliveredMs + 2L * lockMs > nowMs),
                Law.NOTHING_SKIPPED,
                open,
                "is never settled, and later ones were handed out");
    }

    private void check(boolean holds, Law law, long offset, String what) {
        if (!holds) {
            throw new ViolationException(law.toString(), "%s: record %d %s", name, offset, what);
        }
    }

    @Override
    public String toString() {
        return "%s, open from %d of %d".formatted(name, firstOpen(), end);
    }
}
