package dev.odradek.broker.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.ServerProperties;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the loading of `server.properties` with overrides and config providers.
class ServerPropertiesTest {
    @TempDir Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"server", "broker", "controller"})
    void sampleConfigsProduceNoUnexpectedWarnings(String sample) {
        Path file = Path.of("../../config", sample + ".properties");

        BrokerConfig config = BrokerConfig.of(read(file, List.of(), Map.of()));

        assertThat(config.startupWarnings())
                .allSatisfy(line ->
                        assertThat(line).startsWith("Ignoring settings that are not implemented"));
        assertThat(config.isController()).isEqualTo(!sample.equals("broker"));
    }

    @Test
    void commandLineOverridesFile() throws IOException {
        Path file = Files.writeString(dir.resolve("p"), "a = 1 \nb: 2\n# c=3\n");

        Map<String, String> values = read(file, List.of("b=4=5", "d", "e="), Map.of());

        assertThat(values)
                .containsExactlyInAnyOrderEntriesOf(
                        Map.of("a", "1 ", "b", "4=5", "d", "", "e", ""));
    }

    @Test
    void resolvesVariablesFromEnvironmentFileAndDirectory() throws IOException {
        String kafka = "org.apache.kafka.common.config.provider.";
        Files.writeString(dir.resolve("rack"), "r9");
        Path secrets = Files.writeString(dir.resolve("secrets"), "port=9095\n");
        Path file =
                Files.writeString(
                        dir.resolve("p"),
                        String.join(
                                "\n",
                                "config.providers=env,file,dir",
                                "config.providers.env.class=" + kafka + "EnvVarConfigProvider",
                                "config.providers.file.class=" + kafka + "FileConfigProvider",
                                "config.providers.dir.class=" + kafka + "DirectoryConfigProvider",
                                "node.id=${env:NODE}",
                                "other=${env:ABSENT}-${none:x}",
                                "listeners=A://h:${file:" + secrets + ":port}",
                                "broker.rack=${dir:" + dir + ":rack}"));

        Map<String, String> values = read(file, List.of(), Map.of("NODE", "7"));

        assertThat(values)
                .containsEntry("node.id", "7")
                .containsEntry("other", "${env:ABSENT}-${none:x}")
                .containsEntry("listeners", "A://h:9095")
                .containsEntry("broker.rack", "r9");
    }

    @Test
    void keyCannotEscapeAllowedDirectory() throws IOException {
        Path allowed = Files.createDirectory(dir.resolve("allowed"));
        Files.writeString(dir.resolve("secret"), "s");
        Path file =
                Files.writeString(
                        dir.resolve("p"),
                        String.join(
                                "\n",
                                "config.providers=d",
                                "config.providers.d.class="
                                        + DirectoryConfigProvider.class.getName(),
                                "config.providers.d.param.allowed.paths=" + allowed,
                                "a=${d:" + allowed + ":../secret}"));

        assertThat(read(file, List.of(), Map.of()))
                .containsEntry("a", "${d:" + allowed + ":../secret}");
    }

    @Test
    void allowedPathsAreComparedAfterResolvingSymbolicLinks() throws IOException {
        Path allowed = Files.createDirectory(dir.resolve("allowed"));
        Path outside = Files.createDirectory(dir.resolve("outside"));
        Path alias = Files.createSymbolicLink(dir.resolve("alias"), allowed);
        Path inside = Files.writeString(allowed.resolve("public"), "k=public");
        Path secret = Files.writeString(outside.resolve("secret"), "k=secret");
        Files.createSymbolicLink(allowed.resolve("to-public"), inside);
        Files.createSymbolicLink(allowed.resolve("to-secret"), secret);
        Files.createSymbolicLink(allowed.resolve("to-outside"), outside);
        Path file =
                Files.writeString(
                        dir.resolve("p"),
                        String.join(
                                "\n",
                                "config.providers=d,f",
                                "config.providers.d.class="
                                        + DirectoryConfigProvider.class.getName(),
                                "config.providers.f.class=" + FileConfigProvider.class.getName(),
                                "config.providers.d.param.allowed.paths=" + alias,
                                "config.providers.f.param.allowed.paths=" + alias,
                                "file=${f:" + allowed + "/to-public:k}",
                                "key=${d:" + alias + ":to-public}",
                                "file.outside=${f:" + alias + "/to-secret:k}",
                                "key.outside=${d:" + alias + ":to-secret}",
                                "directory.outside=${d:" + alias + "/to-outside:secret}"));

        Map<String, String> values = read(file, List.of(), Map.of());

        assertThat(values).containsEntry("file", "public").containsEntry("key", "k=public");
        assertThat(List.of("file.outside", "key.outside", "directory.outside"))
                .allSatisfy(name -> assertThat(values.get(name)).startsWith("${"));
    }

    @Test
    void refusesToStartWithMissingProviderClass() throws IOException {
        Path file =
                Files.writeString(
                        dir.resolve("p"), "config.providers=v\nconfig.providers.v.class=com.V\n");

        assertThatThrownBy(() -> read(file, List.of(), Map.of()))
                .hasMessageStartingWith("Invalid value com.V for configuration config.providers.v");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "ISO-8859-1"})
    void preservesNonAsciiCharactersInSecret(String encoding) throws IOException {
        String secret = "gr\u00FC\u00DFe";
        Path secrets =
                Files.writeString(dir.resolve("s"), "p=" + secret, Charset.forName(encoding));
        Path file =
                Files.writeString(
                        dir.resolve("p"),
                        "config.providers=f\n"
                                + "config.providers.f.class="
                                + FileConfigProvider.class.getName()
                                + "\nbroker.rack=${f:"
                                + secrets
                                + ":p}");

        assertThat(read(file, List.of(), Map.of())).containsEntry("broker.rack", secret);
    }

    @Test
    void errorNamesMissingFile() {
        assertThatThrownBy(() -> read(dir.resolve("no"), List.of(), Map.of()))
                .hasMessage("Cannot read " + dir.resolve("no") + ": no such file");
    }

    private static Map<String, String> read(
            Path file, List<String> overrides, Map<String, String> environment) {
        try (var plugins = new Plugins()) {
            return ServerProperties.read(file, overrides, environment, plugins::valueSource);
        }
    }
}
