package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.remote.RemoteEpochs;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.TierCoverage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a replica the leader epochs of its remote records back; see [RemoteEpochs].
@OwnedBy("the tier queue")
final class EpochRecovery {
    private static final Logger log = LoggerFactory.getLogger(EpochRecovery.class);

    private final Term term;
    private boolean isRunning;

    EpochRecovery(Term term) {
        this.term = term;
    }

    /// Starts a recovery if epochs are missing and can be recovered.
    ///
    /// @return whether one is in progress. It wakes the partition when it ends
    boolean startIfNeeded(TierCoverage coverage) {
        if (!isRunning && !RemoteEpochs.extend(coverage).equals(coverage.epochs())) {
            isRunning = true;
            // A catalog that lags may list only the segments of an abandoned epoch.
            term.work().whenLoaded(term::isCurrent, this::recover);
        }
        return isRunning;
    }

    private void recover(RemoteSegments segments) {
        TierCoverage coverage = term.coverage(segments);
        LeaderEpochs extended = RemoteEpochs.extend(coverage);
        if (term.isCurrent()
                && !extended.equals(coverage.epochs())
                && term.log().tiering().extendEpochs(coverage.epochs(), extended)) {
            log.info(
                    "Recovered the leader epochs of {} back to offset {} from the remote log metadata",
                    term.id(),
                    extended.entries().getFirst().startOffset());
            end();
        } else {
            term.context().queue().schedule(term.context().settings().intervalMs(), this::end);
        }
    }

    private void end() {
        isRunning = false;
        term.wake();
    }
}
