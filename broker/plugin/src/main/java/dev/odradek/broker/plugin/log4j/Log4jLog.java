package dev.odradek.broker.plugin.log4j;

import dev.odradek.broker.logging.ConfiguredLog;
import dev.odradek.broker.logging.KafkaLoggers;
import dev.odradek.broker.logging.RenamedLoggers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.jspecify.annotations.Nullable;

/// Passes each log record to the appenders of its configured logger. Levels are not checked here,
/// because the caller has already checked them, and they may have been changed at run time.
final class Log4jLog implements ConfiguredLog {
    /// The SLF4J class whose caller is the logging call site, for patterns that show the location.
    private static final String LOGGER_CLASS = "org.slf4j.helpers.LegacyAbstractLogger";

    private static final long CLOSE_MS_MAX = 2_000;

    private final LoggerContext context;
    private final List<String> statusErrors;

    /// The configured logger that applies to each logger name.
    private final Map<String, LoggerConfig> loggerConfigs = new ConcurrentHashMap<>();

    /// @param statusErrors the errors that log4j reported for the configuration
    Log4jLog(LoggerContext context, List<String> statusErrors, Runnable changed) {
        this.context = context;
        this.statusErrors = statusErrors;
        context.addPropertyChangeListener(event -> {
            if (LoggerContext.PROPERTY_CONFIG.equals(event.getPropertyName())) {
                loggerConfigs.clear();
                changed.run();
            }
        });
    }

    @Override
    public Map<String, String> levels() {
        Map<String, LoggerConfig> configured = loggersOf(context.getConfiguration());
        var levels = new TreeMap<String, String>();
        configured.forEach((name, logger) -> levels.put(name, standard(logger.getLevel())));
        var aliased = new ArrayList<>(KafkaLoggers.mappedLoggers());
        aliased.addAll(RenamedLoggers.all().keySet());
        for (String odradekName : aliased) {
            String nearest = KafkaLoggers.nearestConfigured(odradekName, configured::containsKey);
            if (!nearest.equals(
                    KafkaLoggers.nearestConfigured(
                            KafkaLoggers.parentOf(odradekName), configured::containsKey))) {
                levels.put(odradekName, standard(find(odradekName).getLevel()));
            }
        }
        return levels;
    }

    /// Returns the configured loggers by name, including the root logger, which a log4j 1
    /// configuration does not list.
    static Map<String, LoggerConfig> loggersOf(Configuration configuration) {
        var loggers = new TreeMap<>(configuration.getLoggers());
        loggers.put("", configuration.getRootLogger());
        return loggers;
    }

    private static String standard(Level level) {
        return level.getStandardLevel().name();
    }

    private LoggerConfig find(String logger) {
        Configuration configuration = context.getConfiguration();
        Map<String, LoggerConfig> configured = configuration.getLoggers();
        String nearest = KafkaLoggers.nearestConfigured(logger, configured::containsKey);
        LoggerConfig config = configured.get(nearest);
        return config == null ? configuration.getRootLogger() : config;
    }

    @Override
    public List<String> ignored() {
        List<String> lines = new ArrayList<>(statusErrors);
        List<String> unknown =
                context.getConfiguration().getLoggers().keySet().stream()
                        .filter(name ->
                                name.startsWith("kafka.") || name.startsWith("org.apache.kafka."))
                        .filter(name -> KafkaLoggers.equivalentsOf(name).isEmpty())
                        .sorted()
                        .toList();
        if (!unknown.isEmpty()) {
            lines.add(
                    "these loggers have no counterpart in Odradek: " + String.join(", ", unknown));
        }
        return lines;
    }

    @Override
    public void write(
            Instant time, String level, String logger, String message, @Nullable Throwable thrown) {
        if (!context.isStarted()) {
            // The process is exiting, and stopped appenders would report errors.
            return;
        }
        LogEvent event =
                Log4jLogEvent.newBuilder()
                        .setTimeMillis(time.toEpochMilli())
                        .setLevel(Level.valueOf(level))
                        .setLoggerName(logger)
                        .setLoggerFqcn(LOGGER_CLASS)
                        .setIncludeLocation(true)
                        .setThreadName(Thread.currentThread().getName())
                        .setMessage(new SimpleMessage(message))
                        .setThrown(thrown)
                        .build();
        if (!context.getConfiguration().isFiltered(event)) {
            loggerConfigs.computeIfAbsent(logger, this::find).log(event);
        }
    }

    @Override
    public void close() {
        context.stop(CLOSE_MS_MAX, TimeUnit.MILLISECONDS);
    }
}
