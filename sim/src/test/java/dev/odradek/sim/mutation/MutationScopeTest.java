package dev.odradek.sim.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.check.Invariant;
import dev.odradek.sim.mutation.MutationScope.Part;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MutationScopeTest {
    private static final MutationScope SCOPE =
            new MutationScope(
                    List.of(new Part("forms", Path.of("target/test-classes"), ".*Test\\$Forms")),
                    List.of(".*\\.Invariant\\..*", ".*\\.(log|toString)"));

    @ParameterizedTest
    @CsvSource({
        "compares, negate boundary drop",
        "asserts, ''",
        "onlyLogs, ''",
        "logsInBranch, negate drop",
        "logsAndWorks, negate drop",
        "logsAndWorksIfAccepted, negate boundary negate drop",
        "worksInLambda, drop",
        "loops, drop drop",
        "switches, drop",
        "matches, negate drop",
        "cleansUp, drop drop",
        "closes, drop drop",
        "toString, ''",
        "clinit, ''"
    })
    void mutatesOnlyHandwrittenCodeThatMatters(String method, String operators) throws IOException {
        List<String> found =
                SCOPE.mutants().stream()
                        .filter(mutant -> mutant.method().matches("(.*\\W)?" + method + "(\\W.*)?"))
                        .map(mutant -> mutant.toString().split(" ", 3)[1])
                        .toList();

        assertThat(String.join(" ", found)).isEqualTo(operators);
    }

    @Test
    void sampleDependsOnlyOnItsSeedAndItsMutants() throws IOException {
        List<Mutant> all = SCOPE.mutants();
        List<Mutant> sample = MutationScope.sample(all, 1, 5);
        List<Mutant> fewer = new ArrayList<>(all.reversed());
        fewer.remove(MutationScope.sample(all, 1, 6).getLast());

        assertThat(MutationScope.sample(fewer, 1, 5)).isEqualTo(sample);
        assertThat(MutationScope.sample(all, 1, 9)).startsWith(sample.toArray(Mutant[]::new));
        assertThat(MutationScope.sample(all, 2, 5)).isNotEqualTo(sample);
    }

    record Box(int size) {}

    /// Is never run.
    static final class Forms {
        static final int SIZE = Boolean.getBoolean("large") ? 2 : 1;

        void compares(long a, long b) {
            if (a < b) {
                work();
            }
        }

        void asserts(int a, int b) {
            Invariant.check(a < b || (a == 0 && b == 0), "%s %s", a > 0 ? "up" : "down", b);
        }

        void onlyLogs(int a, int b) {
            if (a < b || a == 0) {
                log(() -> a > 0 ? "up" : "down");
            }
        }

        void logsInBranch(boolean a, boolean b) {
            if (a) {
                if (b) {
                    log(() -> "both");
                }
            } else {
                work();
            }
        }

        void logsAndWorks(boolean a) {
            if (a) {
                log(() -> "working");
                work();
            }
        }

        void logsAndWorksIfAccepted(List<Boolean> accepted, int a) {
            if (accepted.contains(a > 0)) {
                log(() -> "working");
                work();
            }
        }

        Runnable worksInLambda() {
            return () -> work();
        }

        void loops(List<Runnable> list, Runnable[] array) {
            for (Runnable task : list) {
                task.run();
            }
            for (Runnable task : array) {
                task.run();
            }
        }

        void switches(String name) {
            switch (name) {
                case "work" -> work();
                default -> {}
            }
        }

        void matches(Object value) {
            if (value instanceof Box(int _)) {
                work();
            }
        }

        void cleansUp() {
            try {
                work();
            } finally {
                work();
            }
        }

        void closes() {
            try (var _ = new StringReader("")) {
                work();
            }
        }

        void work() {}

        void log(Supplier<String> message) {
            System.out.println(message.get());
        }

        @Override
        public String toString() {
            return SIZE > 1 ? "large" : "small";
        }
    }
}
