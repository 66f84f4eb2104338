package dev.odradek.compat.replacement;

import dev.odradek.compat.directory.DirectoryRoundTrip;
import dev.odradek.compat.directory.FilledDirectory;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Odradek takes over from a release of Kafka, and that release comes back. The results are printed
/// as a table, for `docs/reference/older-releases.md`.
///
/// By default, only combined nodes of Kafka 3.9 and of the reference release are replaced.
/// `-Dodradek.releases=all`, or a list such as `3.3,4.0`, runs every scenario for those releases,
/// or only the one that `-Dodradek.scenario` names.
@Tag("long")
class KafkaReleasesIT {
    private static final @Nullable String SELECTED = System.getProperty("odradek.releases");
    private static final Map<KafkaRelease, Map<Scenario, String>> RESULTS = new LinkedHashMap<>();

    private enum Scenario {
        /// A single node is killed, and its directory changes hands.
        DIRECTORY("Data directory"),
        /// Three combined nodes with static voters.
        COMBINED("Combined nodes"),
        /// Three controllers and three brokers, with dynamic voters if the release has them.
        SEPARATE("Separate controllers");

        private final String heading;

        Scenario(String heading) {
            this.heading = heading;
        }

        String run(KafkaRelease release) throws InterruptedException {
            var voters = release.isAtLeast("3.9") ? Shape.Voters.DYNAMIC : Shape.Voters.STATIC;
            String name = "kafka-" + release.version() + "-" + this;
            return switch (this) {
                case DIRECTORY -> takeOverDirectory(name, release);
                case COMBINED ->
                        replace(name, release, Shape.combined(3).with(Shape.Voters.STATIC));
                case SEPARATE -> replace(name, release, Shape.apart(3, 3).with(voters));
            };
        }
    }

    @TestFactory
    Stream<DynamicTest> takesOverAndHandsBack() {
        String only = System.getProperty("odradek.scenario", SELECTED == null ? "COMBINED" : null);
        var scenarios = only == null ? List.of(Scenario.values()) : List.of(Scenario.valueOf(only));
        return KafkaRelease.ALL.stream()
                .filter(KafkaReleasesIT::isSelected)
                .flatMap(release -> scenarios.stream().map(scenario -> test(release, scenario)));
    }

    private static boolean isSelected(KafkaRelease release) {
        if (SELECTED == null) {
            return List.of(KafkaRelease.LAST_OF_3, KafkaRelease.REFERENCE).contains(release);
        }
        return SELECTED.equals("all")
                || List.of(SELECTED.split(",")).contains(release.minorVersion());
    }

    private static DynamicTest test(KafkaRelease release, Scenario scenario) {
        return DynamicTest.dynamicTest(
                release + ": " + scenario.heading,
                () -> {
                    var row = RESULTS.computeIfAbsent(release, _ -> new LinkedHashMap<>());
                    row.put(scenario, "FAILED");
                    row.put(scenario, scenario.run(release));
                });
    }

    private static String takeOverDirectory(String name, KafkaRelease release) {
        var shape = Shape.combined(1).with(Shape.Voters.STATIC);
        try (var cluster = Cluster.create(name, shape, FilledDirectory.settings())) {
            var node = release.installOn(cluster.member(1).node()).format(Kind.KAFKA, List.of());
            DirectoryRoundTrip.run(
                    node, release, Kind.KAFKA, Kind.ODRADEK, DirectoryRoundTrip.Shutdown.KILLED);
            return "identical";
        }
    }

    private static String replace(String name, KafkaRelease release, Shape shape)
            throws InterruptedException {
        var kafka = new Software.Kafka(release);
        try (var cluster = LoadedCluster.start(name, shape, kafka, release)) {
            cluster.replaceAll(Software.THIS_BUILD);
            cluster.replaceAll(kafka);
            var verified = cluster.finish();
            return String.format(
                    Locale.ROOT,
                    "%,d records, %d transactions",
                    verified.records(),
                    verified.transactions());
        }
    }

    @AfterAll
    static void printTable() {
        var table =
                new Figures(
                        "Kafka",
                        Stream.of(Scenario.values())
                                .map(each -> each.heading)
                                .toArray(String[]::new));
        RESULTS.forEach((release, row) ->
                table.row(
                        release.version(),
                        Stream.of(Scenario.values())
                                .map(scenario -> row.getOrDefault(scenario, "not run"))
                                .toArray()));
        table.print();
    }
}
