package dev.odradek.sim;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Counts the checks that each [Exemption] has turned off, and the seeds in which it did. A rare
/// exemption can hide more than a frequent one. Thread-safe.
final class ExemptionCounts {
    // The counts of the running seed. The threads of its blocking tasks inherit them.
    private static final InheritableThreadLocal<Map<Exemption, Long>> APPLIED =
            new InheritableThreadLocal<>() {
                @Override
                protected Map<Exemption, Long> initialValue() {
                    return new EnumMap<>(Exemption.class);
                }
            };

    private final Map<Exemption, Long> checksByExemption = new EnumMap<>(Exemption.class);
    private final Map<Exemption, Long> seedsByExemption = new EnumMap<>(Exemption.class);
    private long seeds;

    static void onApplied(Exemption exemption) {
        APPLIED.get().merge(exemption, 1L, Long::sum);
    }

    /// Runs one seed on this thread, and counts it unless it fails.
    void run(Runnable seed) {
        Map<Exemption, Long> applied = new EnumMap<>(Exemption.class);
        APPLIED.set(applied);
        seed.run();
        synchronized (this) {
            seeds++;
            applied.forEach((exemption, checks) -> {
                checksByExemption.merge(exemption, checks, Long::sum);
                seedsByExemption.merge(exemption, 1L, Long::sum);
            });
        }
    }

    /// Returns a line for each exemption that has applied, the one with the most checks first.
    synchronized List<String> lines() {
        return checksByExemption.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(each ->
                        String.format(
                                Locale.ROOT,
                                "Exemption %s: %d checks, in %.1f%% of the seeds",
                                each.getKey().name(),
                                each.getValue(),
                                100.0 * seedsByExemption.getOrDefault(each.getKey(), 0L) / seeds))
                .toList();
    }
}
