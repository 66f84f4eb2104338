package dev.odradek.broker.simulation.fault;

import dev.odradek.base.check.Moment;
import java.util.HashMap;
import java.util.Map;

/// Counts how often nodes have reached each [Moment], and how often a fault has followed.
public final class MomentCounts {
    private final Map<Moment, Long> hits = new HashMap<>();
    private final Map<Moment, Long> strikes = new HashMap<>();

    void onHit(Moment moment) {
        hits.merge(moment, 1L, Long::sum);
    }

    void onStrike(Moment moment) {
        strikes.merge(moment, 1L, Long::sum);
    }

    public void add(MomentCounts other) {
        other.hits.forEach((moment, count) -> hits.merge(moment, count, Long::sum));
        other.strikes.forEach((moment, count) -> strikes.merge(moment, count, Long::sum));
    }

    public long hits(Moment moment) {
        return hits.getOrDefault(moment, 0L);
    }

    public long strikes(Moment moment) {
        return strikes.getOrDefault(moment, 0L);
    }
}
