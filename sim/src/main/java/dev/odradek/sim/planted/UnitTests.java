package dev.odradek.sim.planted;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/// The unit tests of the module in whose directory this JVM runs.
final class UnitTests {
    private static final Path CLASSES = Path.of("target", "test-classes");

    private final List<String> classNames;

    /// @param isUnitTest selects classes by their qualified names
    /// @throws IllegalStateException if the tests fail without a bug, and so can prove nothing
    UnitTests(Predicate<String> isUnitTest) {
        try (Stream<Path> files = Files.walk(CLASSES)) {
            classNames =
                    files.map(file -> CLASSES.relativize(file).toString())
                            .filter(file -> file.endsWith(".class"))
                            .map(file -> file.replace(".class", "").replace('/', '.'))
                            .filter(isUnitTest)
                            .sorted()
                            .toList();
        } catch (IOException e) {
            throw new UncheckedIOException("Could not list " + CLASSES.toAbsolutePath(), e);
        }
        TestExecutionSummary control = run();
        if (control.getTestsSucceededCount() == 0 || control.getTotalFailureCount() > 0) {
            throw new IllegalStateException(
                    "The unit tests must pass without a bug, but %d passed and these failed: %s"
                            .formatted(control.getTestsSucceededCount(), failures(control)));
        }
    }

    /// Checks that all tests pass with the bug.
    ///
    /// @throws InvalidEditException if the bug cannot be planted
    Verdict miss(PlantedBug bug) {
        try (var _ = Planting.plant(bug)) {
            TestExecutionSummary summary = run();
            return summary.getTotalFailureCount() == 0
                    ? Verdict.pass(bug, "missed by %d unit tests", summary.getTestsSucceededCount())
                    : Verdict.fail(bug, "marked as missed, but these fail: %s", failures(summary));
        }
    }

    private TestExecutionSummary run() {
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
                        failure.getTestIdentifier().getDisplayName()
                                + " with "
                                + failure.getException().getClass().getSimpleName())
                .toList();
    }
}
