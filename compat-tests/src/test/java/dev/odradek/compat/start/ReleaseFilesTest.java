package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.CondaTools;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Requirement;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks the scripts that identify and release a build, and the workflow that calls them.
class ReleaseFilesTest {
    /// A repository with the scripts, whose commit is in `$head`.
    private static final String CLONE =
            """
            export GIT_CONFIG_GLOBAL=/dev/null
            git init -q clone && cd clone
            cp -R "$CHECKOUT"/{bin,.gitattributes} . && mkdir package && cp "$CHECKOUT"/package/*.sh package
            # These sources may themselves be an export.
            sed -i 's/^exported=.*/exported=\\x27$Format\\x3a%H$\\x27/' package/commit.sh
            git add . && git -c user.name=Test -c user.email=test@example.com commit -qm First
            head=$(git rev-parse HEAD | cut -c1-12)
            """;

    private static final String COPY =
            "mkdir package; cp -RL \"$CHECKOUT\"/{README.md,docs} .; cp -RL \"$CHECKOUT\"/package/{helm,compose} package\n";

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "true | HEAD",
                "echo >>bin/trogdor.sh | HEAD-dirty",
                "touch New.java | HEAD-dirty",
                "git archive -o ../x.tar HEAD; mkdir ../x; cd ../x; tar xf ../x.tar | HEAD",
                "mkdir inner; cp -R package inner; cd inner | unknown",
                "rm -rf .git; export ODRADEK_COMMIT=$head | HEAD"
            })
    void identifiesTheCommit(String change, String expected) {
        Requirement.program("git", "git");

        Child.Ended ended = run(CLONE + change + "\npackage/commit.sh | sed s/$head/HEAD/");

        assertThat(ended.lines()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "touch New.java | has uncommitted changes",
                "rm -rf .git | is not a Git clone",
                "mkdir ../out | ../out exists"
            })
    void buildsNoReleaseThatItCannotIdentifyOrThatOverwritesFiles(String change, String reason) {
        Requirement.program("git", "git");

        Child.Ended ended = run(CLONE + change + "\npackage/release.sh ../out");

        assertThat(ended.err()).startsWith("Cannot build a release: ").contains(reason);
        assertThat(ended.status()).isEqualTo(1);
    }

    @Test
    void chartAndManualHaveTheVersionOfThePom() {
        Child.Ended ended =
                run(
                        COPY
                                + """
                                "$CHECKOUT/package/copy-version.sh" '' .
                                for copy in README.md docs package/*; do diff -r "$CHECKOUT/$copy" "$copy"; done
                                """);

        assertThat(ended.lines()).as("what package/copy-version.sh would change").isEmpty();
        assertThat(ended.status()).isZero();
    }

    @Test
    void anotherVersionReplacesEveryCopy() {
        Child.Ended ended =
                run(
                        COPY
                                + """
                                old=$(sed -n 's/^version: //p' package/helm/odradek/Chart.yaml)
                                "$CHECKOUT/package/copy-version.sh" 77.0.1-rc1 .
                                grep -rhE "(dradek.?|ersion.{1,2})$old" README.md docs package || true
                                grep -h appVersion package/helm/odradek/Chart.yaml
                                grep -ho 'odradek-[^ ]*image.tar' docs/operating/container.md | sort -u
                                """);

        assertThat(ended.lines())
                .containsExactly("appVersion: 77.0.1-rc1", "odradek-77.0.1-rc1-image.tar");
    }

    @Test
    void actionlintAcceptsTheWorkflows() {
        String script = "cd '" + Home.checkout() + "'; actionlint .github/workflows/*.yml";

        Child.Ended ended =
                Child.run(
                        directory,
                        CondaTools.ACTIONLINT.require("actionlint"),
                        List.of("bash", "-ec", script));

        assertThat(ended.lines()).isEmpty();
        assertThat(ended.status()).isZero();
    }

    private Child.Ended run(String script) {
        return Child.run(
                directory,
                Map.of("CHECKOUT", Home.checkout().toString()),
                List.of("bash", "-ec", script));
    }
}
