package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks which skipped tests fail a CI run.
class CiStepsTest {
    /// The `PATH` holds only the programs in `$2`, and those that the function needs.
    private static final String SCRIPT =
            """
            ln -s "$(type -P grep)" "$(type -P sort)" .
            for program in $2; do ln -s "$BASH" "$program"; done
            PATH=$PWD
            source "$1"
            check_requirements log
            """;

    @ParameterizedTest
    @CsvSource({
        "'',         helm needs micromamba,              0",
        "micromamba, helm needs micromamba,              1",
        "'',         helm needs micromamba; kcat,        1"
    })
    void onlyAMachineWithoutMicromambaMaySkipItsTools(
            String programs, String reasons, int status, @TempDir Path directory)
            throws IOException {
        String prefix = "Test skipped, requirement not met: ";
        Files.writeString(directory.resolve("log"), prefix + reasons.replace("; ", "\n" + prefix));
        String steps = Home.checkout().resolve(".ci/steps").toString();

        Child.Ended ended =
                Child.run(directory, Map.of(), List.of("bash", "-c", SCRIPT, "-", steps, programs));

        assertThat(ended.out()).contains(reasons.split("; ")).contains("did not run");
        assertThat(ended.status()).isEqualTo(status);
    }
}
