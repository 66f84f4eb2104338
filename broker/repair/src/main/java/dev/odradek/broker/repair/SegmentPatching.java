package dev.odradek.broker.repair;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.config.setting.PartitionRange;
import dev.odradek.broker.partition.ReplicaMoment;
import dev.odradek.broker.repair.PatchDownload.Outcome;
import dev.odradek.broker.repair.RepairResult.Failed;
import dev.odradek.broker.repair.RepairResult.Obstacle;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.Patch;
import dev.odradek.log.SegmentRepair;
import dev.odradek.log.segment.DamagedRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tries once to replace the damaged ranges of one segment.
@OwnedBy("its steps")
final class SegmentPatching {
    private static final Logger logger = LoggerFactory.getLogger(SegmentPatching.class);

    private final OtherReplicas replicas;
    private final PartitionLog log;
    private final SegmentRepair segment;
    private final Consumer<RepairResult> onDone;
    private final RepairSteps steps;
    // One for each range so far; the last may be incomplete.
    private final List<Patch> patches = new ArrayList<>();

    SegmentPatching(
            RepairContext context,
            PartitionLog log,
            SegmentRepair segment,
            Consumer<RepairResult> onDone) {
        this.replicas = context.replicas;
        this.log = log;
        this.segment = segment;
        this.onDone = onDone;
        this.steps =
                new RepairSteps(
                        context,
                        log,
                        (reason, obstacle) -> end(new Failed(segment.file(), reason, obstacle)));
    }

    /// @param inspects whether to inspect the segment even if its damage is already located
    void start(boolean inspects) {
        steps.run(() -> {
            if ((inspects || segment.needsInspection()) && !segment.inspect(steps::isCanceled)) {
                end(new RepairResult.Unchanged());
            } else {
                nextRange();
            }
        });
    }

    private void nextRange() throws IOException {
        if (patches.size() == segment.ranges().size()) {
            install();
        } else {
            patches.add(segment.newPatch(segment.ranges().get(patches.size())));
            ReplicaMoment.REPAIR_DOWNLOADING.reach();
            download(List.of());
        }
    }

    private void download(List<PartitionRange> skipped) throws IOException {
        new PatchDownload(
                        steps,
                        patches.getLast(),
                        replicas.of(log),
                        skipped,
                        outcome -> onDownloaded(outcome, skipped))
                .proceed();
    }

    private void onDownloaded(Outcome outcome, List<PartitionRange> skipped) throws IOException {
        Patch patch = patches.getLast();
        DamagedRange range = patch.range();
        List<PartitionRange> givenUp =
                replicas.givenUp(log).stream()
                        .filter(each ->
                                each.firstOffset() < range.untilOffset()
                                        && each.lastOffset() >= range.fromOffset())
                        .toList();
        if (!(outcome instanceof Outcome.Accepted)
                && skipped.isEmpty()
                && !givenUp.isEmpty()
                && !steps.isCanceled()) {
            if (outcome instanceof Outcome.Different && patch.acceptMix()) {
                nextRange();
            } else {
                patch.clear();
                download(givenUp);
            }
            return;
        }
        String subject = range.offsets() + " of " + segment.file();
        switch (outcome) {
            case Outcome.Accepted _ -> nextRange();
            case Outcome.Different _ -> {
                String reason = "the other replicas have different batches there";
                end(new Failed(subject, reason, Obstacle.DIFFERENT_BATCHES));
            }
            case Outcome.Unavailable(String reason, boolean hasNoCopy) ->
                    end(
                            hasNoCopy
                                    ? new RepairResult.Lost(
                                            segment.file(),
                                            reason,
                                            patch.nextOffset(),
                                            range.untilOffset())
                                    : new Failed(subject, reason, Obstacle.OTHER));
        }
    }

    private void install() throws IOException {
        // Compaction leaves gaps too, so the check of the new segment may not notice lost records.
        Invariant.check(
                patches.stream().map(Patch::range).toList().equals(segment.ranges())
                        && patches.stream().noneMatch(Patch::needsMore),
                "the patches for %s do not cover exactly its damaged ranges %s",
                segment.file(),
                segment.ranges());
        ReplicaMoment.REPAIR_INSTALLING.reach();
        if (!segment.install(patches, steps::isCanceled)) {
            end(new RepairResult.Unchanged());
            return;
        }
        logger.warn(
                "Repaired segment {}: {}. Check the disk, which may be failing",
                segment.file(),
                patches.isEmpty()
                        ? "rewrote it and its indexes"
                        : patches.stream()
                                .map(each ->
                                        (each.givesUp() ? "gave up records in " : "replaced ")
                                                + each.range().offsets())
                                .collect(Collectors.joining(", ")));
        end(new RepairResult.Repaired());
    }

    private void end(RepairResult result) {
        patches.forEach(Patch::close);
        onDone.accept(result);
    }
}
