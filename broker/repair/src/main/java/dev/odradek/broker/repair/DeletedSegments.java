package dev.odradek.broker.repair;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.repair.OtherReplicas.Read;
import dev.odradek.broker.repair.OtherReplicas.Source;
import dev.odradek.log.PartitionLog;
import java.io.IOException;
import java.util.Iterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a log start after its oldest segments if their files are gone and no other replica has
/// their records. Operators delete them to free a disk, and Kafka then starts the log there too.
@OwnedBy("its steps")
final class DeletedSegments {
    private static final Logger logger = LoggerFactory.getLogger(DeletedSegments.class);

    private final RepairSteps steps;
    private final PartitionLog log;
    private final OtherReplicas replicas;
    private final long startOffset;
    private final RepairSteps.Continuation<Boolean> then;

    /// @param then receives whether the log starts later now, or will once this broker leads
    DeletedSegments(RepairSteps steps, RepairSteps.Continuation<Boolean> then) {
        this.steps = steps;
        this.log = steps.log();
        this.replicas = steps.context().replicas;
        this.startOffset = log.logStartOffset();
        this.then = then;
    }

    void skip() throws IOException {
        confirm(log.repair().deletedUntil(), replicas.of(log).iterator());
    }

    private void confirm(long untilOffset, Iterator<Source> sources) throws IOException {
        if (untilOffset <= startOffset) {
            then.accept(false);
        } else if (sources.hasNext()) {
            sources.next()
                    .read(
                            startOffset,
                            read ->
                                    steps.run(() ->
                                            confirm(
                                                    Math.min(untilOffset, lacksUntil(read)),
                                                    sources)));
        } else if (replicas.startAt(log, untilOffset)) {
            logger.error(
                    "The oldest segments of {} were deleted, and no other replica has offsets {} to {}. The log now starts at offset {}",
                    log.directory(),
                    startOffset,
                    untilOffset - 1,
                    untilOffset);
            log.maintenance().applyRetention();
            then.accept(true);
        } else {
            then.accept(replicas.of(log).isEmpty());
        }
    }

    private static long lacksUntil(Read read) {
        return read instanceof Read.Failed failed ? failed.untilOffset() : -1;
    }
}
