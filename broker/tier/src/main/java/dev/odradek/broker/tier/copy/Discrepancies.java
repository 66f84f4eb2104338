package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.TierCoverage;
import dev.odradek.log.remote.TierCoverage.Gap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports where the log of a leader and its remote segments disagree: offsets that no segment has,
/// and segments that are not part of the log.
@OwnedBy("the tier queue")
final class Discrepancies {
    private static final Logger log = LoggerFactory.getLogger(Discrepancies.class);

    /// A search visits all segments. While it finds nothing, it is repeated only so often that a
    /// change costs this many visits on average.
    private static final int VISITS_PER_CHANGE = 100;

    private final Term term;
    private @Nullable TierCoverage last;
    private int changesUntilSearch;
    private @Nullable Gap gap;
    private List<RemoteSegment> orphans = List.of();

    Discrepancies(Term term) {
        this.term = term;
    }

    /// See [TierCoverage#orphans].
    List<RemoteSegment> orphans() {
        return orphans;
    }

    void update(TierCoverage coverage) {
        boolean hasChanged =
                last == null
                        || !last.segments().equals(coverage.segments())
                        || !last.epochs().equals(coverage.epochs())
                        || last.startOffset() != coverage.startOffset();
        last = coverage;
        if (hasChanged && (--changesUntilSearch <= 0 || coverage.isMetadataMissing())) {
            reportGap(coverage);
            reportOrphans(coverage.orphans());
            changesUntilSearch =
                    gap == null && orphans.isEmpty()
                            ? coverage.segments().finishedCount() / VISITS_PER_CHANGE
                            : 0;
        }
    }

    private void reportGap(TierCoverage coverage) {
        Gap found = coverage.firstGap(coverage.recordedStartOffset(), coverage.localStartOffset());
        // The leader logs its own error if all metadata is missing.
        if (found != null && !found.equals(gap) && !coverage.isMetadataMissing()) {
            log.error(
                    "Offsets {} to {} of {} cannot be read: the remote log metadata has neither a"
                            + " segment that matches this replica's leader epochs, nor a deletion."
                            + " Consumers wait there. Elect another replica, or repair the metadata. To give"
                            + " up all records until there, run kafka-delete-records.sh with offset {}",
                    found.firstOffset(),
                    found.lastOffset(),
                    term.id(),
                    found.lastOffset() + 1);
        }
        gap = found;
        term.context().metrics().setHasGap(term.id(), found != null);
    }

    private void reportOrphans(List<RemoteSegment> found) {
        if (found.size() > orphans.size()) {
            log.warn(
                    "Keeping {} orphaned remote segments of {} with topic ID {}: the log has lost"
                            + " their records, from offset {} on, in an unclean leader election or with a"
                            + " disk. They stay until they expire, or you delete them with"
                            + " odradek-orphans.sh",
                    found.size(),
                    term.id(),
                    term.id().topicId(),
                    found.getFirst().startOffset());
        }
        orphans = found;
        term.context().metrics().setOrphans(term.id(), found);
    }

    void end() {
        term.context().metrics().setHasGap(term.id(), false);
        term.context().metrics().setOrphans(term.id(), List.of());
    }
}
