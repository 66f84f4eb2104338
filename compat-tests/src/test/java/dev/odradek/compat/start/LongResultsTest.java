package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks how `.ci/long` records its steps and resumes. A step named `x` appends its name to the
/// file `ran`, and then runs what the file `x.sh` holds, if any. `WRAPPER` precedes its command.
class LongResultsTest {
    private static final String SCRIPT =
            """
            mkdir -p .ci package
            cp "$CHECKOUT"/.ci/{steps,results,engine} .ci; cp "$CHECKOUT/package/commit.sh" package
            stubs='all_steps() { for x in a b c; do step $x ${WRAPPER:-} bash -c "echo $x >>ran; touch $x.sh; . $x.sh"; done; }
              prepare() { built=$ODRADEK_COMMIT; }; step_limit=${LIMIT:-1m}'
            while IFS= read -r line; do
              [[ $line != form=default* ]] || echo "$stubs"
              printf '%s\\n' "$line"
            done <"$CHECKOUT/.ci/long" >.ci/long
            : >ran
            """;

    @TempDir Path directory;

    @Test
    void repeatsOnlyFailedStepsAndKeepsTheirSeedAndHistory() {
        Child.Ended first = run("one", "echo 'exit 3' >b.sh", "--seed 7");
        Child.Ended second = run("two", "rm b.sh", "");

        assertThat(first.status()).isEqualTo(1);
        assertThat(first.out()).containsPattern("FAILED +one +b\n.*b.1.log\n +Repeat with: bash");
        assertThat(second.status()).isZero();
        assertThat(ran()).containsExactly("b");
        assertThat(second.out())
                .contains("with seed 7", "passed on another commit: 2")
                .containsPattern("passed +one +a\n.*passed +two +b \\(failed attempts: 1\\)\n");
    }

    @Test
    void resumesAtAnInterruptedStep() {
        Child.Ended first = run("one", "echo 'kill $LONG; exec tail -f /dev/null' >b.sh", "");
        assertThat(ran()).containsExactly("a", "b");
        assertThat(first.out()).containsPattern("missing +b\n").contains("have not passed: 2");
        assertThat(first.status()).isEqualTo(1);

        assertThat(run("one", "rm b.sh", "").status()).isZero();
        assertThat(ran()).containsExactly("b", "c");
    }

    @Test
    void failsAStepAtItsLimit() {
        Child.Ended ended =
                run("one", "export LIMIT=0.2s; echo 'exec tail -f /dev/null' >b.sh", "--repeat b");

        assertThat(ended.out())
                .contains("Stopped at the limit of 0.2s")
                .containsPattern("FAILED +one +b");
    }

    @Test
    void failsAStepWhoseTestsFailAlthoughMavenSucceeds() {
        Child.Ended ended = run("one", "echo 'echo [ERROR] Tests run: 1, Failures: 1' >b.sh", "");

        assertThat(ended.out()).containsPattern("FAILED +one +b");
    }

    @Test
    void repeatsAFailedClassInItsModuleAndNotInAReleasedVersion() {
        String setup =
                """
                for module in {.,a,b,c}/target/released/log log; do
                  mkdir -p $module/src/test/java/p; touch $module/src/test/java/p/XTest.java
                done
                echo 'echo [ERROR] Tests run: 1, Failures: 1, Errors: 0 -- in p.XTest' >b.sh
                """;

        assertThat(run("one", setup, "").out())
                .contains("Repeat with: mvn verify -pl log -am -Dtest=XTest");
    }

    @ParameterizedTest
    @CsvSource({"env, FAILED", ".ci/without-tools, passed"})
    void acceptsMissingToolsOnlyInAStepThatHidesThem(String wrapper, String result) {
        String setup =
                """
                echo 'exec "$@"' >.ci/without-tools; chmod +x .ci/without-tools
                echo 'echo Test skipped, requirement not met: kcat' >b.sh
                """;

        Child.Ended ended = run("one", setup + "export WRAPPER=" + wrapper, "");

        assertThat(ended.out()).containsPattern(result + " +one +b");
    }

    @ParameterizedTest
    @CsvSource({"'', ''", "--summary, ''", "--repeat ^[ac]$, ac", "--restart, abc"})
    void runsPassedStepsOnlyOnRequest(String arguments, String expected) {
        assertThat(run("one", "", "").status()).isZero();

        assertThat(run("one", "", arguments).status()).isZero();
        assertThat(String.join("", ran())).isEqualTo(expected);
    }

    private Child.Ended run(String commit, String before, String arguments) {
        return Child.run(
                directory,
                Map.of("CHECKOUT", Home.checkout().toString(), "ODRADEK_COMMIT", commit),
                List.of(
                        "bash",
                        "-ec",
                        SCRIPT + before + "\nLONG=$$ exec bash .ci/long " + arguments));
    }

    private List<String> ran() {
        return Child.run(directory, Map.of(), List.of("cat", "ran")).lines();
    }
}
