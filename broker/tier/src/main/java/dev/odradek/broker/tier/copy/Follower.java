package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.TierCoverage;

/// Learns from the catalog how far the leader has copied, so that the replica may delete those
/// records locally.
@OwnedBy("the tier queue")
final class Follower implements TierRole {
    private final Term term;
    private final EpochRecovery epochRecovery;

    Follower(Term term) {
        this.term = term;
        this.epochRecovery = new EpochRecovery(term);
    }

    @Override
    public void update() {
        RemoteSegments segments = term.context().catalog().segments(term.id());
        if (segments == null) {
            return;
        }
        long stableOffset = term.log().lastStableOffset();
        TierCoverage coverage = term.coverage(segments);
        if (epochRecovery.startIfNeeded(coverage)) {
            return;
        }
        long tiered = coverage.lastTieredOffset(term.log().tiering().lastTieredOffset());
        term.log().tiering().tieredUpTo(tiered, coverage.epochs());

        // A segment may count only after the replica has fetched the later epochs in it.
        CountedSegment next =
                segments.containing(
                        Math.max(tiered + 1, coverage.localStartOffset()), coverage.epochs());
        if (next != null && !next.isComplete() && stableOffset <= next.segment().endOffset()) {
            term.alarm().atStableOffset(next.segment().endOffset() + 1);
        }
    }
}
