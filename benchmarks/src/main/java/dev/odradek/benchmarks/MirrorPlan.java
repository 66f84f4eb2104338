package dev.odradek.benchmarks;

import dev.odradek.benchmarks.result.Goal;
import dev.odradek.benchmarks.work.Mirroring;
import dev.odradek.benchmarks.work.Stage;
import java.util.List;

/// The part of the [BenchmarkPlan] for mirroring.
final class MirrorPlan {
    private MirrorPlan() {}

    static List<Stage> stages() {
        return List.of(new Mirroring("mirror", 12, 800), new Mirroring("mirror-1000", 1000, 3));
    }

    static List<Goal> goals() {
        return List.of(
                new Goal("mirror: CPU per GB, against MirrorMaker 2", "mirror/cpu", 0.25),
                new Goal("mirror: catching up, against MirrorMaker 2", "mirror/rate", 3),
                // 150 MB in MiB.
                Goal.atMost("mirror: copier's memory, 1,000 partitions", "mirror-1000/rss", 143),
                Goal.atMost("mirror: stop --now, 1,000 partitions", "mirror-1000/stop", 10));
    }
}
