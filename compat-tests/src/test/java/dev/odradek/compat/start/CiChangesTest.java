package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks which files `.ci/check` takes for changed, in a small repository.
class CiChangesTest {
    private static final String FUNCTIONS =
            """
            set -e
            commit() { for file; do echo x >>"$file"; done; git add -A; git -c user.name=test -c user.email=test@localhost commit -qm change; }
            pass() { .ci/changes --passed "$(.ci/changes --tree)"; }
            """;

    @TempDir Path clone;

    @BeforeEach
    void createRepository() {
        run(
                """
                git init -q -b main && mkdir .ci && cp "$CHECKOUT/.ci/changes" .ci && printf 'target\\ncommand.*' >.gitignore
                commit first && commit second
                """);
    }

    @Test
    void withoutAPassTheWholeBranchHasChanged() {
        assertThat(changedAfter("git checkout -qb topic; commit a; commit b; touch new"))
                .containsExactly("a", "b", "new");
    }

    @Test
    void withoutAnyDifferenceTheLastCommitHasChanged() {
        assertThat(changedAfter(":")).containsExactly("second");
    }

    @Test
    void commitsThatHavePassedAreNotCheckedAgain() {
        assertThat(changedAfter("git checkout -qb topic; commit a; commit b; pass; commit c"))
                .containsExactly("c");
    }

    @Test
    void committingWhatHasPassedChangesNothing() {
        assertThat(changedAfter("touch a; pass; commit")).isEmpty();
    }

    @Test
    void everyCommitOnMainSinceThePassHasChanged() {
        assertThat(changedAfter("pass; commit a; commit b; rm first"))
                .containsExactly("a", "b", "first");
    }

    @Test
    void anotherBranchIsComparedWithMain() {
        assertThat(
                        changedAfter(
                                "git checkout -qb one; commit a b; pass; git checkout -qb two main; commit c"))
                .containsExactly("c");
    }

    @Test
    void prunedTreeIsIgnored() {
        assertThat(changedAfter("touch a; pass; git prune; touch b")).containsExactly("a", "b");
    }

    @Test
    void stagesNothing() {
        assertThat(run("touch a; pass; git status --short")).containsExactly("?? a");
    }

    private List<String> changedAfter(String commands) {
        return run(commands + "; .ci/changes \"$(.ci/changes --base)\"");
    }

    private List<String> run(String commands) {
        Child.Ended ended =
                Child.run(
                        clone,
                        Map.of("CHECKOUT", Home.checkout().toString()),
                        List.of("bash", "-c", FUNCTIONS + commands));
        assertThat(ended.status()).as(ended::toString).isZero();
        return ended.out().lines().toList();
    }
}
