package dev.odradek.broker.partition;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.IsrProposals.Member;
import dev.odradek.broker.partition.IsrProposals.Proposal;
import dev.odradek.broker.partition.IsrProposals.Result;
import dev.odradek.broker.partition.Leadership.Leading;
import dev.odradek.log.PartitionLog;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The leader logic of a partition: tracks the followers, proposes ISR changes to the controller,
/// and advances the high watermark.
///
/// ```
///            a follower has caught up, lags or is held out as slow
///   stable ------------------------------------------------------> pending
///      ^  the controller has decided, or newer metadata has arrived  |
///      +-------------------------------------------------------------+
/// ```
///
/// Only one ISR change is pending at a time. While an expansion is pending, the high watermark also
/// waits for the joining follower, because it may already be electable. Source: KIP-497, KIP-841,
/// KIP-966.
@OwnedBy("the partition's lock")
final class PartitionLeader {
    private static final Logger log = LoggerFactory.getLogger(PartitionLeader.class);
    private static final int NONE = -1;

    private final ReplicaContext context;
    private final Followers followers;
    private final Handover handover;
    private final FollowerHold hold;
    private @Nullable Proposal pending;
    // Whether the controller's response left the outcome of the pending proposal undetermined.
    private boolean outcomeUnknown;
    // The partition epoch that the metadata must reach before the high watermark advances again, or
    // NONE. It is set when an AlterPartition response reports a new ISR ahead of the metadata, and
    // either a replica has just left the ISR or the previous ISR was too small to commit. Replicas
    // outside the ISR may then still be eligible leaders (ELR), because `min.insync.replicas` may
    // have been raised without this broker knowing yet.
    private int awaitedPartitionEpoch = NONE;

    /// An ISR change to propose.
    ///
    /// @param leading the leadership state until the response arrives
    record Change(Proposal proposal, Leading leading) {
        boolean altersIsr() {
            return proposal.isr().size() != leading.isr().size();
        }
    }

    PartitionLeader(ReplicaContext context) {
        this.context = context;
        this.followers = new Followers(context);
        this.handover = new Handover(followers);
        this.hold = new FollowerHold(context, followers, handover);
    }

    Handover handover() {
        return handover;
    }

    FollowerHold hold() {
        return hold;
    }

    /// Begins a leader epoch at the log end offset.
    Leading begin(PartitionRegistration registration, PartitionLog records) {
        pending = null;
        awaitedPartitionEpoch = NONE;
        Leading leading =
                new Leading(
                        registration.leaderEpoch(),
                        context.brokerId(),
                        registration.partitionEpoch(),
                        registration.replicas(),
                        registration.establishedReplicas(),
                        registration.isr(),
                        registration.isr(),
                        records.logEndOffset());
        followers.begin(leading, registration);
        handover.begin(registration, leading, records);
        hold.begin();
        return leading;
    }

    /// Applies a partition change that keeps the leader epoch.
    Leading update(PartitionRegistration registration, Leading before) {
        // Only a newer partition epoch resolves the pending proposal. Metadata with the same epoch
        // merely repeats the response to an earlier proposal.
        if (registration.partitionEpoch() > before.partitionEpoch()) {
            pending = null;
        }
        if (registration.partitionEpoch() >= awaitedPartitionEpoch) {
            awaitedPartitionEpoch = NONE;
        }
        Leading leading =
                new Leading(
                        before.epoch(),
                        before.leaderId(),
                        registration.partitionEpoch(),
                        registration.replicas(),
                        registration.establishedReplicas(),
                        registration.isr(),
                        pending == null ? registration.isr() : before.maximalIsr(),
                        before.startOffset());
        followers.updateReplicas(leading, registration);
        handover.update(registration);
        if (!registration.isr().containsAll(before.isr())) {
            followers.onRemovedFromIsr(
                    before.isr().stream()
                            .filter(member -> !registration.isr().contains(member))
                            .toList());
        }
        return leading;
    }

    void end() {
        pending = null;
        followers.end();
        handover.end();
        hold.end();
    }

    /// Records that the log is growing beyond `leaderEnd`.
    ///
    /// @return whether [FollowerDelays] must start to watch the partition
    boolean onAppend(Leading leading, long leaderEnd) {
        if (followers.all().isEmpty()) {
            return false;
        }
        long nowMs = context.clock().monotonicMs();
        followers.onAppend(leaderEnd, nowMs);
        return hold.onAppend(leading, nowMs);
    }

    /// Records a follower's fetch position.
    ///
    /// @return the error that rejects the fetch, or NONE
    ErrorCode onFetch(FollowerFetch fetch, PartitionLog records) {
        FollowerProgress follower = followers.get(fetch.replicaId());
        if (follower == null) {
            // The follower may know of a reassignment that this broker has not seen yet.
            return fetch.currentLeaderEpoch() >= 0
                    ? ErrorCode.UNKNOWN_LEADER_EPOCH
                    : ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        // The follower's new process may have fetched before its registration is known here.
        long registeredEpoch = context.brokers().epoch(fetch.replicaId());
        long latestEpoch = Math.max(registeredEpoch, follower.brokerEpoch());
        if (fetch.brokerEpoch() >= 0 && fetch.brokerEpoch() < latestEpoch) {
            return ErrorCode.NOT_LEADER_OR_FOLLOWER;
        }
        long end = records.logEndOffset();
        if (fetch.endOffset() >= records.logStartOffset() && fetch.endOffset() <= end) {
            follower.onFetch(fetch, registeredEpoch, end, context.clock().monotonicMs());
            hold.onFetch();
        }
        return ErrorCode.NONE;
    }

    /// Advances the high watermark to the offset that all required replicas have, limited by the
    /// flush requirements of the leader's own copy. Nothing is committed while the ISR is below
    /// `min.insync.replicas` (KIP-966).
    ///
    /// @param leaderEnd the log end offset excluding any append in progress, which may still
    ///   require a flush
    void commit(Leading leading, PartitionLog records, long leaderEnd) {
        if (awaitedPartitionEpoch == NONE && !isUnderMinInsync(leading, records)) {
            long settled = Math.min(records.committableOffset(), leaderEnd);
            records.highWatermark(followers.minEndOffset(leading, settled, leaderEnd));
        }
    }

    /// Whether the high watermark waits for a follower that is not in the ISR yet.
    boolean isAboutToJoin(int brokerId, long leaderEnd) {
        return followers.isAboutToJoin(brokerId, leaderEnd);
    }

    /// Whether every follower that may be elected has fetched in this epoch, and so has truncated
    /// its log.
    boolean hasIsrFetched(Leading leading) {
        return leading.maximalIsr().stream()
                .map(followers::get)
                .allMatch(follower ->
                        follower == null || follower.endOffset() != FollowerProgress.UNKNOWN);
    }

    /// Returns the greatest offset below which no live replica has records.
    long lowWatermark(PartitionLog records) {
        return followers.lowWatermark(records.logStartOffset());
    }

    /// Returns the in-sync followers from which a consumer may read at `offset`, by descending log
    /// end offset.
    List<InSyncFollower> inSyncWithOffset(Leading leading, long offset, long leaderEnd) {
        return followers.inSyncWithOffset(leading, offset, leaderEnd);
    }

    /// Returns an ISR expansion for the followers that have caught up, or the unchanged ISR if that
    /// reports a finished [Handover].
    ///
    /// @return null if there is nothing to propose yet, or a proposal is pending
    @Nullable Change expand(Leading leading, PartitionLog records) {
        if (pending != null) {
            return null;
        }
        List<Integer> expanded =
                leading.isr().size() == leading.replicas().size()
                        ? null
                        : followers.expandedIsr(
                                leading,
                                records.logStartOffset(),
                                records.highWatermark(),
                                records.logEndOffset());
        List<Integer> isr = expanded == null ? leading.isr() : expanded;
        if (!handover.prepare(leading, isr, records)) {
            return null;
        }
        boolean handsOver = handover.isDue(leading, isr);
        if (expanded == null) {
            return handsOver ? change(leading, isr, true, records) : null;
        }
        log.debug(
                "Expanding ISR from {} to {} for partition {}",
                leading.isr(),
                expanded,
                records.topicPartition());
        ReplicaMoment.ISR_EXPANSION_PROPOSED.reach();
        return change(
                leading.with(leading.partitionEpoch(), leading.isr(), expanded),
                expanded,
                handsOver,
                records);
    }

    /// Returns an ISR shrink for the followers that have lagged for too long or are held out, or a
    /// retry of a proposal with an undetermined outcome; null if there is neither.
    ///
    /// @param leaderEnd the log end offset as of the last [#onAppend]
    @Nullable Change shrink(Leading leading, PartitionLog records, long leaderEnd) {
        if (pending != null) {
            boolean retry = outcomeUnknown;
            outcomeUnknown = false;
            return retry ? new Change(pending, leading) : null;
        }
        List<Integer> shrunk = followers.shrunkIsr(leading, leaderEnd);
        if (shrunk == null) {
            return null;
        }
        log.debug(
                "Shrinking ISR from {} to {} for partition {}. Log end offset: {}, high"
                        + " watermark: {}, followers: {}",
                leading.isr(),
                shrunk,
                records.topicPartition(),
                leaderEnd,
                records.highWatermark(),
                followers);
        ReplicaMoment.ISR_SHRINK_PROPOSED.reach();
        return change(leading, shrunk, false, records);
    }

    private Change change(
            Leading leading, List<Integer> isr, boolean handsOver, PartitionLog records) {
        List<Member> members = followers.members(isr);
        var proposal =
                new Proposal(
                        records.topicId(),
                        records.topicPartition().partition(),
                        leading.epoch(),
                        leading.partitionEpoch(),
                        members,
                        handsOver);
        pending = proposal;
        if (handsOver) {
            ReplicaMoment.HANDOVER_READY.reach();
        }
        outcomeUnknown = false;
        return new Change(proposal, leading);
    }

    /// Applies the controller's response to a proposal.
    ///
    /// @param records the log of this replica
    /// @return the new leadership state; null if the response is obsolete, or if the proposal is
    ///   still pending ([#isPending]) and must be retried
    @Nullable Leading onResult(
            Proposal proposal, Result result, Leading leading, PartitionLog records) {
        if (!isPending(proposal)) {
            return null;
        }
        switch (result.error()) {
            case NONE -> {
                if (result.leaderEpoch() != leading.epoch()
                        || result.partitionEpoch() < leading.partitionEpoch()) {
                    outcomeUnknown = true;
                    return null;
                }
                pending = null;
                ReplicaMoment.ISR_PROPOSAL_CONFIRMED.reach();
                if (proposal.handsOver()) {
                    handover.onDeclined(result.partitionEpoch());
                }
                if (result.partitionEpoch() > leading.partitionEpoch()
                        && (!result.isr().containsAll(leading.isr())
                                || isUnderMinInsync(leading, records))) {
                    awaitedPartitionEpoch = result.partitionEpoch();
                }
                return leading.with(result.partitionEpoch(), result.isr(), result.isr());
            }
            // These errors confirm that the partition state is unchanged, so no controller has
            // applied the change or ever will.
            case INELIGIBLE_REPLICA, OPERATION_NOT_ATTEMPTED -> {
                pending = null;
                ReplicaMoment.ISR_PROPOSAL_REJECTED.reach();
                handover.prepare(leading, leading.isr(), records);
                return leading.with(leading.partitionEpoch(), leading.isr(), leading.isr());
            }
            // The controller has a different partition state, or this broker is no longer the
            // leader. The metadata will resolve it.
            case UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    FENCED_LEADER_EPOCH,
                    INVALID_UPDATE_VERSION,
                    INVALID_REQUEST,
                    NEW_LEADER_ELECTED -> {
                outcomeUnknown = true;
                ReplicaMoment.ISR_PROPOSAL_IN_DOUBT.reach();
                return null;
            }
            default -> {
                return null;
            }
        }
    }

    boolean hasPendingProposal() {
        return pending != null;
    }

    /// Whether this exact proposal is pending.
    @SuppressWarnings("ReferenceEquality") // A later proposal may be equal.
    boolean isPending(Proposal proposal) {
        return pending == proposal;
    }

    /// Whether the last response left the outcome of the pending proposal undetermined.
    boolean isOutcomeUnknown() {
        return outcomeUnknown;
    }

    static int minInsync(Leading leading, PartitionLog records) {
        return leading.minInsync(records.config().replicas());
    }

    static boolean isUnderMinInsync(Leading leading, PartitionLog records) {
        return leading.isr().size() < minInsync(leading, records);
    }

    /// Returns the result for a waiter whose records are below the high watermark.
    static ErrorCode commitResult(Leading leading, PartitionLog records) {
        return leading.maximalIsr().size() < minInsync(leading, records)
                ? ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND
                : ErrorCode.NONE;
    }
}
