package dev.odradek.broker.repair;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.repair.OtherReplicas.Source;
import dev.odradek.broker.repair.RepairResult.Failed;
import dev.odradek.broker.repair.RepairResult.Obstacle;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.SegmentRepair;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Tries once to repair a log: each damaged segment by itself, and then, if compaction is in the
/// way, the whole log.
@OwnedBy("its steps")
final class RepairAttempt {
    /// The expensive parts that an attempt includes.
    ///
    /// @param inspects whether to read located damage again
    /// @param copies whether to copy the whole log if compaction is in the way
    record Effort(boolean inspects, boolean copies) {}

    record Result(int repairs, List<Failed> failures) {
        boolean has(Obstacle obstacle) {
            return failures.stream().anyMatch(each -> each.obstacle() == obstacle);
        }
    }

    private final RepairContext context;
    private final PartitionLog log;
    private final Effort effort;
    private final RepairSteps steps;
    private final GiveUpAdvice advice;
    private final Consumer<Result> onDone;
    private final List<Failed> failures = new ArrayList<>();
    private final List<RepairResult.Lost> losses = new ArrayList<>();
    private int repairs;

    RepairAttempt(RepairContext context, PartitionLog log, Effort effort, Consumer<Result> onDone) {
        this.context = context;
        this.log = log;
        this.effort = effort;
        this.steps = new RepairSteps(context, log, this::fail);
        this.advice = new GiveUpAdvice(context.replicas, log);
        this.onDone = onDone;
    }

    void start() {
        long startOffset = log.logStartOffset();
        var deleted =
                new DeletedSegments(
                        steps,
                        isSkipped -> {
                            if (isSkipped) {
                                onDone.accept(
                                        new Result(
                                                log.logStartOffset() > startOffset ? 1 : 0,
                                                List.of()));
                            } else {
                                patchNext(log.repair().damaged().iterator());
                            }
                        });
        steps.run(deleted::skip);
    }

    private void fail(String reason, Obstacle obstacle) {
        failures.add(new Failed(log.directory(), reason, obstacle));
        onDone.accept(result());
    }

    private void patchNext(Iterator<SegmentRepair> segments) {
        if (hasFailed(Obstacle.FAILED_ASSERTION)) {
            abandon();
        } else if (segments.hasNext() && !context.isStopped()) {
            new SegmentPatching(
                            context,
                            log,
                            segments.next(),
                            result -> {
                                count(result);
                                patchNext(segments);
                            })
                    .start(effort.inspects());
        } else if (effort.copies() && hasFailed(Obstacle.DIFFERENT_BATCHES)) {
            steps.run(this::copyIfCompacted);
        } else {
            onDone.accept(result());
        }
    }

    private void copyIfCompacted() throws IOException {
        if (log.repair().hasCompactionHistory()) {
            copyNext(context.replicas.of(log).stream().filter(Source::isInSync).iterator());
        } else {
            onDone.accept(result());
        }
    }

    private void copyNext(Iterator<Source> sources) {
        if (hasFailed(Obstacle.FAILED_ASSERTION)) {
            abandon();
        } else if (!log.isDamaged()) {
            onDone.accept(new Result(repairs, List.of()));
        } else if (sources.hasNext() && !context.isStopped()) {
            new LogCopying(
                            context,
                            log,
                            sources.next(),
                            result -> {
                                count(result);
                                copyNext(sources);
                            })
                    .start();
        } else {
            if (hasFailed(Obstacle.SOURCE_DAMAGED) && !hasFailed(Obstacle.OTHER)) {
                advice.forMix().ifPresent(failures::add);
            }
            onDone.accept(result());
        }
    }

    /// Reports only the failed assertion. The other failures promise a retry, which will not come.
    private void abandon() {
        failures.removeIf(each -> each.obstacle() != Obstacle.FAILED_ASSERTION);
        onDone.accept(new Result(repairs, failures));
    }

    private void count(RepairResult result) {
        switch (result) {
            case RepairResult.Repaired _ -> {
                repairs++;
                context.repairs.mark(1);
            }
            case RepairResult.Lost lost -> losses.add(lost);
            case Failed failed -> failures.add(failed);
            case RepairResult.Unchanged _ -> {}
        }
    }

    private boolean hasFailed(Obstacle obstacle) {
        return new Result(repairs, failures).has(obstacle);
    }

    private Result result() {
        // Records that were deleted during the attempt are no loss.
        losses.removeIf(lost -> lost.untilOffset() <= log.logStartOffset());
        return new Result(
                repairs,
                Stream.concat(failures.stream(), advice.forLosses(losses).stream()).toList());
    }
}
