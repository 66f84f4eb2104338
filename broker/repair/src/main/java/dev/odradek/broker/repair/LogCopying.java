package dev.odradek.broker.repair;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.ReplicaMoment;
import dev.odradek.broker.repair.OtherReplicas.Source;
import dev.odradek.broker.repair.PatchDownload.Outcome;
import dev.odradek.broker.repair.RepairResult.Failed;
import dev.odradek.broker.repair.RepairResult.Obstacle;
import dev.odradek.log.LogCopy;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.Patch;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tries once to replace a compacted log with a [LogCopy] of one in-sync replica.
@OwnedBy("its steps")
final class LogCopying {
    private static final Logger logger = LoggerFactory.getLogger(LogCopying.class);

    private final PartitionLog log;
    private final Source source;
    private final Consumer<RepairResult> onDone;
    private final RepairSteps steps;
    private final LogCopy copy;
    private @Nullable Patch patch;

    LogCopying(
            RepairContext context, PartitionLog log, Source source, Consumer<RepairResult> onDone) {
        this.log = log;
        this.source = source;
        this.onDone = onDone;
        this.steps = new RepairSteps(context, log, this::fail);
        this.copy = log.repair().copy();
    }

    void start() {
        steps.run(this::nextSegment);
    }

    private void nextSegment() throws IOException {
        Patch next = copy.next();
        patch = next;
        if (next != null) {
            new PatchDownload(
                            steps,
                            next,
                            List.of(source),
                            List.of(),
                            outcome -> onDownloaded(next, outcome))
                    .proceed();
        } else if (copy.install()) {
            logger.warn(
                    "Repaired compacted log {} with a copy from {}. Check the disk, which may be failing",
                    log.directory(),
                    source.name());
            end(new RepairResult.Repaired());
        } else {
            end(new RepairResult.Unchanged());
        }
    }

    private void onDownloaded(Patch downloaded, Outcome outcome) throws IOException {
        if (outcome instanceof Outcome.Unavailable unavailable) {
            fail(
                    unavailable.reason(),
                    unavailable.hasNoCopy() ? Obstacle.SOURCE_DAMAGED : Obstacle.OTHER);
            return;
        }
        // The copy replaces intact segments too, and missing records would look like compaction.
        Invariant.check(
                outcome instanceof Outcome.Accepted
                        && !downloaded.needsMore()
                        && !downloaded.givesUp(),
                "the copy of %s of %s is incomplete",
                downloaded.range().offsets(),
                log.directory());
        if (copy.add(downloaded, steps::isCanceled)) {
            ReplicaMoment.REPAIR_COPIED_SEGMENT.reach();
            downloaded.close();
            nextSegment();
        } else {
            end(new RepairResult.Unchanged());
        }
    }

    private void fail(String reason, Obstacle obstacle) {
        end(new Failed(log.directory() + " with a copy from " + source.name(), reason, obstacle));
    }

    private void end(RepairResult result) {
        if (patch != null) {
            patch.close();
        }
        copy.close();
        onDone.accept(result);
    }
}
