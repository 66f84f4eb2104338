package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.log.ClosedSegment;
import dev.odradek.log.NextCopy;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.TieringConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Copies the closed segments of a leader, oldest first and one at a time.
@OwnedBy("the tier queue")
final class Copier {
    private static final RateLimitedLog warnings =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(Copier.class));

    /// The state of the log in which it was asked for a segment.
    ///
    /// @param newerBytes the size of the segments after the one with `fromOffset`
    private record Request(
            long fromOffset, long stableOffset, long newerBytes, TieringConfig config) {}

    /// A request that the log has declined. It is not repeated until the reason may have passed.
    private record Declined(Request request, NextCopy.NotYet reason) {}

    private final Term term;
    private final CopyContext context;
    private final ExponentialBackoff backoff;
    private boolean isBusy;
    private @Nullable Declined declined;

    Copier(Term term) {
        this.term = term;
        this.context = term.context();
        this.backoff = context.queue().newBackoff();
    }

    void update() {
        PartitionLog log = term.log();
        if (isBusy || !log.config().tiering().copies()) {
            return;
        }
        Request request = request();
        if (request.fromOffset() >= log.activeSegmentBaseOffset() || mustWait(request)) {
            return;
        }
        declined = null;
        isBusy = true;
        context.copies().slots().acquire(this::lease);
    }

    private Request request() {
        PartitionLog log = term.log();
        long from = Math.max(log.tiering().lastTieredOffset() + 1, log.localStartOffset());
        return new Request(
                from,
                log.lastStableOffset(),
                log.tiering().bytesAfter(from),
                log.config().tiering());
    }

    /// Sets the alarm for the event that ends the wait.
    private boolean mustWait(Request now) {
        Declined last = declined;
        if (last == null
                || last.request().fromOffset() != now.fromOffset()
                || !last.request().config().equals(now.config())) {
            return false;
        }
        return switch (last.reason().reason()) {
            case DISABLED, ACTIVE_SEGMENT -> false;
            case NO_LEADER_EPOCH -> true;
            case UNSTABLE -> {
                term.alarm().atStableOffset(now.stableOffset() + 1);
                yield now.stableOffset() == last.request().stableOffset();
            }
            case COPY_LAG -> {
                long lagBytes = now.config().copyLagBytes();
                long missingBytes = lagBytes < 0 ? Long.MAX_VALUE : lagBytes - now.newerBytes();
                term.alarm().afterBytes(missingBytes);
                term.alarm().atTime(last.reason().dueMs());
                yield missingBytes > 0 && isTooRecent(last.reason().dueMs(), now.config());
            }
        };
    }

    /// Whether the segment is younger than the copy lag. After the clock is set back, its timestamp
    /// may be in the future, which makes it due.
    private boolean isTooRecent(long dueMs, TieringConfig config) {
        long nowMs = context.clock().wallMs();
        return nowMs < dueMs && (config.copyLagMs() < 0 || dueMs - config.copyLagMs() <= nowMs);
    }

    private void lease() {
        if (!term.isCurrent()) {
            context.copies().slots().release();
            return;
        }
        Request request = request();
        context.queue()
                .await(
                        TierQueue.call(
                                context.disk(),
                                () -> context.leases().open(term.replica(), request.fromOffset())),
                        next -> onLease(request, next),
                        failure -> {
                            context.copies().slots().release();
                            if (term.isCurrent()) {
                                context.queue().report("preparing a copy", term.id(), failure);
                                onEnd(SegmentCopy.Outcome.FAILED);
                            }
                        });
    }

    private void onLease(Request request, NextCopy next) {
        switch (next) {
            case ClosedSegment segment -> new SegmentCopy(term, segment, this::onEnd).start();
            case NextCopy.NotYet reason -> {
                context.copies().slots().release();
                if (reason.reason() == NextCopy.Reason.NO_LEADER_EPOCH) {
                    warnings.warn(() ->
                            ("Cannot copy the segment of %s at offset %d to remote storage,"
                                            + " because its records have no leader epoch. Copying"
                                            + " continues once retention has deleted it")
                                    .formatted(term.id(), request.fromOffset()));
                }
                declined = new Declined(request, reason);
                resume();
            }
        }
    }

    private void onEnd(SegmentCopy.Outcome outcome) {
        switch (outcome) {
            case FINISHED -> {
                backoff.onSuccess();
                resume();
            }
            case FAILED -> context.queue().schedule(context.queue().delayMs(backoff), this::resume);
            case REJECTED -> {} // As in Kafka, the copier stays busy for the rest of the term.
        }
    }

    private void resume() {
        isBusy = false;
        term.wake();
    }
}
