package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.tier.lookup.LogStateReader;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.log.remote.TierCoverage.Gap;
import dev.odradek.wire.codec.Uuid;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Looks in the store for the first records of a log, if the catalog does not list them. An
/// outdated log start offset and lost metadata look alike on the broker, but only the former
/// permits raising that offset.
@OwnedBy("the tier queue")
final class UnlistedRecords {
    private static final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(UnlistedRecords.class));

    enum Finding {
        /// The search is in progress, and wakes the partition when it ends.
        PENDING,
        /// The store has a copy that may contain some of the records.
        STORED,
        /// The records were deleted, or never copied.
        ABSENT,
        /// The store cannot be listed, and no copy shows where the log started.
        UNKNOWN
    }

    private final Term term;
    private final CopyContext context;
    private @Nullable Gap searched;
    private Finding finding = Finding.PENDING;

    UnlistedRecords(Term term) {
        this.term = term;
        this.context = term.context();
    }

    /// Returns the finding for the offsets, and starts a search if they have changed.
    Finding find(Gap offsets, RemoteSegments listed) {
        if (!offsets.equals(searched)) {
            searched = offsets;
            finding = Finding.PENDING;
            context.queue()
                    .retry(
                            "searching remote storage for the first records",
                            term.id(),
                            () -> term.isCurrent() && offsets.equals(searched),
                            () ->
                                    TierQueue.call(
                                            context.deletes().pool(),
                                            () -> search(offsets, listed)),
                            result -> {
                                finding = result;
                                term.wake();
                            });
        }
        return finding;
    }

    /// Runs on a worker.
    private Finding search(Gap offsets, RemoteSegments listed) throws StoreException {
        long nextOffset = offsets.lastOffset() + 1;
        try {
            Set<Uuid> stored = context.store().copiesBefore(term.id(), nextOffset);
            if (stored == null) {
                return hasStartedAt(nextOffset, listed) ? Finding.ABSENT : Finding.UNKNOWN;
            }
            return stored.stream().allMatch(id -> isObsolete(listed.get(id), offsets))
                    ? Finding.ABSENT
                    : Finding.STORED;
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.UNAVAILABLE) {
                throw e;
            }
            failures.warn(() ->
                    "Failed to search remote storage for the first records of %s: %s"
                            .formatted(term.id(), e.getMessage()));
            return Finding.UNKNOWN;
        }
    }

    private static boolean isObsolete(@Nullable RemoteSegment copy, Gap offsets) {
        return copy != null
                && (copy.state() == SegmentState.DELETE_STARTED
                        || copy.endOffset() < offsets.firstOffset());
    }

    /// Whether the log had no earlier records when the segment at `offset` was copied.
    private boolean hasStartedAt(long offset, RemoteSegments listed) throws StoreException {
        for (RemoteSegment copy : listed.finishedAt(offset)) {
            if (LogStateReader.atEnd(context.store(), copy)
                            .epochs()
                            .entries()
                            .getFirst()
                            .startOffset()
                    >= offset) {
                return true;
            }
        }
        return false;
    }
}
