package dev.odradek.broker.metrics.lag;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.OwnSettings;
import dev.odradek.groups.GroupProgress.Position;
import java.util.List;
import java.util.function.Function;

/// Begins the surveys of one page, and passes what each has learned to the next. Thread-safe.
public final class LagSurveys {
    private static final int HEAP_BYTES_PER_POSITION = 16 * 1024;
    private static final int DEFAULT_LIMIT_MAX = 50_000;

    private final Function<List<Position>, List<Lag>> lookup;
    private final int limit;
    private volatile AgeSample.Hints hints = AgeSample.Hints.NONE;

    /// @param lookup see [ConsumerLags#of]
    /// @param limit the number of positions that a survey holds at a time
    public LagSurveys(Function<List<Position>, List<Lag>> lookup, int limit) {
        this.lookup = lookup;
        this.limit = limit;
    }

    public static LagSurveys of(ConsumerLags lags, BrokerConfig config) {
        int configured = config.get(OwnSettings.LAG_OFFSETS_MAX);
        long affordable = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_POSITION;
        return new LagSurveys(
                lags::of,
                configured > 0 ? configured : Math.clamp(affordable, 1, DEFAULT_LIMIT_MAX));
    }

    public LagSurvey begin(LagSurvey.Observer observer) {
        return new LagSurvey(this, observer);
    }

    public int limit() {
        return limit;
    }

    List<Lag> lookUp(List<Position> positions) {
        return lookup.apply(positions);
    }

    AgeSample.Hints hints() {
        return hints;
    }

    void keep(AgeSample.Hints latest) {
        hints = latest;
    }
}
