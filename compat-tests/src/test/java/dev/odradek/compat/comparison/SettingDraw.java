package dev.odradek.compat.comparison;

import dev.odradek.compat.comparison.Setting.Range;
import dev.odradek.compat.comparison.Setting.Scope;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.config.ConfigException;

/// Draws values from the settings table: minimums, large values, values equal to a related limit,
/// and ordinary ones. Each setting has its own random numbers, so a new row in the table rarely
/// changes what a seed draws for the others.
///
/// @param isKnown whether the Kafka release of the comparison has a setting
record SettingDraw(Predicate<String> isKnown) {
    /// The limits of fetches, which most requests of a seed meet. They are drawn more often.
    private static final Pattern FETCH_LIMITS = Pattern.compile("(replica\\.)?fetch\\..*bytes");

    /// Drawn only for the properties file: a smaller count closes connections, and may not be
    /// undone.
    private static final Pattern THREAD_COUNTS = Pattern.compile(".*threads.*|.*fetchers");

    /// Not drawn for the properties file: Kafka starts with values that exceed the retention, but
    /// then rejects every update of a log setting.
    private static final Pattern TIERING_LIMITS =
            Pattern.compile("log\\.(local\\.retention|remote\\.copy\\.lag)\\..*");

    private static final Map<String, String> MINIMAL_NODE =
            Map.of(
                    "process.roles", "broker,controller",
                    "node.id", "1",
                    "listeners", "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093",
                    "controller.listener.names", "CONTROLLER",
                    "controller.quorum.voters", "1@127.0.0.1:9093");

    /// Returns settings for the properties file. A value is kept if Kafka accepts it together with
    /// the earlier ones; `BrokerConfigAgreesWithKafkaTest` compares what is rejected.
    SortedMap<String, String> forFile(Dice dice) {
        SortedMap<String, String> accepted = new TreeMap<>();
        draw(dice, Scope.NODE, 4, setting -> isOwn(setting) || isKnown.test(setting.name()))
                .forEach((name, value) -> {
                    accepted.put(name, value);
                    if (TIERING_LIMITS.matcher(name).matches() || !kafkaAccepts(accepted)) {
                        accepted.remove(name);
                    }
                });
        return accepted;
    }

    /// Returns settings to change while the brokers run, which they may reject.
    SortedMap<String, String> dynamic(Dice dice, Scope scope) {
        return draw(
                dice,
                scope,
                scope == Scope.NODE ? 10 : 6,
                setting ->
                        setting.isDynamic()
                                && !THREAD_COUNTS.matcher(setting.name()).matches()
                                && !isOwn(setting)
                                && isKnown.test(setting.name()));
    }

    /// Kafka ignores these in its properties file, so they must not change any result.
    private static boolean isOwn(Setting setting) {
        return setting.name().startsWith("odradek.");
    }

    private static SortedMap<String, String> draw(
            Dice dice, Scope scope, int oneIn, Predicate<Setting> filter) {
        SortedMap<String, String> drawn = new TreeMap<>();
        for (Setting setting : Setting.ALL) {
            Dice own = dice.named(setting.name());
            if (setting.scope() != scope
                    || !filter.test(setting)
                    || !(FETCH_LIMITS.matcher(setting.name()).matches()
                            ? own.oneIn(2)
                            : own.oneIn(oneIn))
                    || !Restriction.allows(setting)) {
                continue;
            }
            if (setting.range() instanceof Range range) {
                long value = integer(own, setting, Restriction.narrow(setting, range), drawn);
                drawn.put(setting.name(), Long.toString(value));
            } else if (!setting.choices().isEmpty()) {
                drawn.put(setting.name(), own.pick(setting.choices()));
            }
        }
        return drawn;
    }

    private static long integer(
            Dice dice, Setting setting, Range range, Map<String, String> drawn) {
        List<Long> special = Restriction.specialValuesOf(setting);
        if (!special.isEmpty() && dice.oneIn(4)) {
            return dice.pick(special);
        }
        long usual = setting.defaultNumber();
        LongStream candidates =
                switch (dice.below(8)) {
                    case 0, 1 -> LongStream.of(range.min(), range.min(), range.min() + 1);
                    case 2 -> LongStream.of(range.max(), Integer.MAX_VALUE);
                    case 3, 4, 5 -> related(setting).mapToLong(other -> valueOf(other, drawn));
                    default -> LongStream.of(usual / 2, 2 * usual, 2, 100, 10_000, 1 << 20);
                };
        List<Long> allowed = candidates.filter(range::contains).boxed().toList();
        return allowed.isEmpty() ? dice.number(range.min(), range.max()) : dice.pick(allowed);
    }

    /// Returns the two integers of the same unit whose names share the most words with a setting.
    private static Stream<Setting> related(Setting setting) {
        List<String> words = words(setting);
        return Setting.ALL.stream()
                .filter(other -> other.scope() == setting.scope() && !other.equals(setting))
                .filter(other -> other.unit().equals(setting.unit()) && other.range() != null)
                .sorted(
                        Comparator.comparingLong(
                                other -> -words(other).stream().filter(words::contains).count()))
                .limit(2);
    }

    private static List<String> words(Setting setting) {
        return List.of(setting.name().split("\\.", -1));
    }

    private static long valueOf(Setting setting, Map<String, String> drawn) {
        String value = drawn.get(setting.name());
        return value == null ? setting.defaultNumber() : Long.parseLong(value);
    }

    private static boolean kafkaAccepts(Map<String, String> settings) {
        var properties = new Properties();
        properties.putAll(MINIMAL_NODE);
        properties.putAll(settings);
        try {
            var _ = KafkaConfig.fromProps(properties, false);
            return true;
        } catch (ConfigException | IllegalArgumentException | ArithmeticException _) {
            return false;
        }
    }
}
