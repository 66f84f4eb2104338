package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.SettingTests.Row;
import dev.odradek.broker.config.setting.SupportLevel;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.sim.planted.Planting;
import dev.odradek.sim.planted.PlantingJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that each setting with an effect has a test that fails if its value is ignored.
class SettingTestsTest {
    @Test
    void everySettingWithAnEffectHasOneTest() throws IOException {
        List<String> effective =
                Settings.all().stream()
                        .filter(setting -> setting.supportLevel() != SupportLevel.NO_EFFECT)
                        .map(SettingTests::keyOf)
                        .toList();

        assertThat(rows().stream().map(Row::key))
                .as("the settings in %s", SettingTests.TABLE)
                .containsExactlyInAnyOrderElementsOf(effective);
    }

    @Test
    void everyNamedTestExists() throws IOException {
        List<Path> modules = SettingTests.modules();
        List<Row> missing = new ArrayList<>();
        for (Row row : rows()) {
            String file = "src/test/java/" + row.className().replace('.', '/') + ".java";
            Optional<Path> source =
                    modules.stream()
                            .map(each -> each.resolve(file))
                            .filter(Files::exists)
                            .findAny();
            if (source.isEmpty()
                    || !Files.readString(source.get()).contains(" void " + row.method() + "(")) {
                missing.add(row);
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void everyEditFitsTheCode() {
        assertThat(Planting.editedClasses(IgnoredSetting.EDITS)).isNotEmpty();
    }

    /// `-Dsettings=<pattern>` selects rows of the table; all of them take ten minutes. The other
    /// modules must be compiled.
    @Test
    @Tag("long")
    void everyTestFailsIfItsSettingIsIgnored(@TempDir Path directory) throws Exception {
        // The plug-in loader skips everything in the directory of its jar, such as test plug-ins.
        var classPath = new StringBuilder("plugin/target/classes");
        classPath.append(File.pathSeparator).append(System.getProperty("java.class.path"));
        // The tests of several modules use fixtures of `log`.
        Stream.concat(SettingTests.modules().stream(), Stream.of(Path.of("../log")))
                .map(module -> module.resolve("target/test-classes"))
                .forEach(classes -> classPath.append(File.pathSeparator).append(classes));

        PlantingJvm.Result result =
                PlantingJvm.run(
                        directory,
                        Duration.ofMinutes(30),
                        classPath.toString(),
                        SettingProof.class,
                        List.of(
                                SettingTests.TABLE.toString(),
                                System.getProperty("settings", "fetch")));

        System.out.print(result.output());
        assertThat(result.status())
                .as(
                        "%s",
                        result.output().lines().filter(line -> !line.startsWith("proven")).toList())
                .isZero();
    }

    private static List<Row> rows() throws IOException {
        return SettingTests.read(SettingTests.TABLE);
    }
}
