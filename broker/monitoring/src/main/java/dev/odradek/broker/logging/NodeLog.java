package dev.odradek.broker.logging;

import dev.odradek.base.text.LogNames;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.logging.ConfiguredLog.UnusableConfigurationException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Configures the logging of this process: standard output plus Kafka's log files if
/// `kafka.logs.dir` names a directory, or the appenders of a custom logging configuration.
///
/// The default is the JDK's logging, because it starts quickly. Only a custom configuration loads
/// log4j, so that every appender works.
public final class NodeLog {
    private static final String MANAGER_PROPERTY = "java.util.logging.manager";
    private static final String PROVIDER_PROPERTY = "slf4j.provider";

    private static final String MISSING = "the file does not exist";

    /// The directory for the log files, set by the start script.
    private static final String DIRECTORY_PROPERTY = "kafka.logs.dir";

    private static final String LIMIT_VARIABLE = "ODRADEK_LOG_MAX_MB";

    /// The default threshold of each logger.
    private static final Map<String, Level> LEVELS =
            Map.of(
                    "",
                    Level.WARNING,
                    "dev.odradek",
                    Level.INFO,
                    LogNames.STARTUP,
                    Level.INFO,
                    LogNames.STATE_CHANGES,
                    Level.INFO,
                    LogNames.AUTHORIZER,
                    Level.INFO,
                    LogNames.REQUESTS,
                    Level.WARNING);

    /// The loggers that have their own level. Referenced here because the JDK discards unreferenced
    /// loggers.
    private static final List<Logger> configuredLoggers = new ArrayList<>();

    private NodeLog() {}

    /// Makes the JDK use [NodeLogManager], and SLF4J use the JDK's logging. Must be called before
    /// the first logger is created. The class is referenced only by name, because loading it would
    /// make the JDK choose its log manager first.
    public static void install() {
        if (System.getProperty(MANAGER_PROPERTY) == null) {
            System.setProperty(MANAGER_PROPERTY, "dev.odradek.broker.logging.NodeLogManager");
        }
        if (System.getProperty(PROVIDER_PROPERTY) == null) {
            // Naming the provider saves scanning every jar at startup. The verbosity setting hides
            // SLF4J's notice about it.
            System.setProperty(PROVIDER_PROPERTY, "org.slf4j.jul.JULServiceProvider");
            System.setProperty("slf4j.internal.verbosity", "WARN");
            // The S3 client and plug-ins may have their own SLF4J, which lacks this provider and
            // would print a stack trace.
            var _ = LoggerFactory.getILoggerFactory();
            System.clearProperty(PROVIDER_PROPERTY);
        }
    }

    /// Sends all log records to standard output only, replacing the JDK's default handler, which
    /// writes to standard error.
    public static void toStandardOutput() {
        replaceBy(new LogOutput(System.out));
        setLevels(LEVELS);
    }

    /// Passes warnings and errors to `receiver`, with the logger's name, and writes no log.
    public static void toReceiver(BiConsumer<String, String> receiver) {
        var lines = new LogLineFormatter();
        replaceBy(
                new Handler() {
                    @Override
                    public void publish(LogRecord entry) {
                        receiver.accept(
                                String.valueOf(entry.getLoggerName()), lines.formatMessage(entry));
                    }

                    @Override
                    public void flush() {}

                    @Override
                    public void close() {}
                });
        setLevels(Map.of("", Level.WARNING));
    }

    /// Returns the location of the logging configuration, or null if the built-in behavior applies.
    ///
    /// @param warnings receives the warning of [#open] if the file does not exist
    public static @Nullable String customConfiguration(List<String> warnings) {
        LogConfiguration configuration = LogConfiguration.ofThisProcess();
        if (configuration != null && configuration.isMissing()) {
            warnings.add(unusable(configuration, MISSING));
            return null;
        }
        return configuration == null || configuration.isDefault() ? null : configuration.location();
    }

    /// Configures logging from the system properties. Problems do not prevent startup.
    ///
    /// @param opener called only for a configuration that differs from the defaults
    /// @return one warning per problem. The caller logs them only once the node starts, so that a
    ///   failed startup prints nothing but its one error line
    public static List<String> open(ConfiguredLog.Opener opener, Clock clock) {
        toStandardOutput();
        List<String> warnings = new ArrayList<>();
        LogConfiguration configuration = LogConfiguration.ofThisProcess();
        boolean isCustom =
                configuration != null
                        && !configuration.isDefault()
                        && applyConfiguration(configuration, opener, warnings);
        String directory = System.getProperty(DIRECTORY_PROPERTY, "");
        if (!isCustom && !directory.isEmpty()) {
            try {
                var output = new LogOutput(System.out);
                warnings.addAll(
                        output.addFiles(
                                Path.of(directory),
                                ZoneId.systemDefault(),
                                Instant.ofEpochMilli(clock.wallMs()),
                                rolledBytesMax(System.getenv(LIMIT_VARIABLE), warnings)));
                replaceBy(output);
            } catch (InvalidPathException e) {
                warnings.add(
                        "Logging to standard output only, because "
                                + directory
                                + " is not a valid path in the locale of this process. Use a"
                                + " UTF-8 locale, such as LC_ALL=C.UTF-8");
            }
        }
        return warnings;
    }

    /// Returns null if all rolled files are kept.
    static @Nullable Long rolledBytesMax(@Nullable String megabytes, List<String> warnings) {
        if (megabytes == null || megabytes.isBlank()) {
            return null;
        }
        if (megabytes.strip().matches("0*[1-9]\\d{0,11}")) {
            return Long.parseLong(megabytes.strip()) << 20;
        }
        warnings.add(
                "Keeping all log files, because %s=%s is not a positive number of MiB, such as 1024"
                        .formatted(LIMIT_VARIABLE, megabytes));
        return null;
    }

    private static boolean applyConfiguration(
            LogConfiguration configuration, ConfiguredLog.Opener opener, List<String> warnings) {
        try {
            if (configuration.isMissing()) {
                throw new UnusableConfigurationException(MISSING);
            }
            var output = new ConfiguredOutput(opener);
            setLevels(output.levels());
            replaceBy(output);
            if (!output.ignored().isEmpty()) {
                warnings.add(
                        "Using logging configuration "
                                + configuration.location()
                                + ", but "
                                + String.join("; ", output.ignored()));
            }
            return true;
        } catch (UnusableConfigurationException e) {
            warnings.add(unusable(configuration, String.valueOf(e.getMessage())));
            return false;
        }
    }

    private static String unusable(LogConfiguration configuration, String reason) {
        return "Using the default logging configuration, because "
                + configuration.location()
                + " cannot be used: "
                + reason
                + configuration.hint();
    }

    /// Flushes and closes the log output before the process exits.
    public static void close() {
        for (Handler handler : root().getHandlers()) {
            handler.close();
        }
    }

    private static void replaceBy(Handler handler) {
        for (Handler old : root().getHandlers()) {
            root().removeHandler(old);
        }
        root().addHandler(handler);
    }

    /// Sets the given levels. All other loggers inherit their parent's level.
    static synchronized void setLevels(Map<String, Level> levels) {
        for (Logger logger : configuredLoggers) {
            if (!levels.containsKey(logger.getName())) {
                logger.setLevel(null);
            }
        }
        configuredLoggers.clear();
        levels.forEach((name, level) -> {
            Logger logger = Logger.getLogger(name);
            logger.setLevel(level);
            configuredLoggers.add(logger);
        });
    }

    private static Logger root() {
        return Logger.getLogger("");
    }
}
