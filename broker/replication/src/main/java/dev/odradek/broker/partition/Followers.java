package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.PartitionRegistration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a leader knows of its followers, and what follows from it: how far the high watermark may
/// go, who is to join the in-sync set, who is to leave it.
@OwnedBy("the partition's lock")
final class Followers {
    private final ReplicaContext context;
    private List<FollowerProgress> all = List.of();

    Followers(ReplicaContext context) {
        this.context = context;
    }

    /// A leader epoch begins: nothing is known of anybody, and who is in sync has time to show it.
    void begin(Leadership.Leading leading, PartitionRegistration decided) {
        all = List.of();
        adapt(leading, decided);
    }

    /// The replicas may be others; what is known of those that stay is kept.
    void adapt(Leadership.Leading leading, PartitionRegistration decided) {
        long nowMs = context.clock().monotonicMs();
        List<FollowerProgress> adapted = new ArrayList<>(leading.replicas().size());
        for (int replica : leading.replicas()) {
            if (replica != context.brokerId()) {
                FollowerProgress known = get(replica);
                long caughtUpMs =
                        leading.isr().contains(replica) ? nowMs : FollowerProgress.LONG_AGO_MS;
                FollowerProgress follower =
                        known == null ? new FollowerProgress(replica, caughtUpMs) : known;
                follower.liesIn(decided.directory(replica));
                adapted.add(follower);
            }
        }
        all = adapted;
    }

    /// The controller has taken these out of the in-sync set: nobody waits for them any longer,
    /// until they show that they keep up.
    void dismiss(List<Integer> gone) {
        for (FollowerProgress follower : all) {
            if (gone.contains(follower.brokerId())) {
                follower.dismiss();
            }
        }
    }

    void end() {
        all = List.of();
    }

    /// @return null when `brokerId` is no follower
    @Nullable FollowerProgress get(int brokerId) {
        for (FollowerProgress follower : all) {
            if (follower.brokerId() == brokerId) {
                return follower;
            }
        }
        return null;
    }

    /// The log is about to grow beyond `leaderEnd`.
    void onAppend(long leaderEnd) {
        if (!all.isEmpty()) {
            long nowMs = context.clock().monotonicMs();
            for (FollowerProgress follower : all) {
                follower.onAppend(leaderEnd, nowMs);
            }
        }
    }

    /// Up to where everybody has the records who must: the in-sync replicas, those that the
    /// controller is asked to take in, and those that are about to be.
    ///
    /// @param ownOffset up to where this broker's own copy counts
    /// @param leaderEnd the log's end
    long commonEnd(Leadership.Leading leading, long ownOffset, long leaderEnd) {
        long common = ownOffset;
        for (FollowerProgress follower : all) {
            if (follower.endOffset() < common
                    && (leading.maximalIsr().contains(follower.brokerId())
                            || isAboutToJoin(follower, leaderEnd))) {
                common = follower.endOffset();
            }
        }
        return common;
    }

    /// One that is not eligible must not hold the high watermark back (KAFKA-15021).
    private boolean isAboutToJoin(FollowerProgress follower, long leaderEnd) {
        return follower.isCaughtUp(
                        leaderEnd, context.clock().monotonicMs(), context.lagMsMax().getAsLong())
                && follower.isEligible(context.brokers());
    }

    /// The greatest offset below which no replica that is alive has records.
    long commonStart(long ownStart) {
        long common = ownStart;
        for (FollowerProgress follower : all) {
            if (follower.startOffset() < common && context.brokers().isAlive(follower.brokerId())) {
                common = follower.startOffset();
            }
        }
        return common;
    }

    /// The in-sync followers that have `offset`, the furthest first.
    List<Integer> holding(Leadership.Leading leading, long offset) {
        return all.stream()
                .filter(follower ->
                        leading.isr().contains(follower.brokerId())
                                && follower.endOffset() >= offset
                                && follower.startOffset() <= offset)
                .sorted(
                        Comparator.comparingLong(FollowerProgress::endOffset)
                                .thenComparingLong(FollowerProgress::caughtUpMs)
                                .reversed())
                .map(FollowerProgress::brokerId)
                .toList();
    }

    /// The in-sync set with those who have reached the high watermark and this epoch's start
    /// (KAFKA-7128), and are not about to fall out of it again.
    ///
    /// @return null when nobody is to join
    @Nullable List<Integer> expanded(
            Leadership.Leading leading, long highWatermark, long leaderEnd) {
        List<Integer> expanded = null;
        for (FollowerProgress follower : all) {
            if (follower.endOffset() >= highWatermark
                    && follower.endOffset() >= leading.startOffset()
                    && !leading.isr().contains(follower.brokerId())
                    && isAboutToJoin(follower, leaderEnd)) {
                expanded = expanded == null ? new ArrayList<>(leading.isr()) : expanded;
                expanded.add(follower.brokerId());
            }
        }
        return expanded;
    }

    /// The in-sync set without those who are behind for too long.
    ///
    /// @return null when nobody is to leave
    @Nullable List<Integer> shrunk(Leadership.Leading leading, long leaderEnd) {
        long nowMs = context.clock().monotonicMs();
        long lagMsMax = context.lagMsMax().getAsLong();
        List<Integer> shrunk = null;
        for (FollowerProgress follower : all) {
            if (leading.isr().contains(follower.brokerId())
                    && !follower.isCaughtUp(leaderEnd, nowMs, lagMsMax)) {
                shrunk = shrunk == null ? new ArrayList<>(leading.isr()) : shrunk;
                shrunk.remove((Integer) follower.brokerId());
            }
        }
        return shrunk;
    }

    /// The members of a set with the epochs of their brokers, as the controller wants to check
    /// them.
    List<IsrProposals.Member> members(List<Integer> isr) {
        List<IsrProposals.Member> members = new ArrayList<>(isr.size());
        for (int member : isr) {
            FollowerProgress follower = get(member);
            members.add(
                    new IsrProposals.Member(
                            member,
                            follower == null
                                    ? context.brokers().epoch(member)
                                    : follower.brokerEpoch()));
        }
        return members;
    }

    /// Where the followers are, for a log line.
    @Override
    public String toString() {
        var text = new StringBuilder();
        for (FollowerProgress follower : all) {
            text.append(text.isEmpty() ? "" : ", ")
                    .append(follower.brokerId())
                    .append(" at ")
                    .append(follower.endOffset());
        }
        return text.toString();
    }
}
