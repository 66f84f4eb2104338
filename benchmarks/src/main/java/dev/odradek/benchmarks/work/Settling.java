package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.measure.ProcessorTime;
import dev.odradek.benchmarks.result.FigureUnit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/// An adaptive warm-up. The load runs window by window until JIT compilation has mostly finished
/// and the CPU time per unit of work stops falling. A newly started JVM spends more time on
/// compilation and uncompiled code than on the work itself.
final class Settling {
    /// The number of latest windows that are compared with the same number before them.
    private static final int SPAN = 4;

    private static final int WINDOWS_MAX = 60;
    private static final int SHORT_WINDOWS_MAX = 20;
    private static final int SHORT_WINDOW_DIVISOR = 3;
    private static final Duration SATURATED_WINDOW = Duration.ofSeconds(2);
    private static final int SATURATED_WINDOWS_MAX = 10;
    private static final double STEADY = 0.95;
    private static final double COMPILERS_SHARE_MAX = 0.1;

    private Settling() {}

    /// A load that can run for any duration.
    @FunctionalInterface
    interface Load<E extends Exception> {
        /// @return the amount of work done, in any unit
        double run(Duration length) throws E;
    }

    /// The broker's CPU time per unit of work in one window.
    record Cost(double work, double compilers) {
        static Cost of(ProcessorTime used, double done) {
            return new Cost(used.work() / done, used.compilers() / done);
        }
    }

    /// Runs the load until the broker has settled, and records how long that took. That is at most
    /// three minutes. A short warm-up takes at most 20 seconds, or the nodes' first minute.
    static <E extends Exception> void settle(MeasuredBroker broker, String work, Load<E> load)
            throws E {
        Pace pace = broker.pace();
        Duration window = pace.warmUp().dividedBy(pace.shortWarmUp() ? SHORT_WINDOW_DIVISOR : 1);
        long windowsOfNewNodes = WINDOWS_MAX - broker.age().dividedBy(window);
        long windowsMax =
                pace.scaled(
                        pace.shortWarmUp()
                                ? Math.max(SHORT_WINDOWS_MAX, windowsOfNewNodes)
                                : WINDOWS_MAX,
                        1);
        List<Cost> costs = new ArrayList<>();
        ProcessorTime before = broker.cpuTime();
        while (costs.size() < windowsMax && !isSettled(costs)) {
            double done = load.run(window);
            ProcessorTime now = broker.cpuTime();
            costs.add(Cost.of(now.minus(before), done));
            before = now;
        }
        broker.recordDetail(
                work,
                "settled",
                "warm-up until CPU usage is steady",
                FigureUnit.SECONDS,
                costs.size() * window.toMillis() / 1e3);
    }

    /// Runs a saturating load until the compilers are mostly idle, for at most 20 seconds.
    ///
    /// @param load runs for the given time; returns false if it cannot continue
    static void compile(MeasuredBroker broker, Predicate<Duration> load) {
        for (long left = broker.pace().scaled(SATURATED_WINDOWS_MAX, 1); left > 0; left--) {
            ProcessorTime before = broker.cpuTime();
            boolean mayContinue = load.test(SATURATED_WINDOW);
            ProcessorTime used = broker.cpuTime().minus(before);
            if (!mayContinue || used.compilers() <= COMPILERS_SHARE_MAX * used.work()) {
                return;
            }
        }
    }

    /// Compares the medians of the two spans, so that a brief disturbance does not affect the
    /// result.
    static boolean isSettled(List<Cost> costs) {
        int count = costs.size();
        if (count < 2 * SPAN) {
            return false;
        }
        List<Cost> last = costs.subList(count - SPAN, count);
        double work = median(last, Cost::work);
        return median(last, Cost::compilers) <= COMPILERS_SHARE_MAX * work
                && work
                        >= STEADY
                                * median(costs.subList(count - 2 * SPAN, count - SPAN), Cost::work);
    }

    private static double median(List<Cost> costs, ToDoubleFunction<Cost> part) {
        double[] sorted = costs.stream().mapToDouble(part).sorted().toArray();
        return sorted[sorted.length / 2];
    }
}
