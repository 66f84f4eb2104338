package dev.odradek.broker.simulation.cluster;

import static java.util.Map.entry;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/// A mode of `bin/odradek-simulate.sh`: how long the faults last, and the percentage of seeds that
/// have each [Trait].
public enum Preset {
    /// Short runs with one or two features, in which faults follow events.
    DEFAULT(
            3_000,
            Map.ofEntries(
                    entry(Trait.SHORT_RUN, 100),
                    entry(Trait.EXTRA_TIME, 8),
                    entry(Trait.MANY_PARTITIONS, 1),
                    entry(Trait.STRIKES, 90),
                    entry(Trait.LAST_STRIKE, 40),
                    entry(Trait.TIMED_FLUSHES, 80),
                    entry(Trait.FLUSHES, 20),
                    entry(Trait.NO_FLUSH_WINDOW, 60),
                    entry(Trait.DATA_LOSS, 40),
                    entry(Trait.DRAWN_SETTINGS, 60),
                    entry(Trait.CLIENT_CHURN, 70),
                    entry(Trait.ONE_CONTROLLER, 65),
                    entry(Trait.TOPIC_CHANGES, 60),
                    entry(Trait.FREQUENT_FAULTS, 20),
                    entry(Trait.DISTURBED_SHUTDOWNS, 35),
                    entry(Trait.RIVAL_LEADERS, 15),
                    entry(Trait.EARLY_RIVALRY, 25),
                    entry(Trait.WRONG_EPOCH_START, 2),
                    entry(Trait.MISSED_UNCLEAN_ELECTION, 2),
                    entry(Trait.SMALL_SEGMENTS, 60),
                    entry(Trait.TRANSACTIONS, 30),
                    entry(Trait.GROUPS, 10),
                    entry(Trait.SHARE_GROUPS, 5),
                    entry(Trait.DEAD_LETTERS, 2),
                    entry(Trait.UPGRADE, 2),
                    entry(Trait.COMPACTION, 15),
                    entry(Trait.TIERING, 8),
                    entry(Trait.SHORT_CATALOG_TIMEOUT, 50),
                    entry(Trait.REGISTRY, 2),
                    entry(Trait.APPEND_TIMES, 10),
                    entry(Trait.FETCH_MINIMUMS, 15),
                    entry(Trait.LEGACY_CLIENTS, 4),
                    entry(Trait.MIRROR, 3),
                    entry(Trait.SCRUB, 15),
                    entry(Trait.QUOTAS, 2),
                    entry(Trait.STALE_FOLLOWERS, 10),
                    entry(Trait.ZERO_COPY, 70),
                    entry(Trait.DISTANT_BROKERS, 15),
                    entry(Trait.UNPIPELINED_BROKERS, 15))),
    PLAIN(60_000, Map.of()),
    SHARES(
            60_000,
            Map.of(Trait.SHARE_GROUPS, 100, Trait.DEAD_LETTERS, 25, Trait.RECORD_DELETIONS, 60)),
    COORDINATORS(
            15_000,
            Map.ofEntries(
                    entry(Trait.CLIENT_CHURN, 100),
                    entry(Trait.TRANSACTIONS, 50),
                    entry(Trait.GROUPS, 50),
                    entry(Trait.SHARE_GROUPS, 20),
                    entry(Trait.SHORT_TIMEOUTS, 90),
                    entry(Trait.ONE_CONTROLLER, 100),
                    entry(Trait.FREQUENT_FAULTS, 30),
                    entry(Trait.DATA_LOSS, 0),
                    entry(Trait.CALM, 25))),
    UPGRADES(60_000, Map.of(Trait.UPGRADE, 100, Trait.TRANSACTIONS, 55, Trait.GROUPS, 55)),
    SLOW(0, Map.of(Trait.SLOWDOWN, 100, Trait.ONE_REPLICA, 20)),
    PIPELINE(
            20_000,
            Map.ofEntries(
                    entry(Trait.QUOTAS, 70),
                    entry(Trait.STALE_FOLLOWERS, 70),
                    entry(Trait.DISTANT_BROKERS, 35),
                    entry(Trait.UNPIPELINED_BROKERS, 25),
                    entry(Trait.TWO_REPLICAS, 5),
                    entry(Trait.SHORT_TIMEOUTS, 70),
                    entry(Trait.ONE_CONTROLLER, 100),
                    entry(Trait.TOPIC_CHANGES, 30),
                    entry(Trait.CALM, 25))),
    COMPACTION(
            20_000,
            Map.ofEntries(
                    entry(Trait.COMPACTION, 100),
                    entry(Trait.TRANSACTIONS, 40),
                    entry(Trait.SHORT_TIMEOUTS, 80),
                    entry(Trait.ONE_CONTROLLER, 100))),
    MIRROR(
            15_000,
            Map.ofEntries(
                    entry(Trait.MIRROR, 100),
                    entry(Trait.COMPACTION, 10),
                    entry(Trait.ACKS_ONE, 0),
                    entry(Trait.SHORT_TIMEOUTS, 80),
                    entry(Trait.ONE_CONTROLLER, 80),
                    entry(Trait.TOPIC_CHANGES, 30),
                    entry(Trait.CALM, 20))),
    LOSSES(
            15_000,
            Map.ofEntries(
                    entry(Trait.FREQUENT_FAULTS, 80),
                    entry(Trait.DATA_LOSS, 35),
                    entry(Trait.DISTURBED_SHUTDOWNS, 25),
                    entry(Trait.TRANSACTIONS, 10),
                    entry(Trait.SHORT_TIMEOUTS, 90),
                    entry(Trait.ONE_CONTROLLER, 75),
                    entry(Trait.METADATA_DIR, 60),
                    entry(Trait.FLUSHES, 20),
                    entry(Trait.SMALL_SEGMENTS, 70),
                    entry(Trait.RECORD_DELETIONS, 35))),
    TIERING(
            12_000,
            Map.ofEntries(
                    entry(Trait.TIERING, 100),
                    entry(Trait.TRANSACTIONS, 35),
                    entry(Trait.SHORT_TIMEOUTS, 100),
                    entry(Trait.ONE_CONTROLLER, 100),
                    entry(Trait.TWO_REPLICAS, 70),
                    entry(Trait.TOPIC_CHANGES, 0),
                    entry(Trait.CALM, 14))),
    BALANCER(
            20_000,
            Map.ofEntries(
                    entry(Trait.BALANCER, 100),
                    entry(Trait.SHORT_TIMEOUTS, 0),
                    entry(Trait.ONE_CONTROLLER, 60),
                    entry(Trait.TWO_REPLICAS, 55),
                    entry(Trait.TOPIC_CHANGES, 0),
                    entry(Trait.CALM, 50))),
    IMPAIRMENTS(0, Map.of(Trait.IMPAIRMENT, 100, Trait.TWO_REPLICAS, 50)),
    ALL(
            30_000,
            Map.ofEntries(
                    entry(Trait.TRANSACTIONS, 35),
                    entry(Trait.GROUPS, 25),
                    entry(Trait.SHARE_GROUPS, 20),
                    entry(Trait.DEAD_LETTERS, 8),
                    entry(Trait.UPGRADE, 15),
                    entry(Trait.COMPACTION, 30),
                    entry(Trait.BALANCER, 30),
                    entry(Trait.TIERING, 30),
                    entry(Trait.REGISTRY, 25),
                    entry(Trait.LEGACY_CLIENTS, 25),
                    entry(Trait.MIRROR, 20),
                    entry(Trait.SCRUB, 50),
                    entry(Trait.QUOTAS, 20),
                    entry(Trait.STALE_FOLLOWERS, 25),
                    entry(Trait.DISTANT_BROKERS, 35),
                    entry(Trait.UNPIPELINED_BROKERS, 25),
                    entry(Trait.SLOWDOWN, 4),
                    entry(Trait.IMPAIRMENT, 4),
                    entry(Trait.SHORT_TIMEOUTS, 45),
                    entry(Trait.TOPIC_CHANGES, 70),
                    entry(Trait.CALM, 6)));

    final long faultsMs;

    @SuppressWarnings("ImmutableEnumChecker") // The maps are unmodifiable.
    private final Map<Trait, Integer> percents;

    Preset(long faultsMs, Map<Trait, Integer> percents) {
        this.faultsMs = faultsMs;
        this.percents = percents;
    }

    /// @param name the script's option without its dashes
    public static Preset named(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    /// Returns a modifiable set.
    Set<Trait> drawTraits(Ingredients ingredients, SplittableRandom random) {
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        long base = random.nextLong();
        for (Trait trait : Trait.values()) {
            // Each trait has its own sequence, so that a new one keeps the recorded seeds valid.
            boolean isDrawn =
                    new SplittableRandom(base + trait.name().hashCode()).nextInt(100)
                            < percents.getOrDefault(trait, trait.defaultPercent);
            if ((isDrawn && trait.simplifies()) || ingredients.use(trait.name(), isDrawn)) {
                traits.add(trait);
                traits.addAll(trait.implied());
                traits.removeAll(trait.excluded());
            }
        }
        return traits;
    }
}
