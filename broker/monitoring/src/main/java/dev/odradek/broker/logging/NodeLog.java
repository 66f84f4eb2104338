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
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Where the log of this process goes: to standard output, and to Kafka's files where
/// `kafka.logs.dir` names a folder; or where a logging configuration sends it.
public final class NodeLog {
    private static final String MANAGER_PROPERTY = "java.util.logging.manager";
    private static final String PROVIDER_PROPERTY = "slf4j.provider";

    /// Folder for the log; the start script says it.
    private static final String FOLDER_PROPERTY = "kafka.logs.dir";

    /// Least level of what is logged, by logger.
    private static final Map<String, Level> LEVELS =
            Map.of(
                    "",
                    Level.WARNING,
                    "dev.odradek",
                    Level.INFO,
                    LogNames.STATE_CHANGES,
                    Level.INFO,
                    LogNames.AUTHORIZER,
                    Level.INFO,
                    LogNames.REQUESTS,
                    Level.WARNING);

    /// Those with a level of their own: the JDK forgets a logger that nobody refers to.
    private static final List<Logger> levelled = new ArrayList<>();

    private NodeLog() {}

    /// Has the JDK use [NodeLogManager], and slf4j the JDK; before the first logger is made. The
    /// class is only named here: to touch it would make the JDK choose its log manager first.
    public static void claim() {
        if (System.getProperty(MANAGER_PROPERTY) == null) {
            System.setProperty(MANAGER_PROPERTY, "dev.odradek.broker.logging.NodeLogManager");
        }
        if (System.getProperty(PROVIDER_PROPERTY) == null) {
            // Named, so that a start need not look for it in every jar; and it need not tell so.
            System.setProperty(PROVIDER_PROPERTY, "org.slf4j.jul.JULServiceProvider");
            System.setProperty("slf4j.internal.verbosity", "WARN");
        }
    }

    /// Sends all that is logged to standard output alone; the JDK's own handler, which writes to
    /// standard error, goes.
    public static void toStandardOutput() {
        replaceBy(new LogOutput(System.out));
        setLevels(LEVELS);
    }

    /// Sends all that is logged where the command line says. What cannot be done is no reason not
    /// to start.
    ///
    /// @param opener asked only for a configuration that says something of its own
    /// @return what cannot be done, a line each, to be said once the node starts: a start that
    ///   cannot be ends with one line
    public static List<String> open(ConfiguredLog.Opener opener, Clock clock) {
        toStandardOutput();
        List<String> warnings = new ArrayList<>();
        LogConfiguration configuration = LogConfiguration.ofThisProcess();
        boolean isFollowed =
                configuration != null
                        && !configuration.isDefault()
                        && follow(configuration, opener, warnings);
        String folder = System.getProperty(FOLDER_PROPERTY, "");
        if (!isFollowed && !folder.isEmpty()) {
            try {
                var output = new LogOutput(System.out);
                warnings.addAll(
                        output.addFiles(
                                Path.of(folder),
                                ZoneId.systemDefault(),
                                Instant.ofEpochMilli(clock.wallMs())));
                replaceBy(output);
            } catch (InvalidPathException e) {
                warnings.add(
                        "The log is on standard output alone, for no folder can be called "
                                + folder
                                + " in the locale of this process: start it in one with UTF-8, such"
                                + " as LC_ALL=C.UTF-8");
            }
        }
        return warnings;
    }

    private static boolean follow(
            LogConfiguration configuration, ConfiguredLog.Opener opener, List<String> warnings) {
        try {
            if (configuration.isMissing()) {
                throw new UnusableConfigurationException("it is not there");
            }
            var output = new ConfiguredOutput(opener);
            setLevels(output.levels());
            replaceBy(output);
            if (!output.ignored().isEmpty()) {
                warnings.add(
                        "The log follows "
                                + configuration.location()
                                + ", but "
                                + String.join("; ", output.ignored()));
            }
            return true;
        } catch (UnusableConfigurationException e) {
            warnings.add(
                    "The log is as by default, for "
                            + configuration.location()
                            + " cannot be used: "
                            + e.getMessage()
                            + configuration.advice());
            return false;
        }
    }

    /// Writes what is still in memory, before the process ends.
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

    /// All other loggers have the level of the one above them.
    static synchronized void setLevels(Map<String, Level> levels) {
        for (Logger logger : levelled) {
            if (!levels.containsKey(logger.getName())) {
                logger.setLevel(null);
            }
        }
        levelled.clear();
        levels.forEach((name, level) -> {
            Logger logger = Logger.getLogger(name);
            logger.setLevel(level);
            levelled.add(logger);
        });
    }

    private static Logger root() {
        return Logger.getLogger("");
    }
}
