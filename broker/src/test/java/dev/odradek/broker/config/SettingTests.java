package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The table `setting-tests.txt`, which names a test for each setting that has an effect.
final class SettingTests {
    static final Path TABLE = Path.of("src/test/resources/setting-tests.txt");
    static final String QUOTA = "quota:";

    /// Classes that only validate values. A setting that no other class reads has no effect.
    static final Set<String> VALIDATORS =
            Set.of(
                    "ChangedDefaults",
                    "ClusterCheck",
                    "Kafka3Check",
                    "TimestampLimits",
                    "CrossChecks",
                    "GroupChecks",
                    "StreamsGroupChecks",
                    "GroupOverrides",
                    "ClientMetricsOverrides",
                    "DynamicUpdateChecks",
                    "ConfigChanges",
                    "MetadataOutline",
                    "SchemaRegistryChecks",
                    "StartupWarnings",
                    "TieringChecks");

    /// @param key see [#keyOf]
    /// @param test `package.Class#method`, relative to `dev.odradek.broker`
    record Row(String key, String test) {
        String className() {
            return "dev.odradek.broker." + test.substring(0, test.indexOf('#'));
        }

        String method() {
            return test.substring(test.indexOf('#') + 1);
        }
    }

    private SettingTests() {}

    static List<Row> read(Path table) throws IOException {
        return Files.readAllLines(table).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" +", 2))
                .map(fields -> new Row(fields[0], fields[1]))
                .toList();
    }

    /// Returns the name of a setting, with a prefix unless it is a broker setting.
    static String keyOf(Setting<?> setting) {
        String prefix =
                switch (setting.scope()) {
                    case BROKER, BROKER_AT_RUN_TIME -> "";
                    case TOPIC -> "topic:";
                    case GROUP -> "group:";
                    case CLIENT_METRICS -> "client-metrics:";
                    case USER_OR_CLIENT, IP -> QUOTA;
                };
        return prefix + setting.name();
    }

    /// Returns the folders of the modules whose tests may be named. The tests of `config` may not:
    /// they show only how values are parsed.
    static List<Path> modules() throws IOException {
        try (Stream<Path> children = Files.list(Path.of("."))) {
            return Stream.concat(
                            Stream.of(Path.of("."), Path.of("../cluster-simulation")),
                            children.sorted())
                    .filter(folder -> Files.isDirectory(folder.resolve("src/test/java")))
                    .filter(folder -> !folder.endsWith("config"))
                    .toList();
        }
    }
}
