package dev.odradek.broker.logging;

import dev.odradek.base.text.LogNames;
import java.io.IOException;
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

/// The files of a node's log in one folder, and which logger writes to which. Source: Kafka 4.3.1
/// config/log4j2.yaml.
///
/// Owner: the monitor of [LogOutput].
final class LogFiles {
    private static final Duration SILENCE = Duration.ofMinutes(10);

    /// @param logger the one whose lines go there, with all below it; "" stands for all others
    /// @param isOnlyThere whether standard output does without them: they may be one a request
    private record Route(String logger, String file, boolean isOnlyThere) {
        boolean takes(String name) {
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

    private final Path folder;
    private final List<Target> targets = new ArrayList<>();
    private final Consumer<String> complaints;
    private Instant silentUntil = Instant.MIN;

    /// @param complaints takes one line about a file that cannot be written, at most every ten
    ///   minutes
    LogFiles(Path folder, ZoneId zone, Consumer<String> complaints) {
        this.folder = folder;
        this.complaints = complaints;
        for (Route route : ROUTES) {
            Path path = folder.resolve(route.file());
            targets.add(
                    new Target(
                            route,
                            new HourlyFile(
                                    path,
                                    zone,
                                    failure ->
                                            complaints.accept(
                                                    path
                                                            + " goes on for another hour, for it"
                                                            + " cannot be renamed: "
                                                            + reason(failure)))));
        }
    }

    /// Makes the folder and all files. What cannot be written is tried again with each line.
    ///
    /// @param problem takes the line about it that would otherwise be a complaint
    void open(Instant now, Consumer<String> problem) {
        try {
            Files.createDirectories(folder);
            for (Target target : targets) {
                target.file.open(now);
            }
        } catch (IOException e) {
            silentUntil = now.plus(SILENCE);
            problem.accept(text(e));
        }
    }

    /// Writes a line to the file of its logger.
    ///
    /// @return whether standard output should have it too
    boolean write(String logger, byte[] line, Instant now) {
        for (Target target : targets) {
            if (target.route.takes(logger)) {
                try {
                    target.file.write(line, now);
                    return !target.route.isOnlyThere();
                } catch (IOException e) {
                    complain(e, now);
                    return true;
                }
            }
        }
        return true;
    }

    private void complain(IOException failure, Instant now) {
        if (!now.isBefore(silentUntil)) {
            silentUntil = now.plus(SILENCE);
            complaints.accept(text(failure));
        }
    }

    private static String text(IOException failure) {
        return "The log is on standard output alone while its file cannot be written: "
                + reason(failure)
                + "; make room, or set LOG_DIR to a folder in which this node may write";
    }

    private static String reason(IOException failure) {
        return switch (failure) {
            case AccessDeniedException denied -> denied.getFile() + " (Permission denied)";
            case FileAlreadyExistsException file -> file.getFile() + " is no folder";
            default -> String.valueOf(failure.getMessage());
        };
    }

    void close() {
        for (Target target : targets) {
            try {
                target.file.close();
            } catch (IOException e) {
                complaints.accept(target.file.path() + " cannot be closed: " + reason(e));
            }
        }
    }
}
