package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the scripts in a clone that is not built, where any side effect leaves a file.
class ScriptArgumentsTest {
    @TempDir Path directory;

    static Stream<String> commands() throws IOException {
        try (Stream<Path> files = Files.list(Home.checkout().resolve("bin"))) {
            List<String> own =
                    files.filter(Files::isExecutable)
                            .map(file -> "bin/" + file.getFileName())
                            .filter(name ->
                                    name.matches("bin/(odradek-|kafka-(server|storage|run)).*"))
                            .sorted()
                            .toList();
            return Stream.concat(
                    own.stream(),
                    Stream.of(
                            "package/image.sh",
                            "package/image-in-docker.sh",
                            "package/release.sh"));
        }
    }

    private Child.Ended run(String command) throws IOException {
        Path clone = Files.createTempDirectory(directory, "clone");
        String script =
                """
                cd "$CLONE" && mkdir broker package
                cp -R "$CHECKOUT"/{bin,pom.xml} . && cp "$CHECKOUT"/package/*.sh package
                before=$(find .)
                %s
                status=$?
                [ "$(find .)" = "$before" ] || status=99
                exit $status
                """
                        .formatted(command);
        return Child.run(
                directory,
                Map.of("CLONE", clone.toString(), "CHECKOUT", Home.checkout().toString()),
                List.of("bash", "-c", script));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void helpAndVersionHaveNoSideEffects(String command) throws IOException {
        Child.Ended help = run(command + " --help");
        Child.Ended version = run(command + " --version");

        assertThat(List.of(help, version)).allMatch(each -> each.err().isEmpty());
        assertThat(help.status()).isEqualTo(command.endsWith("stop.sh") ? 1 : 0);
        assertThat(version.status()).isZero();
        assertThat(help.out()).isNotBlank().doesNotContain("shellcheck");
        assertThat(version.out()).matches("(Odradek )?\\d+\\.\\d+\\.\\d+\\S*\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    odradek-cluster.sh stpo                      | Unknown command stpo
                    odradek-cluster.sh broker                    | Unknown command broker
                    odradek-cluster.sh ./mine stop               | Unexpected argument stop
                    odradek-cluster.sh start --force             | Unknown option --force
                    kafka-server-start.sh -daemon                | properties file is missing
                    kafka-server-start.sh -daemon --override a=b | properties file is missing
                    kafka-server-start.sh ""                     | properties file is missing
                    """)
    void mistakeStartsNothing(String command, String message) throws IOException {
        Child.Ended ended = run("bin/" + command);

        assertThat(ended.status()).isOne();
        assertThat(ended.out() + ended.err()).contains(message);
    }

    /// A clone is in this state after an update from a release without separate commands.
    @Test
    void onlyTheBuildScriptBuildsMissingCommandsBesideABuiltBroker() throws IOException {
        Child.Ended ended =
                run(
                        """
                        mkdir -p broker/target commands/target tool && touch broker/target/odradek-broker-1.jar commands/pom.xml
                        echo 'touch commands/target/odradek-commands-1.jar' >tool/mvn && chmod +x tool/mvn && PATH=$PWD/tool:$PATH
                        bin/odradek-verify.sh data
                        echo "built: $(ls commands/target)"
                        bin/odradek-build.sh
                        echo "built: $(ls commands/target)"
                        """);

        assertThat(ended.out())
                .containsSubsequence(
                        "the commands are not: stop the nodes of",
                        "built: \n",
                        "built: odradek-commands-1.jar\n");
    }

    @Test
    void nodeIsTrainedAgainOnceKafkasClientsAreDownloaded() throws IOException {
        Child.Ended ended =
                run(
                        """
                        mkdir -p broker/target tools/target && touch -t 202001010000 broker/target/odradek-broker-1.jar
                        bin/odradek-build.sh >/dev/null
                        echo trained >broker/target/odradek.aot && touch -t 202101010000 broker/target/odradek.aot
                        echo "before: $(bin/odradek-build.sh)."
                        touch tools/target/libraries.txt
                        echo "after: $(bin/odradek-build.sh)"
                        """);

        assertThat(ended.out()).containsSubsequence("before: .", "after: Creating AOT caches");
    }

    @Test
    void nodeIsTrainedWithoutClientsIfTheyFail() throws IOException {
        Child.Ended ended =
                run(
                        """
                        mkdir -p broker/target tools/target && rm pom.xml
                        touch -t 202001010000 broker/target/odradek-broker-1.jar tools/target/libraries.txt
                        cat >bin/kafka-run-class.sh <<'END'
                        #!/bin/sh
                        case $* in *TrainingClients) exit 1 ;; esac
                        for each; do case $each in -XX:AOTCacheOutput=*) echo trained >"${each#*=}" ;; esac; done
                        END
                        bin/odradek-build.sh && cat broker/target/odradek.aot
                        """);

        assertThat(ended.out())
                .containsSubsequence("with clients, so a new node will need more CPU", "trained\n")
                .doesNotContain("startup will be slower");
    }

    @Test
    void failedTrainingIsReportedAndRepeated() throws IOException {
        Child.Ended ended =
                run(
                        """
                        mkdir broker/target && touch broker/target/odradek-broker-1.jar
                        bin/odradek-build.sh && bin/odradek-build.sh
                        """);

        assertThat(ended.lines())
                .filteredOn(line -> line.startsWith("Failed to create the AOT cache"))
                .hasSize(2);
    }
}
