package dev.odradek.sim.planted;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/// The unit tests on the class path: those of the module, and those in test jars of other modules.
final class UnitTests {
    private final List<String> classNames;
    private final Duration limit;

    /// @param isUnitTest selects classes by their qualified names
    /// @param limit for one run of all tests
    /// @throws IllegalStateException if the tests fail without a bug, and so can prove nothing
    UnitTests(Predicate<String> isUnitTest, Duration limit) {
        this.limit = limit;
        classNames =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .filter(entry ->
                                entry.endsWith("test-classes") || entry.endsWith("-tests.jar"))
                        .flatMap(entry -> classesIn(Path.of(entry)).stream())
                        .filter(isUnitTest)
                        .sorted()
                        .toList();
        TestExecutionSummary control = run("without a bug");
        if (control.getTestsSucceededCount() == 0 || control.getTotalFailureCount() > 0) {
            throw new IllegalStateException(
                    "The unit tests must pass without a bug, but %d passed and these failed: %s"
                            .formatted(control.getTestsSucceededCount(), failures(control)));
        }
    }

    /// Checks that all tests pass with the bug.
    ///
    /// @throws InvalidEditException if the bug cannot be planted
    /// @throws AssertionError if a test blocks, because it could disturb later runs
    Verdict miss(PlantedBug bug) {
        try (var _ = Planting.plant(bug)) {
            TestExecutionSummary summary = run("with " + bug.name());
            return summary.getTotalFailureCount() == 0
                    ? Verdict.pass(bug, "missed by %d unit tests", summary.getTestsSucceededCount())
                    : Verdict.fail(bug, "marked as missed, but these fail: %s", failures(summary));
        }
    }

    private static List<String> classesIn(Path entry) {
        try (FileSystem jar = Files.isDirectory(entry) ? null : FileSystems.newFileSystem(entry)) {
            Path root = jar == null ? entry : jar.getPath("/");
            try (Stream<Path> files = Files.walk(root)) {
                return files.map(file -> root.relativize(file).toString())
                        .filter(file -> file.endsWith(".class"))
                        .map(file -> file.replace(".class", "").replace('/', '.'))
                        .toList();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Could not list " + entry, e);
        }
    }

    /// The timeout is preemptive because a bug can block a test in an uninterruptible wait.
    private TestExecutionSummary run(String condition) {
        return assertTimeoutPreemptively(
                limit, this::execute, "The unit tests did not finish " + condition);
    }

    private TestExecutionSummary execute() {
        LauncherDiscoveryRequest request =
                request()
                        .selectors(classNames.stream().map(name -> selectClass(name)).toList())
                        .filters(TagFilter.excludeTags(PlantedBugSuite.LONG))
                        .build();
        var listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request, listener);
        return listener.getSummary();
    }

    private static List<String> failures(TestExecutionSummary summary) {
        return summary.getFailures().stream()
                .map(failure ->
                        nameOf(failure.getTestIdentifier())
                                + " with "
                                + failure.getException().getClass().getSimpleName())
                .distinct()
                .toList();
    }

    /// The display name of a parameterized test contains only its arguments.
    private static String nameOf(TestIdentifier test) {
        return test.getSource().orElse(null) instanceof MethodSource method
                ? method.getJavaClass().getSimpleName() + "#" + method.getMethodName()
                : test.getDisplayName();
    }
}
