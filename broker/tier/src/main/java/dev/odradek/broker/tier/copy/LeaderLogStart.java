package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.broker.partition.Partition;
import dev.odradek.wire.ErrorCode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raises the log start offset of a leader, and secures it before remote segments below it are
/// deleted.
@OwnedBy("the tier queue")
final class LeaderLogStart {
    private static final Logger log = LoggerFactory.getLogger(LeaderLogStart.class);

    private static final long POLL_MS = 50;
    private static final long POLL_MS_MAX = 1_000;

    private final Term term;
    private final CopyContext context;
    private boolean isRaising;

    LeaderLogStart(Term term) {
        this.term = term;
        this.context = term.context();
    }

    /// Raises the log start offset, and then wakes the partition. Does nothing while an earlier
    /// call is in progress.
    void raise(long offset) {
        if (isRaising) {
            return;
        }
        isRaising = true;
        makeDurable(
                offset,
                context.queue().newBackoff(),
                () -> {
                    isRaising = false;
                    term.wake();
                });
    }

    /// Like [#raise], for records that another leader has deleted.
    void skipDeleted(long offset) {
        if (!isRaising) {
            log.warn(
                    "Raising the log start offset of {} from {} to {}, because the remote log"
                            + " metadata lists no earlier records. Another leader has deleted them",
                    term.id(),
                    term.log().logStartOffset(),
                    offset);
            raise(offset);
        }
    }

    /// Runs `task` when no later leader can need the records below `offset`, and this broker is
    /// confirmed to be the leader. It does not run if the term ends first.
    ///
    /// The offset must survive a restart of this broker, and the followers must have it: one that
    /// became the leader without it would offer records that no longer exist.
    void whenSecured(long offset, Runnable task) {
        Runnable confirmed =
                () -> {
                    if (term.isCurrent()) {
                        task.run();
                    }
                };
        makeDurable(
                offset,
                context.queue().newBackoff(),
                () ->
                        awaitFollowers(
                                offset,
                                context.clock().monotonicMs(),
                                0,
                                () -> context.barrier().afterCatchUp(confirmed)));
    }

    private void makeDurable(long offset, ExponentialBackoff backoff, Runnable next) {
        if (!term.isCurrent()) {
            return;
        }
        Partition replica = term.replica();
        int epoch = replica.leadership().epoch();
        Runnable retry =
                () ->
                        context.queue()
                                .schedule(
                                        context.queue().delayMs(backoff),
                                        () -> makeDurable(offset, backoff, next));
        // The high watermark of a new leader may be below the offset for a moment.
        context.queue()
                .await(
                        TierQueue.call(context.disk(), () -> raiseAsLeader(replica, epoch, offset)),
                        isRaised -> (isRaised ? next : retry).run(),
                        failure -> {
                            if (term.isCurrent()) {
                                context.queue()
                                        .report("raising the log start offset", term.id(), failure);
                                retry.run();
                            }
                        });
    }

    private static boolean raiseAsLeader(Partition replica, int epoch, long offset) {
        return replica.checkLeader(epoch) == ErrorCode.NONE
                && replica.read(log -> log.tiering().raiseLogStart(offset));
    }

    /// A follower that has not fetched for twice the permitted lag has left the ISR. If it is
    /// elected anyway, it takes the log start offset from the catalog.
    private void awaitFollowers(long offset, long sinceMs, int polls, Runnable next) {
        if (!term.isCurrent()) {
            return;
        }
        long waitedMs = context.clock().monotonicMs() - sinceMs;
        if (term.replica().lowWatermark() >= offset
                || waitedMs / 2 >= context.settings().replicaLagMaxMs()) {
            TierMoment.REMOTE_LOG_START_SECURED.reach();
            next.run();
        } else {
            context.queue()
                    .schedule(
                            ExponentialBackoff.delayMs(POLL_MS, polls, POLL_MS_MAX),
                            () -> awaitFollowers(offset, sinceMs, polls + 1, next));
        }
    }
}
