package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.remote.ExpiryPlan;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.log.remote.TierCoverage;
import dev.odradek.log.retain.RetentionConfig;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies retention to the remote segments of a leader, and deletes those that its log no longer
/// needs. Retention only raises the log start offset; deletion follows from that offset, whatever
/// has raised it. Orphans above that offset are deleted only by `retention.ms`.
@OwnedBy("the tier queue")
final class Expirer {
    private static final Logger log = LoggerFactory.getLogger(Expirer.class);

    /// A plan with the inputs that it stays valid for, until one of its limits is reached.
    private record Planned(
            long startOffset, long lastTieredOffset, ExpiryPlan.Limits limits, ExpiryPlan plan) {}

    private final Term term;
    private final CopyContext context;
    private final LeaderLogStart logStart;
    private final Set<Uuid> watchedCopies = new HashSet<>();
    private @Nullable Planned planned;
    private boolean isSecuring;
    private long expiredUntil;

    // Metrics read this on other threads.
    private volatile long planningMs;

    Expirer(Term term, LeaderLogStart logStart) {
        this.term = term;
        this.context = term.context();
        this.logStart = logStart;
    }

    /// Returns how long the latest application of retention took.
    long planningMs() {
        return planningMs;
    }

    /// Returns the log start offset that retention has last requested, or 0.
    long expiredUntil() {
        return expiredUntil;
    }

    /// @param carrier the segment with the [StoredLogStart], or null. It is deleted last, so that a
    ///   restore never finds the others without it
    void update(
            TierCoverage coverage,
            long lastTieredOffset,
            List<RemoteSegment> orphans,
            @Nullable RemoteSegment carrier) {
        // A deposed leader may have deleted remote records after this one took over.
        long firstAvailable = Math.min(coverage.recordedStartOffset(), coverage.localStartOffset());
        long retainedFrom = retainedFrom(coverage, lastTieredOffset);
        if (firstAvailable > retainedFrom) {
            logStart.skipDeleted(firstAvailable);
        } else if (retainedFrom > coverage.startOffset()) {
            expiredUntil = retainedFrom;
            logStart.raise(retainedFrom);
        }
        deleteObsolete(coverage, orphans, carrier);
        coverage.segments().unfinished().forEach(this::watchIfAbandoned);
    }

    private long retainedFrom(TierCoverage coverage, long lastTieredOffset) {
        RetentionConfig retention = term.log().config().retention();
        if (!retention.enabled()) {
            return coverage.startOffset();
        }
        var limits = new ExpiryPlan.Limits(retention.retentionMs(), retention.retentionBytes());
        long untieredBytes =
                limits.bytes() < 0 ? 0 : term.log().tiering().bytesAfter(lastTieredOffset);
        long nowMs = context.clock().wallMs();
        Planned last = planned;
        if (last == null
                || last.startOffset() != coverage.startOffset()
                || last.lastTieredOffset() != lastTieredOffset
                || !last.limits().equals(limits)
                || last.plan().nextExpiryMs() <= nowMs
                || last.plan().nextExpiryBytes() <= untieredBytes) {
            long beginMs = context.clock().monotonicMs();
            var plan = ExpiryPlan.of(coverage, lastTieredOffset, untieredBytes, limits, nowMs);
            planningMs = context.clock().monotonicMs() - beginMs;
            last = new Planned(coverage.startOffset(), lastTieredOffset, limits, plan);
            planned = last;
        }
        term.alarm().atTime(last.plan().nextExpiryMs());
        term.alarm().afterBytes(last.plan().nextExpiryBytes() - untieredBytes);
        return last.plan().startOffset();
    }

    /// Orphans expire in the order of their offsets, so that the rest has no gap if a replica that
    /// still has their records is elected.
    private List<RemoteSegment> expiredOrphans(TierCoverage coverage, List<RemoteSegment> orphans) {
        RetentionConfig retention = term.log().config().retention();
        EpochEntry earliest = coverage.epochs().earliest();
        if (!retention.enabled() || earliest == null) {
            return List.of();
        }
        List<RemoteSegment> expired = new ArrayList<>();
        for (RemoteSegment orphan : orphans) {
            if (orphan.epochs().getLast().epoch() >= earliest.epoch()) {
                // It may continue records that the log still retains.
                break;
            }
            long expiryMs = ExpiryPlan.expiryMs(orphan, retention.retentionMs());
            if (expiryMs > context.clock().wallMs()) {
                term.alarm().atTime(expiryMs);
                break;
            }
            expired.add(orphan);
        }
        return expired;
    }

    private void deleteObsolete(
            TierCoverage coverage, List<RemoteSegment> orphans, @Nullable RemoteSegment carrier) {
        if (isSecuring || term.work().deletions().hasBacklog()) {
            return;
        }
        List<RemoteSegment> obsolete = new ArrayList<>(coverage.obsolete());
        if (obsolete.size() > 1) {
            obsolete.remove(carrier);
        }
        obsolete.addAll(expiredOrphans(coverage, orphans));
        obsolete.removeIf(segment -> !term.work().isUnattended(segment));
        if (obsolete.isEmpty()) {
            return;
        }
        isSecuring = true;
        logStart.whenSecured(
                coverage.startOffset(),
                () -> {
                    isSecuring = false;
                    log.info(
                            "Deleting {} remote segments of {}, whose log start offset is {}",
                            obsolete.size(),
                            term.id(),
                            coverage.startOffset());
                    obsolete.forEach(each -> term.work().deletions().add(each, term::isCurrent));
                    term.wake();
                });
    }

    /// Deletes an unfinished copy once another has replaced it, and its writer has had the settling
    /// time; see [SegmentCopy].
    private void watchIfAbandoned(RemoteSegment copy) {
        if (copy.state() != SegmentState.COPY_STARTED
                || !term.work().isUnattended(copy)
                || mayBeNeeded(copy)
                || !watchedCopies.add(copy.id())) {
            return;
        }
        BooleanSupplier isAbandoned =
                () ->
                        term.isCurrent()
                                && context.listingFor(copy) instanceof RemoteSegments listed
                                && listed.stateOf(copy) == SegmentState.COPY_STARTED
                                && !mayBeNeeded(copy);
        Runnable delete =
                () -> {
                    watchedCopies.remove(copy.id());
                    if (isAbandoned.getAsBoolean()) {
                        log.info(
                                "Deleting remote {}, which broker {} did not finish copying",
                                copy,
                                copy.brokerId());
                        term.work().deletions().add(copy, isAbandoned);
                    }
                };
        context.queue()
                .schedule(
                        context.settings().settleMs(),
                        () -> {
                            if (isAbandoned.getAsBoolean()) {
                                context.barrier().afterCatchUp(delete);
                            } else {
                                watchedCopies.remove(copy.id());
                            }
                        });
    }

    /// Whether the log has offsets of an unfinished copy that no finished copy has. The record of
    /// its completion may be lost, or may still arrive just before that of its deletion. Replicas
    /// that have read it delete their local segments.
    private boolean mayBeNeeded(RemoteSegment copy) {
        RemoteSegments segments = context.catalog().segments(term.id());
        if (segments == null) {
            return true;
        }
        TierCoverage now = term.coverage(segments);

        var afterLocalRetention =
                new TierCoverage(
                        segments,
                        now.epochs(),
                        now.startOffset(),
                        now.endOffset(),
                        now.endOffset());
        return afterLocalRetention.firstGap(copy.startOffset(), copy.endOffset() + 1) != null;
    }
}
