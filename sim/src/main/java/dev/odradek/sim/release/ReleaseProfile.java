package dev.odradek.sim.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The feature levels, API versions and record versions of one Kafka release, from the table
/// `kafka-releases.txt`.
public final class ReleaseProfile {
    /// The kinds of rows in the table.
    public enum Kind {
        /// The levels of a feature, such as `group.version`.
        FEATURE,
        /// The versions of an API that brokers serve, such as `FETCH`.
        BROKER,
        /// The versions of an API that controllers serve.
        CONTROLLER,
        /// The versions of a record that the release reads, such as `PartitionRecord`.
        RECORD
    }

    /// An inclusive range of versions or levels.
    public record Range(short lowest, short highest) {
        public boolean contains(int version) {
            return version >= lowest && version <= highest;
        }

        @Override
        public String toString() {
            return lowest + "-" + highest;
        }
    }

    /// All releases in the table, oldest first.
    public static final List<ReleaseProfile> ALL = load();

    /// The release whose protocol Odradek implements.
    public static final ReleaseProfile REFERENCE = ALL.getLast();

    /// The releases before [#REFERENCE], oldest first.
    public static final List<ReleaseProfile> OLDER = ALL.subList(0, ALL.size() - 1);

    private static final int FIRST_RELEASE_COLUMN = 2;

    private final String version;
    private final Map<String, Map<String, Range>> rangesByKind = new TreeMap<>();

    private ReleaseProfile(List<String[]> rows, int column) {
        version = rows.getFirst()[column];
        for (String[] row : rows.subList(1, rows.size())) {
            if (!row[column].equals("-")) {
                String[] bounds = row[column].split("-", -1);
                var range =
                        new Range(
                                Short.parseShort(bounds[0]),
                                Short.parseShort(bounds[bounds.length - 1]));
                rangesByKind
                        .computeIfAbsent(row[0].toUpperCase(Locale.ROOT), _ -> new TreeMap<>())
                        .put(row[1], range);
            }
        }
    }

    private static List<ReleaseProfile> load() {
        try (InputStream table =
                requireNonNull(ReleaseProfile.class.getResourceAsStream("kafka-releases.txt"))) {
            List<String[]> rows =
                    new String(table.readAllBytes(), UTF_8)
                            .lines()
                            .filter(line -> !line.startsWith("#"))
                            .map(line -> line.split(" +"))
                            .toList();
            List<ReleaseProfile> releases = new ArrayList<>();
            for (int column = FIRST_RELEASE_COLUMN; column < rows.getFirst().length; column++) {
                releases.add(new ReleaseProfile(rows, column));
            }
            return List.copyOf(releases);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the releases that can run in a cluster with these finalized levels, oldest first.
    public static List<ReleaseProfile> ableToRunAt(Map<String, Short> levels) {
        return ALL.stream().filter(release -> release.canRunAt(levels)).toList();
    }

    /// Returns the ranges of one kind, sorted by name. Anything that the release lacks is absent.
    public Map<String, Range> ranges(Kind kind) {
        return Collections.unmodifiableMap(requireNonNull(rangesByKind.get(kind.name())));
    }

    /// Whether the release supports this version or level.
    public boolean supports(Kind kind, String name, int versionOrLevel) {
        Range range = ranges(kind).get(name);
        return range != null && range.contains(versionOrLevel);
    }

    /// Whether the release supports all these finalized levels. Level 0 disables a feature.
    public boolean canRunAt(Map<String, Short> levels) {
        return levels.entrySet().stream()
                .allMatch(level ->
                        level.getValue() == 0
                                || supports(Kind.FEATURE, level.getKey(), level.getValue()));
    }

    @Override
    public String toString() {
        return "Kafka " + version;
    }
}
