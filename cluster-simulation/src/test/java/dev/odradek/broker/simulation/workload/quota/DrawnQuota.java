package dev.odradek.broker.simulation.workload.quota;

import dev.odradek.broker.security.quota.QuotaKind;
import dev.odradek.broker.simulation.cluster.PipelineEvent;
import java.util.SplittableRandom;

/// The ranges from which a [QuotaWorkload] draws quotas. Each kind has a client ID that no other
/// kind limits tightly.
enum DrawnQuota {
    PRODUCE(QuotaKind.PRODUCE, 4_000, 20_000, PipelineEvent.PRODUCE_THROTTLED),
    FETCH(QuotaKind.FETCH, 1_000, 20_000, PipelineEvent.FETCH_THROTTLED),
    REQUEST(QuotaKind.REQUEST, 0.01, 1, PipelineEvent.REQUEST_THROTTLED),
    MUTATION(QuotaKind.MUTATION, 0.2, 1, PipelineEvent.MUTATION_THROTTLED);

    final String key;
    final PipelineEvent throttled;
    private final double min;
    private final double max;

    DrawnQuota(QuotaKind kind, double min, double max, PipelineEvent throttled) {
        this.key = kind.key();
        this.min = min;
        this.max = max;
        this.throttled = throttled;
    }

    static DrawnQuota any(SplittableRandom random) {
        return values()[random.nextInt(values().length)];
    }

    /// See `ReleaseChecks.releaseOf` for the suffix.
    String clientId() {
        return "greedy-" + key + "-0";
    }

    /// Favors low values. Byte rates must be whole numbers.
    double draw(SplittableRandom random) {
        double value = min * Math.pow(max / min, random.nextDouble());
        return value > 1 ? Math.rint(value) : value;
    }
}
