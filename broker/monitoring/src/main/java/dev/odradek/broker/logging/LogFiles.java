package dev.odradek.broker.logging;

import dev.odradek.base.text.LogNames;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The log files of a node in one directory, and the routing of loggers to them. Source: Kafka
/// 4.3.1 config/log4j2.yaml.
///
/// Guarded by the monitor of [LogOutput].
final class LogFiles {
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(10);
    private static final Duration TRIM_INTERVAL = Duration.ofMinutes(10);

    /// @param logger the logger, including its descendants, that writes to the file; "" for all
    ///   other loggers
    /// @param isFileOnly whether the lines are omitted from standard output, because there may be
    ///   one per request
    private record Route(String logger, String file, boolean isFileOnly) {
        boolean matches(String name) {
            return logger.isEmpty() || (name + ".").startsWith(logger + ".");
        }
    }

    private static final List<Route> ROUTES =
            List.of(
                    new Route("dev.odradek.controller", "controller.log", false),
                    new Route("dev.odradek.log.compact", "log-cleaner.log", false),
                    new Route(LogNames.STATE_CHANGES, "state-change.log", false),
                    new Route(LogNames.AUTHORIZER, "kafka-authorizer.log", true),
                    new Route(LogNames.REQUESTS, "kafka-request.log", true),
                    new Route("", "server.log", false));

    private record Target(Route route, HourlyFile file) {}

    private final Path directory;
    private final List<Target> targets = new ArrayList<>();
    private final Consumer<String> warnings;
    private final @Nullable RolledFiles rolled;
    private Instant silentUntil = Instant.MIN;
    private Instant trimmedAt = Instant.MIN;

    /// @param warnings receives a warning when a file cannot be written, at most every ten minutes
    /// @param rolledBytesMax the limit for all rolled files together, or null to keep all
    LogFiles(
            Path directory, ZoneId zone, Consumer<String> warnings, @Nullable Long rolledBytesMax) {
        this.rolled =
                rolledBytesMax == null
                        ? null
                        : new RolledFiles(
                                directory,
                                ROUTES.stream().map(Route::file).toList(),
                                rolledBytesMax);
        this.directory = directory;
        this.warnings = warnings;
        for (Route route : ROUTES) {
            Path path = directory.resolve(route.file());
            targets.add(
                    new Target(
                            route,
                            new HourlyFile(
                                    path,
                                    zone,
                                    failure ->
                                            warnings.accept(
                                                    "Failed to roll "
                                                            + path
                                                            + ", so it will be used for another hour: "
                                                            + reason(failure)))));
        }
    }

    /// Creates the directory and all files. A file that cannot be written is retried with each
    /// line.
    ///
    /// @param problem receives the warning if this fails, in place of the regular warning callback
    void open(Instant now, Consumer<String> problem) {
        try {
            Files.createDirectories(directory);
            trimIfDue(now);
            for (Target target : targets) {
                target.file.open(now);
            }
        } catch (IOException e) {
            silentUntil = now.plus(WARNING_INTERVAL);
            problem.accept(writeFailureMessage(e));
        }
    }

    /// Writes a line to the file of its logger.
    ///
    /// @return whether the line should also go to standard output
    boolean write(String logger, byte[] line, Instant now) {
        trimIfDue(now);
        // A class keeps its file when it moves to another package.
        String name = RenamedLoggers.releasedName(logger);
        for (Target target : targets) {
            if (target.route.matches(name)) {
                try {
                    target.file.write(line, now);
                    return !target.route.isFileOnly();
                } catch (IOException e) {
                    warn(e, now);
                    return true;
                }
            }
        }
        return true;
    }

    private void trimIfDue(Instant now) {
        boolean isDue =
                now.isAfter(trimmedAt.plus(TRIM_INTERVAL))
                        || now.plus(TRIM_INTERVAL).isBefore(trimmedAt);
        if (rolled == null || !isDue) {
            return;
        }
        trimmedAt = now;
        try {
            rolled.trim();
        } catch (IOException | UncheckedIOException e) {
            warnings.accept("Failed to delete old log files in " + directory + ": " + e);
        }
    }

    private void warn(IOException failure, Instant now) {
        if (!now.isBefore(silentUntil)) {
            silentUntil = now.plus(WARNING_INTERVAL);
            warnings.accept(writeFailureMessage(failure));
        }
    }

    private static String writeFailureMessage(IOException failure) {
        return "Failed to write the log file, logging to standard output only: "
                + reason(failure)
                + "; free up disk space, or set LOG_DIR to a directory that this node"
                + " can write to";
    }

    private static String reason(IOException failure) {
        return switch (failure) {
            case AccessDeniedException denied -> denied.getFile() + " (Permission denied)";
            case FileAlreadyExistsException file -> file.getFile() + " is not a directory";
            default -> String.valueOf(failure.getMessage());
        };
    }

    void close() {
        for (Target target : targets) {
            try {
                target.file.close();
            } catch (IOException e) {
                warnings.accept("Failed to close " + target.file.path() + ": " + reason(e));
            }
        }
    }
}
