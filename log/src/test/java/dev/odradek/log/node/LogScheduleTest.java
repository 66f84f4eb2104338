package dev.odradek.log.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.sim.Seeds;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks random schedules against a model, on a disk that crashes and fails. [Seeds] describes the
/// options.
final class LogScheduleTest {
    private static final int TRACE_LINES = 400;

    @Test
    void recoveredStateMatchesModel() {
        runSeeds(400, LogSchedule::new);
    }

    @Test
    void crashInTheCleanerLosesNothing() {
        runSeeds(50, LogSchedule::crashingInCleaner);
    }

    @Test
    void tieredLogMatchesItsLeader() {
        runSeeds(200, TieredLogSchedule::new);
    }

    private static void runSeeds(int count, LongFunction<DiskSchedule> schedules) {
        Seeds.forEach(
                count,
                seed -> {
                    try {
                        schedules.apply(seed).run();
                    } catch (AssertionError | RuntimeException e) {
                        replay(schedules.apply(seed));
                        throw new AssertionError("The seed failed, but passed when replayed", e);
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void sameSeedProducesSameTrace(long seed) {
        assertThat(traceHash(seed)).isEqualTo(traceHash(seed)).isNotEqualTo(traceHash(seed + 1));
    }

    private static long traceHash(long seed) {
        var schedule = new LogSchedule(seed);
        schedule.run();
        return schedule.disk().traceHash();
    }

    private static void replay(DiskSchedule schedule) {
        schedule.disk().keepTrace();
        try {
            schedule.run();
        } catch (AssertionError | RuntimeException e) {
            var trace = schedule.disk().trace();
            var last = trace.subList(Math.max(0, trace.size() - TRACE_LINES), trace.size());
            throw new AssertionError(String.join("\n", last), e);
        }
    }
}
