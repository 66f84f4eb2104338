package dev.odradek.broker.repair;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.repair.OtherReplicas.Source;
import dev.odradek.broker.repair.RepairResult.Failed;
import dev.odradek.broker.repair.RepairResult.Obstacle;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.SegmentRepair;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/// Tries once to repair a log: each damaged segment by itself, and then, if compaction is in the
/// way, the whole log.
@OwnedBy("its steps")
final class RepairAttempt {
    record Result(int repairs, List<Failed> failures) {
        boolean has(Obstacle obstacle) {
            return failures.stream().anyMatch(each -> each.obstacle() == obstacle);
        }
    }

    private final RepairContext context;
    private final PartitionLog log;
    private final boolean isThorough;
    private final Consumer<Result> onDone;
    private final List<Failed> failures = new ArrayList<>();
    private int repairs;

    /// @param isThorough whether to repeat the expensive parts: reading located damage again, and
    ///   copying the whole log
    RepairAttempt(
            RepairContext context, PartitionLog log, boolean isThorough, Consumer<Result> onDone) {
        this.context = context;
        this.log = log;
        this.isThorough = isThorough;
        this.onDone = onDone;
    }

    void start() {
        patchNext(log.repair().damaged().iterator());
    }

    private void patchNext(Iterator<SegmentRepair> segments) {
        if (segments.hasNext() && !context.isStopped()) {
            new SegmentPatching(
                            context,
                            log,
                            segments.next(),
                            result -> {
                                count(result);
                                patchNext(segments);
                            })
                    .start(isThorough);
        } else if (isThorough
                && log.config().compaction().enabled()
                && result().has(Obstacle.DIFFERENT_BATCHES)) {
            copyNext(context.replicas.of(log).stream().filter(Source::isInSync).iterator());
        } else {
            onDone.accept(result());
        }
    }

    private void copyNext(Iterator<Source> sources) {
        if (!log.isDamaged()) {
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
            onDone.accept(result());
        }
    }

    private void count(RepairResult result) {
        switch (result) {
            case RepairResult.Repaired _ -> {
                repairs++;
                context.repairs.mark(1);
            }
            case Failed failed -> failures.add(failed);
            case RepairResult.Unchanged _ -> {}
        }
    }

    private Result result() {
        return new Result(repairs, List.copyOf(failures));
    }
}
