package dev.odradek.broker.config;

import dev.odradek.broker.config.SettingTests.Row;
import dev.odradek.sim.planted.Planting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/// Proves that the test of each setting passes, and fails while the setting is ignored. It is the
/// main class of a [PlantingJvm].
public final class SettingProof {
    private final Map<String, Run> controls = new HashMap<>();

    private SettingProof() {}

    /// Prints a line for each setting, and exits with status 1 if a proof fails.
    ///
    /// @param arguments the table, and a pattern that selects settings or tests from it
    public static void main(String[] arguments) throws IOException {
        // Threads left by a failed test would keep the JVM alive.
        Thread.currentThread()
                .setUncaughtExceptionHandler((_, failure) -> {
                    failure.printStackTrace();
                    System.exit(1);
                });
        Predicate<String> isSelected = Pattern.compile(arguments[1]).asPredicate();
        List<Row> rows =
                SettingTests.read(Path.of(arguments[0])).stream()
                        .filter(row -> isSelected.test(row.key() + " " + row.test()))
                        .toList();
        try (var _ = Planting.plant(IgnoredSetting.EDITS)) {
            int proven = rows.stream().filter(new SettingProof()::prove).toList().size();
            System.out.printf("Proved %d of %d settings%n", proven, rows.size());
            System.exit(proven > 0 && proven == rows.size() ? 0 : 1);
        }
    }

    private boolean prove(Row row) {
        Run control = controls.computeIfAbsent(row.test(), _ -> Run.of(select(row), ""));
        if (!control.failures.isEmpty()) {
            return report(false, row, "fails as it is: " + control.failures.getFirst());
        }
        List<TestIdentifier> readers = control.readersOf(row.key());
        for (TestIdentifier reader : readers) {
            Run run =
                    Run.of(
                            reader.isTest()
                                    ? DiscoverySelectors.selectUniqueId(reader.getUniqueIdObject())
                                    : select(row),
                            row.key());
            if (!run.failures.isEmpty()) {
                return report(true, row, run.failures.getFirst());
            }
        }
        return report(
                false,
                row,
                readers.isEmpty() ? "never has the setting read" : "passes with it ignored");
    }

    private static boolean report(boolean isProven, Row row, String detail) {
        System.out.printf(
                "%s %s %s %s%n", isProven ? "proven" : "UNPROVEN", row.key(), row.test(), detail);
        return isProven;
    }

    private static DiscoverySelector select(Row row) {
        try {
            Class<?> type = Class.forName(row.className());
            return DiscoverySelectors.selectMethod(
                    type,
                    Stream.of(type.getDeclaredMethods())
                            .filter(method -> method.getName().equals(row.method()))
                            .findFirst()
                            .orElseThrow());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(row.test() + " is not compiled", e);
        }
    }

    /// One execution of a test method, or of one invocation of it.
    private static final class Run implements TestExecutionListener {
        private static final int MESSAGE_LENGTH_MAX = 160;

        private final List<String> failures = new ArrayList<>();

        /// The settings that were read while each test, or its class, was the latest to start.
        private final Map<TestIdentifier, Set<String>> reads = new LinkedHashMap<>();

        static Run of(DiscoverySelector selector, String ignoredKey) {
            var run = new Run();
            IgnoredSetting.ignore(ignoredKey);
            LauncherFactory.create()
                    .execute(
                            LauncherDiscoveryRequestBuilder.request().selectors(selector).build(),
                            run);
            return run;
        }

        @Override
        public void executionStarted(TestIdentifier test) {
            Set<String> keys = ConcurrentHashMap.newKeySet();
            reads.put(test, keys);
            IgnoredSetting.onRead(keys::add);
        }

        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            if (result.getStatus() == TestExecutionResult.Status.FAILED) {
                String message =
                        result.getThrowable().orElseThrow().toString().replaceAll("\\s+", " ");
                failures.add(message.substring(0, Math.min(message.length(), MESSAGE_LENGTH_MAX)));
            }
        }

        List<TestIdentifier> readersOf(String key) {
            return reads.entrySet().stream()
                    .filter(each -> each.getValue().contains(key))
                    .map(Map.Entry::getKey)
                    .toList();
        }
    }
}
