package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes all remote segments of a partition whose tiering was disabled with
/// `remote.log.delete.on.disable` (KIP-950).
@OwnedBy("the tier queue")
final class DisabledLeader implements TierRole {
    private static final Logger log = LoggerFactory.getLogger(DisabledLeader.class);

    private final Term term;
    private final LeaderLogStart logStart;
    private boolean isSecuring;

    DisabledLeader(Term term) {
        this.term = term;
        this.logStart = new LeaderLogStart(term);
    }

    @Override
    public void update() {
        RemoteSegments segments = term.context().catalog().segments(term.id());
        if (isSecuring || segments == null || term.work().deletions().hasBacklog()) {
            return;
        }
        // Newest first. If tiering is enabled again halfway, a missing beginning would look like
        // expired records, and the local ones would be deleted too.
        List<RemoteSegment> all =
                segments.all().stream().filter(term.work()::isUnattended).toList().reversed();
        if (all.isEmpty()) {
            return;
        }
        isSecuring = true;
        logStart.whenSecured(
                term.log().logStartOffset(),
                () -> {
                    isSecuring = false;
                    log.info(
                            "Deleting {} remote segments of {}, because tiered storage was disabled"
                                    + " for the topic",
                            all.size(),
                            term.id());
                    all.forEach(each -> term.work().deletions().add(each, term::isCurrent));
                    term.wake();
                });
    }
}
