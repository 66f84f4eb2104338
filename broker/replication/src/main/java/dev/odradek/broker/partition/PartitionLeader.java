package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.IsrProposals.Answer;
import dev.odradek.broker.partition.IsrProposals.Member;
import dev.odradek.broker.partition.IsrProposals.Proposal;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a broker does as the leader of a partition: it watches its followers, has the controller
/// change the in-sync set, and moves the high watermark.
///
/// ```
///            a follower has caught up, or is behind for too long
///   settled -----------------------------------------------------> asked
///      ^  the controller has decided, or newer metadata has come     |
///      +-------------------------------------------------------------+
/// ```
///
/// One change at a time. As long as nobody knows whether the controller has taken a follower in,
/// the high watermark waits for it, too: it could be elected. Source: KIP-497, KIP-841, KIP-966.
@OwnedBy("the partition's lock")
final class PartitionLeader {
    private static final Logger log = LoggerFactory.getLogger(PartitionLeader.class);
    private static final int NONE = -1;

    private final ReplicaContext context;
    private final Followers followers;
    private @Nullable Proposal asked;
    // Whether the controller has answered in a way that leaves open what holds.
    private boolean leftOpen;
    // The partition epoch of an in-sync set that an answer told before the metadata did, where
    // replicas outside of it may be eligible still: one left it, or there were too few to commit.
    // `min.insync.replicas` may have been raised before, of which this broker does not know either:
    // nothing is committed without them until the metadata is there.
    private int toldAhead = NONE;

    /// A change to ask for.
    ///
    /// @param leading what holds until the answer
    record Change(Proposal proposal, Leading leading) {}

    PartitionLeader(ReplicaContext context) {
        this.context = context;
        this.followers = new Followers(context);
    }

    /// A leader epoch begins.
    ///
    /// @param startOffset the log's end
    Leading begin(PartitionRegistration decided, long startOffset) {
        asked = null;
        toldAhead = NONE;
        Leading leading =
                new Leading(
                        decided.leaderEpoch(),
                        context.brokerId(),
                        decided.partitionEpoch(),
                        decided.replicas(),
                        decided.isr(),
                        decided.isr(),
                        startOffset);
        followers.begin(leading, decided);
        return leading;
    }

    /// The controller has changed the partition, and left the leader.
    Leading adapt(PartitionRegistration decided, Leading before) {
        // Metadata that tells what an answer told before says nothing of what was asked since.
        if (decided.partitionEpoch() > before.partitionEpoch()) {
            asked = null;
        }
        if (decided.partitionEpoch() >= toldAhead) {
            toldAhead = NONE;
        }
        Leading leading =
                new Leading(
                        before.epoch(),
                        before.leaderId(),
                        decided.partitionEpoch(),
                        decided.replicas(),
                        decided.isr(),
                        asked == null ? decided.isr() : before.maximalIsr(),
                        before.startOffset());
        followers.adapt(leading, decided);
        if (!decided.isr().containsAll(before.isr())) {
            followers.dismiss(
                    before.isr().stream()
                            .filter(member -> !decided.isr().contains(member))
                            .toList());
        }
        return leading;
    }

    void end() {
        asked = null;
        followers.end();
    }

    /// The log is about to grow.
    void onAppend(long leaderEnd) {
        followers.onAppend(leaderEnd);
    }

    /// Takes note of what a follower has.
    ///
    /// @return why it is refused; NONE when it is not
    ErrorCode onFetch(FollowerFetch fetch, PartitionLog records) {
        FollowerProgress follower = followers.get(fetch.replicaId());
        if (follower == null) {
            // It may know of a reassignment of which this broker does not know yet.
            return fetch.currentLeaderEpoch() >= 0
                    ? ErrorCode.UNKNOWN_LEADER_EPOCH
                    : ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        if (fetch.brokerEpoch() >= 0
                && fetch.brokerEpoch() < context.brokers().epoch(fetch.replicaId())) {
            return ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        long end = records.logEndOffset();
        if (fetch.endOffset() >= records.logStartOffset() && fetch.endOffset() <= end) {
            follower.onFetch(fetch, end, context.clock().monotonicMs());
        }
        return ErrorCode.NONE;
    }

    /// Moves the high watermark to what all have who must, as far as this broker's copy is as
    /// durable as is asked for. With fewer in-sync replicas than are needed nothing is committed
    /// (KIP-966).
    ///
    /// @param leaderEnd the log's end without an append in progress, which may yet owe a flush
    void commit(Leading leading, PartitionLog records, long leaderEnd) {
        if (toldAhead == NONE && !isUnderMinInsync(leading, records)) {
            long settled = Math.min(records.settledOffset(), leaderEnd);
            records.highWatermark(followers.commonEnd(leading, settled, leaderEnd));
        }
    }

    /// The greatest offset below which no replica that is alive has records.
    long lowWatermark(PartitionLog records) {
        return followers.commonStart(records.logStartOffset());
    }

    /// The in-sync followers from which a consumer may read at `offset`, the furthest first.
    List<Integer> holding(Leading leading, long offset) {
        return followers.holding(leading, offset);
    }

    /// Whether followers have caught up that are not in sync yet.
    ///
    /// @return null when there is nothing to ask, or an answer is awaited
    @Nullable Change expand(Leading leading, PartitionLog records) {
        if (asked != null || leading.isr().size() == leading.replicas().size()) {
            return null;
        }
        List<Integer> expanded =
                followers.expanded(leading, records.highWatermark(), records.logEndOffset());
        if (expanded == null) {
            return null;
        }
        log.debug(
                "{}: in-sync replicas {} are to become {}",
                records.topicPartition(),
                leading.isr(),
                expanded);
        return change(
                leading.with(leading.partitionEpoch(), leading.isr(), expanded), expanded, records);
    }

    /// Whether in-sync followers are behind for too long; or an earlier question is still open, and
    /// is to be asked again.
    ///
    /// @param leaderEnd the log's end as of the last [#onAppend]
    @Nullable Change shrink(Leading leading, PartitionLog records, long leaderEnd) {
        if (asked != null) {
            boolean again = leftOpen;
            leftOpen = false;
            return again ? new Change(asked, leading) : null;
        }
        List<Integer> shrunk = followers.shrunk(leading, leaderEnd);
        if (shrunk == null) {
            return null;
        }
        log.debug(
                "{}: in-sync replicas {} are to become {}; the log ends at {}, high watermark {},"
                        + " followers: {}",
                records.topicPartition(),
                leading.isr(),
                shrunk,
                leaderEnd,
                records.highWatermark(),
                followers);
        return change(leading, shrunk, records);
    }

    private Change change(Leading leading, List<Integer> isr, PartitionLog records) {
        List<Member> members = followers.members(isr);
        var proposal =
                new Proposal(
                        records.topicId(),
                        records.topicPartition().partition(),
                        leading.epoch(),
                        leading.partitionEpoch(),
                        members);
        asked = proposal;
        leftOpen = false;
        return new Change(proposal, leading);
    }

    /// The controller has answered.
    ///
    /// @param records of this replica
    /// @return what holds now; null when the answer is of no interest any more, or to be asked for
    ///   again by [#isAsked]
    @Nullable Leading onAnswer(
            Proposal proposal, Answer answer, Leading leading, PartitionLog records) {
        if (!isAsked(proposal)) {
            return null;
        }
        switch (answer.error()) {
            case NONE -> {
                if (answer.leaderEpoch() != leading.epoch()
                        || answer.partitionEpoch() < leading.partitionEpoch()) {
                    leftOpen = true;
                    return null;
                }
                asked = null;
                if (!answer.isr().containsAll(leading.isr())
                        || isUnderMinInsync(leading, records)) {
                    toldAhead = answer.partitionEpoch();
                }
                return leading.with(answer.partitionEpoch(), answer.isr(), answer.isr());
            }
            // The controller says that the partition is as this broker knows it, and so that no
            // controller has taken the change over or will.
            case INELIGIBLE_REPLICA, OPERATION_NOT_ATTEMPTED -> {
                asked = null;
                return leading.with(leading.partitionEpoch(), leading.isr(), leading.isr());
            }
            // It has other news of the partition, or this is its old leader: metadata will tell.
            case UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    FENCED_LEADER_EPOCH,
                    INVALID_UPDATE_VERSION,
                    INVALID_REQUEST,
                    NEW_LEADER_ELECTED -> {
                leftOpen = true;
                return null;
            }
            default -> {
                return null;
            }
        }
    }

    /// Whether an answer to that very proposal is awaited.
    @SuppressWarnings("ReferenceEquality") // a later one may ask for the same
    boolean isAsked(Proposal proposal) {
        return asked == proposal;
    }

    /// Whether the controller has yet to say something that settles it.
    boolean isOpen() {
        return leftOpen;
    }

    static int minInsync(Leading leading, PartitionLog records) {
        return leading.minInsync(records.config().replicas());
    }

    static boolean isUnderMinInsync(Leading leading, PartitionLog records) {
        return leading.isr().size() < minInsync(leading, records);
    }

    /// What a waiter is told whose records are below the high watermark.
    static ErrorCode committed(Leading leading, PartitionLog records) {
        return leading.maximalIsr().size() < minInsync(leading, records)
                ? ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND
                : ErrorCode.NONE;
    }
}
