package dev.odradek.metadata;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The `odradek.balancer.` settings.
///
/// @param drain the IDs of the brokers to empty
/// @param isExcluded tests whether a topic moves only to rebuild or drain
/// @param deadMs how long a broker is fenced before its replicas are rebuilt
/// @param diskPercent the bound on the usage of each log directory
/// @param bytesPerSecond the copy rate of each broker, on top of the write rate of the partitions
///   that are being reassigned
/// @param frozenMs the silence after which a broker may be fenced early; 0 for never
public record BalancerSettings(
        BalancerMode mode,
        SortedSet<Integer> drain,
        Predicate<String> isExcluded,
        long deadMs,
        int diskPercent,
        long bytesPerSecond,
        long frozenMs) {

    public static final BalancerSettings DEFAULTS =
            new BalancerSettings(
                    BalancerMode.OFF,
                    new TreeSet<>(),
                    _ -> false,
                    30 * 60_000,
                    80,
                    50 << 20,
                    1_500);

    public BalancerSettings {
        drain = Collections.unmodifiableSortedSet(new TreeSet<>(drain));
    }

    /// Whether a frozen broker is fenced before its session expires.
    public boolean fencesEarly() {
        return mode.acts() && frozenMs > 0;
    }
}
