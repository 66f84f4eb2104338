package dev.odradek.sim.mutation;

import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherFactory;

/// A test method or a seed, which may detect a mutant.
///
/// @param name `package.Class#method(parameter types)`, or the simulation's description of a seed
public record Check(Kind kind, String name) {
    /// In the order in which they are tried.
    public enum Kind {
        TEST,
        SEED
    }

    /// Returns the test methods that are not tagged `long`.
    ///
    /// @param directories entries of the class path
    /// @param classes a regular expression for the qualified names of the test classes
    public static List<Check> testsIn(Set<Path> directories, String classes) {
        TestPlan plan =
                LauncherFactory.create()
                        .discover(
                                request()
                                        .selectors(selectClasspathRoots(directories))
                                        .filters(
                                                includeClassNamePatterns(classes),
                                                TagFilter.excludeTags("long"))
                                        .build());
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .flatMap(test -> test.getSource().stream())
                .filter(MethodSource.class::isInstance)
                .map(source -> test((MethodSource) source))
                .sorted(Comparator.comparing(Check::name))
                .toList();
    }

    private static Check test(MethodSource method) {
        return new Check(
                Kind.TEST,
                "%s#%s(%s)"
                        .formatted(
                                method.getClassName(),
                                method.getMethodName(),
                                method.getMethodParameterTypes()));
    }

    String encode() {
        return kind + " " + name;
    }

    static Check decode(String text) {
        String[] fields = text.split(" ", 2);
        return new Check(Kind.valueOf(fields[0]), fields[1]);
    }

    /// Omits a test's package and parameters.
    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT)
                + " "
                + name.replaceAll("^[a-z0-9.]+\\.|\\(.*", "");
    }
}
