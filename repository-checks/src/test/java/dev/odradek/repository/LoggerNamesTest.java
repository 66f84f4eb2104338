package dev.odradek.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.linesOf;

import dev.odradek.broker.logging.RenamedLoggers;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Each class logs under its own name. If it is moved or renamed, [RenamedLoggers] needs a row.
class LoggerNamesTest {
    /// Matches a logger other than those of `LogNames`, and captures the argument that names it.
    private static final Pattern LOGGER =
            Pattern.compile("LoggerFactory\\s*\\.getLogger\\(\\s*+(?!LogNames\\.)([^)]*)\\)");

    private final List<String> loggers = new ArrayList<>();
    private final List<String> misnamed = new ArrayList<>();

    LoggerNamesTest() throws Exception {
        for (ProductSource source : ProductSource.all()) {
            LOGGER.matcher(source.text())
                    .results()
                    .forEach(logger ->
                            (logger.group(1).equals(source.simpleName() + ".class")
                                            ? loggers
                                            : misnamed)
                                    .add(source.className()));
        }
    }

    @Test
    void everyClassLogsUnderItsOwnName() {
        assertThat(misnamed).isEmpty();
    }

    @Test
    void everyRenamedLoggerExists() {
        assertThat(RenamedLoggers.all().keySet()).isSubsetOf(loggers);
    }

    @Test
    void everyReleasedLoggerExistsOrIsAnAlias() {
        List<String> lost =
                linesOf(LoggerNamesTest.class.getResource("released-loggers.txt")).stream()
                        .filter(line -> !line.startsWith("#"))
                        .filter(name ->
                                !loggers.contains(name)
                                        && !RenamedLoggers.all().containsValue(name))
                        .toList();

        assertThat(lost).isEmpty();
    }
}
