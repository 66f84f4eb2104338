package dev.odradek.broker.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogOutputTest {
    private static final Instant NOW = Instant.parse("2026-11-22T08:10:00Z");

    @TempDir private Path directory;

    private final ByteArrayOutputStream standard = new ByteArrayOutputStream();
    private final LogOutput output = new LogOutput(new PrintStream(standard, false, UTF_8));

    @AfterEach
    void close() {
        output.close();
    }

    @ParameterizedTest
    @CsvSource({
        "dev.odradek.broker.Main, server.log, true",
        "io.netty.Anything, server.log, true",
        "dev.odradek.controller.Controller, controller.log, true",
        "dev.odradek.controllers, server.log, true",
        "dev.odradek.log.compact.LogCleaner, log-cleaner.log, true",
        "state.change.logger, state-change.log, true",
        "kafka.authorizer.logger, kafka-authorizer.log, false",
        "kafka.request.logger, kafka-request.log, false",
    })
    void writesLineToFileOfItsLogger(String logger, String file, boolean isOnStandardOutput)
            throws IOException {
        output.addFiles(directory, ZoneOffset.UTC, NOW, null);

        log(logger, Level.INFO, "Grüße");

        assertThat(directory.resolve(file))
                .content(UTF_8)
                .matches("\\[2026-11-22 \\d\\d:10:00,000] INFO Grüße \\(" + logger + "\\)\n");
        try (var files = Files.list(directory)) {
            assertThat(files.filter(each -> !each.endsWith(file)))
                    .hasSize(5)
                    .allSatisfy(each -> assertThat(each).isEmptyFile());
        }
        assertThat(standard.toString(UTF_8).contains("Grüße")).isEqualTo(isOnStandardOutput);
    }

    @Test
    void deletesOnlyItsOldestRolledFilesAboveTheLimit() throws IOException {
        List<String> kept =
                List.of(
                        "server.log.2026-11-22-07",
                        "controller.log.2026-11-22-06",
                        "server.log.2020-01-01-00.gz",
                        "other.log.2020-01-01-00",
                        "server.log.old");
        List<String> oldest = List.of("server.log.2026-11-22-05", "state-change.log.2026-01-01-23");
        for (String name : Stream.concat(kept.stream(), oldest.stream()).toList()) {
            Files.write(directory.resolve(name), new byte[100]);
        }

        assertThat(output.addFiles(directory, ZoneOffset.UTC, NOW, 250L)).isEmpty();

        assertThat(kept).allSatisfy(name -> assertThat(directory.resolve(name)).exists());
        assertThat(oldest).allSatisfy(name -> assertThat(directory.resolve(name)).doesNotExist());
    }

    @ParameterizedTest
    @CsvSource({
        "2, 2097152, 0",
        "'', , 0",
        "0, , 1",
        "-1, , 1",
        "1g, , 1",
        "99999999999999999999, , 1"
    })
    void keepsAllFilesWithoutValidLimit(String megabytes, @Nullable Long bytes, int warningCount) {
        var warnings = new ArrayList<String>();

        assertThat(NodeLog.rolledBytesMax(megabytes, warnings)).isEqualTo(bytes);
        assertThat(warnings).hasSize(warningCount);
    }

    @Test
    void logsEverythingToStandardOutputWithoutLogDirectory() {
        log("dev.odradek.X", Level.WARNING, "one");
        log("kafka.request.logger", Level.FINE, "two");

        assertThat(standard.toString(UTF_8).lines())
                .satisfiesExactly(
                        line -> assertThat(line).endsWith("] WARN one (dev.odradek.X)"),
                        line -> assertThat(line).endsWith("] DEBUG two (kafka.request.logger)"));
    }

    @Test
    void reportsUnusableDirectoryOnceAndRetries() throws IOException {
        Path logs = Files.writeString(directory.resolve("logs"), "a file");

        assertThat(output.addFiles(logs, ZoneOffset.UTC, NOW, null))
                .singleElement()
                .asString()
                .contains(
                        "logging to standard output only",
                        logs + " is not a directory",
                        "set LOG_DIR");
        log("kafka.request.logger", Level.WARNING, "one");
        log("dev.odradek.X", Level.WARNING, "two");

        assertThat(standard.toString(UTF_8).lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("one"),
                        line -> assertThat(line).contains("two"));

        Files.delete(logs);
        Files.createDirectory(logs);
        log("dev.odradek.X", Level.WARNING, "three");
        assertThat(logs.resolve("server.log")).content().contains("three");
    }

    @Test
    void reportsFullDiskOnceAndLosesNoLines() throws IOException {
        Path full = Path.of("/dev/full");
        assumeThat(full).exists();
        Files.createSymbolicLink(directory.resolve("server.log"), full);

        assertThat(output.addFiles(directory, ZoneOffset.UTC, NOW, null)).isEmpty();
        log("dev.odradek.X", Level.WARNING, "one");
        log("dev.odradek.X", Level.WARNING, "two");

        assertThat(standard.toString(UTF_8).lines())
                .satisfiesExactly(
                        line ->
                                assertThat(line)
                                        .contains(
                                                "logging to standard output only",
                                                "free up disk space"),
                        line -> assertThat(line).contains("one"),
                        line -> assertThat(line).contains("two"));
    }

    @Test
    void survivesExceptionThatCannotBeFormatted() {
        var entry = new LogRecord(Level.SEVERE, "failed");
        entry.setThrown(
                new IllegalStateException() {
                    private static final long serialVersionUID = 1;

                    @Override
                    public String getMessage() {
                        throw new IllegalStateException("no message");
                    }
                });

        output.publish(entry);
        log("dev.odradek.X", Level.INFO, "next");

        assertThat(standard.toString(UTF_8)).contains("next");
    }

    private void log(String logger, Level level, String message) {
        var entry = new LogRecord(level, message);
        entry.setLoggerName(logger);
        entry.setInstant(NOW);
        output.publish(entry);
    }
}
