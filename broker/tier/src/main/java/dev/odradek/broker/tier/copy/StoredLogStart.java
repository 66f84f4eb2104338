package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.broker.tier.store.Ownership;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.log.remote.TierCoverage;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the log start offset of a leader to the store while that has earlier records, so that a
/// restore leaves them out. The offset is stored with a segment, and is deleted with it. It
/// therefore never applies to other records that reuse the offsets after an unclean election.
@OwnedBy("the tier queue")
final class StoredLogStart {
    private record Mark(RemoteSegment segment, long offset) {}

    private final Term term;
    private final CopyContext context;
    private final ExponentialBackoff backoff;
    private @Nullable Mark written;
    private boolean isBusy;

    StoredLogStart(Term term) {
        this.term = term;
        this.context = term.context();
        this.backoff = context.queue().newBackoff();
    }

    /// @param expiredUntil the offset to which this leader's retention has raised the log start.
    ///   Segments that have expired as a whole are only deleted, which saves the requests
    /// @return the segment with which the offset is stored, or null
    @Nullable RemoteSegment update(TierCoverage coverage, long expiredUntil) {
        long offset = coverage.startOffset();
        Collection<RemoteSegment> candidates =
                offset == expiredUntil ? straddling(coverage) : coverage.segments().all();
        List<RemoteSegment> earlier =
                candidates.stream()
                        .takeWhile(each -> each.startOffset() < offset)
                        .filter(each -> each.state() == SegmentState.COPY_FINISHED)
                        .toList();
        RemoteSegment carrier = earlier.isEmpty() ? null : carrier(coverage, earlier);
        if (carrier == null) {
            return null;
        }
        var mark = new Mark(carrier, offset);
        if (!isBusy && !mark.equals(written)) {
            isBusy = true;
            context.deletes().slots().acquire(() -> write(mark));
        }
        return carrier;
    }

    /// Returns the finished copies with records on both sides of the log start offset.
    private static List<RemoteSegment> straddling(TierCoverage coverage) {
        long offset = coverage.startOffset();
        return coverage.segments().finishedAt(offset).stream()
                .filter(each -> each.startOffset() < offset && each.endOffset() >= offset)
                .toList();
    }

    /// Returns the first segment that stays, or else the last that awaits its deletion. Borrowed
    /// segments do not qualify, because their owner may retain the records.
    private static @Nullable RemoteSegment carrier(
            TierCoverage coverage, List<RemoteSegment> earlier) {
        for (CountedSegment each :
                coverage.segments().from(coverage.startOffset(), coverage.epochs())) {
            if (Ownership.of(each.segment()) == Ownership.OWNED) {
                return each.segment();
            }
        }
        return earlier.stream()
                .filter(each ->
                        Ownership.of(each) == Ownership.OWNED
                                && each.endOffset() < coverage.startOffset())
                .max(Comparator.comparingLong(RemoteSegment::endOffset))
                .orElse(null);
    }

    /// Also runs after the term, because the partition may get no other leader.
    private void write(Mark mark) {
        context.queue()
                .await(
                        TierQueue.call(
                                context.deletes().pool(),
                                () -> {
                                    context.store().markLogStart(mark.segment(), mark.offset());
                                    return mark;
                                }),
                        _ -> {
                            context.deletes().slots().release();
                            written = mark;
                            backoff.onSuccess();
                            resume();
                        },
                        failure -> {
                            context.deletes().slots().release();
                            context.queue()
                                    .report("uploading the log start offset", term.id(), failure);
                            context.queue()
                                    .schedule(context.queue().delayMs(backoff), this::resume);
                        });
    }

    private void resume() {
        isBusy = false;
        term.wake();
    }
}
