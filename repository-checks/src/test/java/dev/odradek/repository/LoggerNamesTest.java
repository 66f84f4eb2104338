package dev.odradek.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.linesOf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A class that is moved or renamed must keep its logger, by naming it in a string.
class LoggerNamesTest {
    private static final Pattern PACKAGE = Pattern.compile("(?m)^package (.+);");
    private static final Pattern LOGGER =
            Pattern.compile("getLogger\\(\\s*(?:(?<type>\\w+)\\.class|\"(?<name>[^\"]+)\")");

    @Test
    void everyReleasedLoggerIsStillUsed() throws IOException {
        List<String> released =
                linesOf(LoggerNamesTest.class.getResource("released-loggers.txt")).stream()
                        .filter(line -> !line.startsWith("#"))
                        .toList();

        assertThat(loggers()).containsAll(released);
    }

    private static Set<String> loggers() throws IOException {
        var modules =
                new ArrayList<>(
                        List.of("base", "wire", "log", "raft", "broker", "commands", "testing"));
        for (BrokerModule module : BrokerModule.values()) {
            modules.add(module.folder());
        }
        var loggers = new TreeSet<String>();
        for (String module : modules) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    loggers.addAll(loggersIn(Files.readString(file)));
                }
            }
        }
        return loggers;
    }

    private static List<String> loggersIn(String source) {
        String packageName = PACKAGE.matcher(source).results().findFirst().orElseThrow().group(1);
        var names = new ArrayList<String>();
        for (Matcher logger = LOGGER.matcher(source); logger.find(); ) {
            String name = logger.group("name");
            names.add(name != null ? name : packageName + "." + logger.group("type"));
        }
        return names;
    }
}
