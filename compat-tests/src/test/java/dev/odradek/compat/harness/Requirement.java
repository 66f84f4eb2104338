package dev.odradek.compat.harness;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/// Skips a test that this machine cannot run, and prints why.
///
/// Call these methods from a test or a lifecycle method, never from a static initializer: JUnit
/// reports an exception from there as an error.
public final class Requirement {
    /// `.ci/run` fails when its log contains this prefix.
    private static final String UNMET = "Test skipped, requirement not met: ";

    private Requirement() {}

    /// Skips the test unless a program is on the `PATH`.
    public static void program(String name, String debianPackage) {
        if (!isOnPath(name)) {
            missing(name, "apt-get install " + debianPackage);
        }
    }

    public static boolean isOnPath(String program) {
        return findOnPath(program).isPresent();
    }

    /// The first program on the `PATH` that has one of these names.
    static Optional<Path> findOnPath(String... names) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .flatMap(folder -> Stream.of(names).map(name -> Path.of(folder, name)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /// Skips the test because a tool is missing.
    public static void missing(String tool, String install) {
        skip(tool + " is missing; install it with: " + install);
    }

    /// Skips the test because of something that the user can change, such as a limit.
    public static void skip(String message) {
        System.out.println(UNMET + message);
        throw new TestAbortedException(message);
    }

    /// Skips the test, even where nothing else may be skipped, because this machine does not allow
    /// what it needs and nothing that could be installed would help.
    public static void notAllowed(String message) {
        System.out.println("Test skipped, not allowed on this machine: " + message);
        throw new TestAbortedException(message);
    }
}
