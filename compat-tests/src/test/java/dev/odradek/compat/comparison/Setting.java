package dev.odradek.compat.comparison;

import dev.odradek.compat.harness.Home;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A row of the settings table. These tests import nothing of the broker, so they read the table
/// from the page that is generated from it.
///
/// @param defaultValue empty if there is none
/// @param unit such as `ms`, or empty
/// @param validValues such as `a 32-bit integer, at least 1`
record Setting(
        String name,
        Scope scope,
        String defaultValue,
        String unit,
        String validValues,
        boolean isDynamic) {

    enum Scope {
        NODE,
        TOPIC,
        GROUP
    }

    /// The bounds of an integer, both inclusive.
    record Range(long min, long max) {
        boolean contains(long value) {
            return value >= min && value <= max;
        }
    }

    private static final Map<String, Scope> SECTIONS =
            Map.of(
                    "## Odradek settings", Scope.NODE,
                    "## Node settings", Scope.NODE,
                    "## Topic settings", Scope.TOPIC,
                    "## Group settings", Scope.GROUP);

    private static final Pattern ROW =
            Pattern.compile(
                    "\\| `(\\S+)` \\| (?:`(.*?)` ?(.*?)|.*?) \\| (.*?) \\| (\\S+) \\| (.*)");
    private static final Pattern INTEGER =
            Pattern.compile(
                    "a (\\d+)-bit integer(?:, (?:at least|from) (-?\\d+)(?: to (\\d+))?)?.*");
    private static final Pattern FRACTION = Pattern.compile("a number, from (\\S+) to (\\S+)");
    private static final Pattern ONE_OF = Pattern.compile("text, one of (.*)");
    private static final Pattern SOME_OF = Pattern.compile(".* list, chosen from (.*?), with .*");

    /// The node, topic and group settings that have an effect.
    static final List<Setting> ALL = read();

    /// Returns the values that the table allows, or null if the setting is not an integer. Without
    /// a stated minimum, the range begins at 0 or at a negative default.
    @Nullable Range range() {
        Matcher integer = INTEGER.matcher(validValues);
        if (!integer.matches()) {
            return null;
        }
        long typeMax = Long.MAX_VALUE >> (Long.SIZE - Integer.parseInt(integer.group(1)));
        return new Range(
                integer.group(2) == null
                        ? Math.min(0, defaultNumber())
                        : Long.parseLong(integer.group(2)),
                integer.group(3) == null ? typeMax : Long.parseLong(integer.group(3)));
    }

    /// Returns the default of an integer, or 0 if there is none.
    long defaultNumber() {
        return defaultValue.isEmpty() ? 0 : Long.parseLong(defaultValue);
    }

    /// Returns the values to try for a setting that is not an integer. There are none for free
    /// text, class names and unbounded fractions.
    List<String> choices() {
        Matcher fraction = FRACTION.matcher(validValues);
        Matcher oneOf = ONE_OF.matcher(validValues);
        Matcher someOf = SOME_OF.matcher(validValues);
        if (fraction.matches()) {
            // In this form, because only Kafka's CreateTopics response keeps another one.
            return Stream.of(fraction.group(1), fraction.group(2))
                    .map(bound -> Double.valueOf(bound).toString())
                    .toList();
        }
        if (oneOf.matches()) {
            return List.of(oneOf.group(1).split(", ", -1));
        }
        if (someOf.matches()) {
            List<String> lists = new ArrayList<>();
            for (String entry : someOf.group(1).split(", ", -1)) {
                lists.addAll(lists.stream().map(list -> list + "," + entry).toList());
                lists.add(entry);
            }
            return lists;
        }
        return validValues.equals("true or false") ? List.of("true", "false") : List.of();
    }

    private static List<Setting> read() {
        List<Setting> settings = new ArrayList<>();
        Scope scope = null;
        try {
            for (String line :
                    Files.readAllLines(Home.checkout().resolve("docs/reference/settings.md"))) {
                Matcher row = ROW.matcher(line);
                if (line.startsWith("#")) {
                    scope = SECTIONS.get(line);
                } else if (scope != null
                        && row.matches()
                        && !row.group(6).contains("**No effect")) {
                    settings.add(
                            new Setting(
                                    row.group(1),
                                    scope,
                                    row.group(2) == null ? "" : row.group(2),
                                    row.group(3) == null ? "" : row.group(3),
                                    row.group(4),
                                    !row.group(5).equals("read-only")));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.copyOf(settings);
    }
}
