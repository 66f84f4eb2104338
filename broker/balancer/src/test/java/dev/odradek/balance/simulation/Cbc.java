package dev.odradek.balance.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs the COIN-OR solver for mixed-integer programs.
final class Cbc {
    private static final Pattern BOUND =
            Pattern.compile("(?:Optimal solution found\\s+Objective value|Lower bound):\\s+(\\S+)");

    private Cbc() {}

    /// Skips the test unless the solver is installed. `.ci/long` fails if its log has this message.
    static void require() {
        if (Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .noneMatch(directory -> Files.isExecutable(Path.of(directory, "cbc")))) {
            String message = "cbc is missing; install it with: apt-get install coinor-cbc";
            System.out.println("Test skipped, requirement not met: " + message);
            abort(message);
        }
    }

    /// Returns a value below which the solver has proved that no solution exists. It stops before
    /// it branches, which takes a fraction of a second and can only understate the optimum.
    ///
    /// @param program a minimization in the LP file format
    static double lowerBound(String program, Path directory)
            throws IOException, InterruptedException {
        Path input = Files.writeString(directory.resolve("program.lp"), program);
        Path log = directory.resolve("cbc.log");
        Process process =
                new ProcessBuilder(
                                "cbc",
                                input.toString(),
                                "maxNodes",
                                "0",
                                "heuristics",
                                "off",
                                "solve")
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES)).as("cbc exits").isTrue();
        } finally {
            process.destroyForcibly();
        }
        String output = Files.readString(log);
        Matcher bound = BOUND.matcher(output);
        assertThat(bound.find()).as("a lower bound in: %s", output).isTrue();
        return Double.parseDouble(bound.group(1));
    }
}
