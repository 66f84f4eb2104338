package dev.odradek.broker.simulation.cluster;

import static java.util.Comparator.comparingDouble;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.setting.Unit;
import dev.odradek.broker.simulation.node.ClusterSetup;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Draws a few broker settings from the settings table, for [Trait#DRAWN_SETTINGS]. Every number,
/// boolean and enumeration with an effect is a candidate, unless a [SettingRestriction] leaves it
/// out.
///
/// Each setting has its own random sequence. Most seeds therefore keep their settings when the
/// table gains a row.
public final class DrawnSettings {
    static final int SETTINGS_MAX = 6;

    static final List<Setting<?>> CANDIDATES =
            SettingValues.effectiveIn(Scope.BROKER)
                    .filter(setting ->
                            SettingValues.isNumeric(setting)
                                    || !SettingValues.choices(setting).isEmpty())
                    .toList();

    private static final int ATTEMPTS_MAX = 20;

    /// The times and sizes up to which a short run with small logs reaches a limit.
    private static final long SMALL_MAX = 10_000;

    private static final long SMALL_COUNT_MAX = 16;

    private final Scenario scenario;
    private final ClusterSetup setup;
    private final long base;
    private final Map<String, String> drawn = new TreeMap<>();

    /// Returns settings to add to a setup that has the workloads' settings. They are valid together
    /// and each alone. Constraints relate only two settings, so every subset is valid too.
    public static Map<String, String> draw(
            Scenario scenario, ClusterSetup setup, SplittableRandom random) {
        return new DrawnSettings(scenario, setup, random.nextLong())
                .draw(random.nextInt(1, SETTINGS_MAX + 1));
    }

    DrawnSettings(Scenario scenario, ClusterSetup setup, long base) {
        this.scenario = scenario;
        this.setup = setup;
        this.base = base;
    }

    private Map<String, String> draw(int count) {
        for (Setting<?> setting :
                CANDIDATES.stream().sorted(comparingDouble(this::rank)).toList()) {
            if (drawn.size() < count && !SettingRestriction.leavesOut(scenario, setting)) {
                drawValue(setting).ifPresent(value -> drawn.put(setting.name(), value));
            }
        }
        return drawn;
    }

    /// Ranks the settings of one subject close together, because they interact the most.
    private double rank(Setting<?> setting) {
        return randomFor(subjectOf(setting)).nextDouble() * randomFor(setting.name()).nextDouble();
    }

    /// Returns a value other than the current one, or nothing if no attempt was allowed.
    Optional<String> drawValue(Setting<?> setting) {
        SplittableRandom random = randomFor(setting.name()).split();
        BrokerConfig config = setup.configWith(1, drawn);
        String current = String.valueOf(config.configured(setting));
        return Stream.generate(() -> pick(valuesOf(setting, config, random), random))
                .limit(ATTEMPTS_MAX)
                .flatMap(Optional::stream)
                .filter(value -> !value.equalsIgnoreCase(current))
                .filter(value ->
                        isAllowed(setting, value, Map.of()) && isAllowed(setting, value, drawn))
                .findFirst();
    }

    /// Returns the values of one kind, which may be invalid.
    private static List<String> valuesOf(
            Setting<?> setting, BrokerConfig config, SplittableRandom random) {
        if (!SettingValues.isNumeric(setting)) {
            return SettingValues.choices(setting);
        }
        return switch (random.nextInt(5)) {
            case 0 -> SettingValues.lowest(setting);
            case 1 -> SettingValues.highest(setting).stream().toList();
            case 2 -> nearRelatedLimits(setting, config, random);
            default -> List.of(small(setting, random));
        };
    }

    /// Each order of magnitude is equally likely.
    private static String small(Setting<?> setting, SplittableRandom random) {
        if (setting.type() == SettingType.DOUBLE && setting.unit() == Unit.NONE) {
            return Double.toString(random.nextInt(1, 100) / 100.0);
        }
        long max = setting.unit() == Unit.NONE ? SMALL_COUNT_MAX : SMALL_MAX;
        return Long.toString(Math.round(StrictMath.pow((double) max, random.nextDouble())));
    }

    /// Returns the values of the settings with the same subject and unit, or all of them plus or
    /// minus 1.
    private static List<String> nearRelatedLimits(
            Setting<?> setting, BrokerConfig config, SplittableRandom random) {
        int offset = random.nextInt(-1, 2);
        return CANDIDATES.stream()
                .filter(other ->
                        other.unit() == setting.unit()
                                && subjectOf(other).equals(subjectOf(setting)))
                .flatMap(other ->
                        config.get(other) instanceof Number limit
                                        && limit.longValue() < Long.MAX_VALUE
                                ? Stream.of(Long.toString(limit.longValue() + offset))
                                : Stream.empty())
                .toList();
    }

    private boolean isAllowed(Setting<?> setting, String value, Map<String, String> others) {
        var overrides = new TreeMap<>(others);
        overrides.put(setting.name(), value);
        try {
            return IntStream.rangeClosed(1, setup.layout.nodes())
                    .mapToObj(id -> setup.configWith(id, overrides))
                    .allMatch(config -> SettingRestriction.allows(scenario, setting, config));
        } catch (InvalidSettingException _) {
            return false;
        }
    }

    /// Returns the first word of the name, such as `replica`.
    private static String subjectOf(Setting<?> setting) {
        return setting.name().substring(0, setting.name().indexOf('.'));
    }

    private SplittableRandom randomFor(String name) {
        return new SplittableRandom(base + name.hashCode());
    }

    private static Optional<String> pick(List<String> values, SplittableRandom random) {
        return values.isEmpty()
                ? Optional.empty()
                : Optional.of(values.get(random.nextInt(values.size())));
    }
}
