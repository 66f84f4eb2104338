package dev.odradek.sim;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Counts the seeds that reach the excused state of each [Exemption]. Thread-safe.
final class ExemptionCounts {
    // The exemptions of the running seed. The threads of its blocking tasks inherit them.
    private static final InheritableThreadLocal<Set<Exemption>> APPLIED =
            new InheritableThreadLocal<>() {
                @Override
                protected Set<Exemption> initialValue() {
                    return EnumSet.noneOf(Exemption.class);
                }
            };

    private final Map<Exemption, Long> seedsByExemption = new EnumMap<>(Exemption.class);
    private long seeds;

    static void onApplied(Exemption exemption) {
        APPLIED.get().add(exemption);
    }

    /// Runs one seed on this thread, and counts it unless it fails.
    void run(Runnable seed) {
        Set<Exemption> applied = EnumSet.noneOf(Exemption.class);
        APPLIED.set(applied);
        seed.run();
        synchronized (this) {
            seeds++;
            applied.forEach(each -> seedsByExemption.merge(each, 1L, Long::sum));
        }
    }

    /// Returns a line for each exemption that has applied, the most frequent first.
    synchronized List<String> shares() {
        return seedsByExemption.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(each ->
                        String.format(
                                Locale.ROOT,
                                "%5.1f%% of the seeds: %s",
                                100.0 * each.getValue() / seeds,
                                each.getKey().name()))
                .toList();
    }
}
