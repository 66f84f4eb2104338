package dev.odradek.compat.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.KafkaRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import kafka.server.KafkaConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Derives the removed settings and the changed defaults from the jars of Kafka 3, and checks that
/// the manual accounts for each. `SettingsAgreeWithKafkaTest` shows that the reference release has
/// Odradek's defaults, and `Kafka3CheckTest` that the check prints the manual's lines.
class Kafka3SettingsIT {
    @Test
    void manualListsEveryChangeSinceTheLastRelease() throws Exception {
        assertListed(KafkaRelease.LAST_OF_3);
    }

    static Stream<KafkaRelease> earlierReleases() {
        return KafkaRelease.ALL.stream().filter(release -> !release.isAtLeast("3.9"));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("earlierReleases")
    void manualListsEveryChangeSince(KafkaRelease release) throws Exception {
        assertListed(release);
    }

    private static void assertListed(KafkaRelease release)
            throws IOException, ReflectiveOperationException {
        String page =
                Files.readString(Home.checkout().resolve("docs/reference/kafka-3-settings.md"));
        Map<String, String> changed = new TreeMap<>();
        try (var jars = new ReleaseJars(release)) {
            changed.putAll(changes(jars.brokerSettings(), KafkaConfig.configDef()));
            changed.putAll(changes(jars.topicSettings(), LogConfig.configDefCopy()));
        }

        assertThat(changed)
                .containsKeys("num.recovery.threads.per.data.dir", "message.format.version");
        assertThat(changed.entrySet())
                .as("the settings of %s that the manual lacks, with their old defaults", release)
                .filteredOn(old -> !isListed(page, old.getKey(), old.getValue()))
                .isEmpty();
    }

    private static boolean isListed(String page, String name, String oldDefault) {
        if (page.contains("| `" + name + "=")) {
            return page.contains("`" + name + "=" + oldDefault + "`")
                    || page.contains("`" + name + "=<n>`");
        }
        return page.contains(
                "`" + name.replaceFirst("^(zookeeper|password\\.encoder)\\..*", "$1.*") + "`");
    }

    /// Returns the old defaults of the settings that were removed or have another default now.
    private static Map<String, String> changes(Object oldConfigDef, Object currentConfigDef)
            throws ReflectiveOperationException {
        Map<String, String> changed = defaults(oldConfigDef);
        defaults(currentConfigDef).forEach(changed::remove);
        return changed;
    }

    private static Map<String, String> defaults(Object configDef)
            throws ReflectiveOperationException {
        Map<String, String> defaults = new TreeMap<>();
        var keys = (Map<?, ?>) configDef.getClass().getMethod("configKeys").invoke(configDef);
        for (var entry : keys.entrySet()) {
            Object key = entry.getValue();
            defaults.put(
                    entry.getKey().toString(),
                    text(key.getClass().getField("defaultValue").get(key)));
        }
        return defaults;
    }

    /// Ignores changes of form: a string or null that became a list, and the order of a map's
    /// entries.
    private static String text(Object value) {
        return switch (value) {
            case null -> "";
            case List<?> list -> String.join(",", list.stream().map(Object::toString).toList());
            default -> String.join(",", Stream.of(value.toString().split(",")).sorted().toList());
        };
    }
}
