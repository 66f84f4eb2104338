package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.tier.copy.UnlistedRecords.Finding;
import dev.odradek.log.LogTiering;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.TierCoverage;
import dev.odradek.log.remote.TierCoverage.Gap;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies and expires the segments of a tiered partition. It does neither before the catalog
/// includes everything that earlier leaders have recorded.
@OwnedBy("the tier queue")
final class Leader implements TierRole {
    private static final Logger log = LoggerFactory.getLogger(Leader.class);

    private final Term term;
    private final Copier copier;
    private final LeaderLogStart logStart;
    private final StoredLogStart storedStart;
    private final Expirer expirer;
    private final EpochRecovery epochRecovery;
    private final Discrepancies discrepancies;
    private final UnlistedRecords unlisted;
    private final LeaderGauges gauges;
    private boolean isLoaded;
    private boolean isSuspended;
    private boolean hasReportedConfig;
    private boolean hasReportedEpochs;
    private long lastTieredOffset = -1;
    // The log start offset of the previous leader, as far as the catalog shows it.
    private long inheritedStartOffset;

    Leader(Term term) {
        this.term = term;
        this.copier = new Copier(term);
        this.logStart = new LeaderLogStart(term);
        this.storedStart = new StoredLogStart(term);
        this.expirer = new Expirer(term, logStart);
        this.epochRecovery = new EpochRecovery(term);
        this.discrepancies = new Discrepancies(term);
        this.unlisted = new UnlistedRecords(term);
        this.gauges = new LeaderGauges(term, expirer);
        term.context().metrics().add(gauges);
        term.work().whenLoaded(term::isCurrent, this::onLoaded);
    }

    private void onLoaded(RemoteSegments segments) {
        isLoaded = true;
        TierCoverage coverage = term.coverage(segments);
        if (!coverage.isMetadataMissing()) {
            inheritedStartOffset = coverage.recordedStartOffset();
        }
        term.wake();
    }

    @Override
    public void update() {
        RemoteSegments segments = term.context().catalog().segments(term.id());
        if (!isLoaded || segments == null) {
            return;
        }
        TierCoverage coverage = term.coverage(segments);
        if (epochRecovery.startIfNeeded(coverage)) {
            return;
        }
        if (term.log().config().tiering().isUnknown()) {
            keepWithoutConfig(coverage);
            return;
        }
        if (isCorrectingStart(coverage)) {
            return;
        }
        discrepancies.update(coverage);
        if (coverage.isMetadataMissing()) {
            suspend(coverage);
            return;
        }
        if (isSuspended) {
            isSuspended = false;
            log.info("Resuming tiered storage for {}", term.id());
        }
        if (coverage.startOffset() < inheritedStartOffset) {
            // Copying now would bring back records that the previous leader has deleted.
            logStart.skipDeleted(inheritedStartOffset);
            return;
        }
        LogTiering tiering = term.log().tiering();
        tiering.tieredUpTo(coverage.lastTieredOffset(lastTieredOffset), coverage.epochs());
        lastTieredOffset = tiering.lastTieredOffset();
        RemoteSegment carrier = storedStart.update(coverage, expirer.expiredUntil());
        expirer.update(coverage, lastTieredOffset, discrepancies.orphans(), carrier);
        copyUnlessEpochsAreMissing(coverage);
    }

    /// A copy carries the epochs of the whole log, and a restore takes any earlier segment for
    /// deleted.
    private void copyUnlessEpochsAreMissing(TierCoverage coverage) {
        if (!coverage.hasGapBeforeEpochs()) {
            copier.update();
        } else if (!hasReportedEpochs) {
            hasReportedEpochs = true;
            log.error(
                    "Suspending tiered storage for {}: this replica lacks the leader epochs of its first remote records, and a restore from new copies would omit them. No segments are copied until you elect another replica, repair the metadata or give up these records",
                    term.id());
        }
    }

    /// Raises an outdated log start offset once the store confirms that this skips no record.
    ///
    /// @return whether that is in progress
    private boolean isCorrectingStart(TierCoverage coverage) {
        Gap unknown = coverage.unknownStart();
        if (unknown == null) {
            return false;
        }
        Finding finding = unlisted.find(unknown, coverage.segments());
        if (finding == Finding.ABSENT) {
            logStart.skipDeleted(unknown.lastOffset() + 1);
        }
        return finding == Finding.ABSENT || finding == Finding.PENDING;
    }

    /// Handles a log that starts before its local segments although its topic is not tiered. If
    /// there is no remote segment either, only its checkpoint was behind.
    private void keepWithoutConfig(TierCoverage coverage) {
        if (coverage.startOffset() == coverage.localStartOffset()) {
            return;
        }
        var offsets = new Gap(coverage.startOffset(), coverage.localStartOffset() - 1);
        Finding finding =
                coverage.segments().finishedCount() > 0
                        ? Finding.STORED
                        : unlisted.find(offsets, coverage.segments());
        // Without any sign of tiering, the topic must work as it does on a broker without a store.
        if (finding == Finding.ABSENT || finding == Finding.UNKNOWN) {
            logStart.raise(coverage.localStartOffset());
        } else if (finding == Finding.STORED && !hasReportedConfig) {
            hasReportedConfig = true;
            log.error(
                    "Offsets {} to {} of {} are only in remote storage, but the topic's config neither"
                            + " enables tiered storage nor gives them up. They stay readable, but no"
                            + " segments are copied. Set remote.storage.enable=true with the topic's retention,"
                            + " or remote.log.delete.on.disable=true to delete them",
                    coverage.startOffset(),
                    coverage.localStartOffset() - 1,
                    term.id());
        }
    }

    /// Raising the log start offset would lose the remote records for good, even if the metadata is
    /// repaired. Copying stops too: the repaired metadata would lack the new copies, and a restore
    /// would start with the first leader epoch that they have.
    private void suspend(TierCoverage coverage) {
        lastTieredOffset = -1;
        term.log().tiering().tieredUpTo(lastTieredOffset);
        if (!isSuspended) {
            isSuspended = true;
            Gap missing =
                    Objects.requireNonNull(
                            coverage.segments().hasHistory()
                                    ? coverage.unknownStart()
                                    : coverage.firstGap());
            log.error(
                    "Suspending tiered storage for {}: offsets {} to {} are only in remote storage,"
                            + " but the remote log metadata has no segment of {}. They"
                            + " cannot be read, and no segments are copied. Check whether"
                            + " remote.log.metadata.manager.class.name or its settings were"
                            + " changed, or the metadata was deleted. To give up these records,"
                            + " run kafka-delete-records.sh with offset {}",
                    term.id(),
                    missing.firstOffset(),
                    missing.lastOffset(),
                    coverage.segments().hasHistory() ? "these offsets" : "the partition",
                    missing.lastOffset() + 1);
        }
    }

    @Override
    public void end() {
        term.context().metrics().remove(gauges);
        discrepancies.end();
    }
}
