package dev.odradek.broker.plugin.log4j;

import dev.odradek.broker.logging.ConfiguredLog;
import dev.odradek.broker.logging.ConfiguredLog.UnusableConfigurationException;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.status.StatusLogger;

/// Lets log4j find and load the configuration by its usual rules, as in Kafka.
public final class Log4jOpener implements ConfiguredLog.Opener {
    private static final String DEFAULT_APPENDER_PREFIX = "DefaultConsole-";

    /// Called reflectively by the plug-in loader.
    public Log4jOpener() {}

    @Override
    public ConfiguredLog open(Runnable changed) throws UnusableConfigurationException {
        // The node stops log4j itself, so that its shutdown messages are still logged.
        setDefault("log4j2.shutdownHookEnabled", "false");
        // Enables log4j 1 files. Kafka's scripts set this through an environment variable.
        setDefault("log4j1.compatibility", "true");
        var statusErrors = new Log4jStatusErrors();
        StatusLogger.getLogger().registerListener(statusErrors);
        var context = new LoggerContext("odradek");
        try {
            context.start();
            if (isFallback(context.getConfiguration())) {
                context.stop();
                throw new UnusableConfigurationException(
                        statusErrors.firstOr("it defines no usable appenders"));
            }
            return new Log4jLog(context, statusErrors.lines(), changed);
        } catch (RuntimeException e) {
            // Log4j throws for some malformed configurations.
            context.stop();
            throw new UnusableConfigurationException(statusErrors.firstOr(e.toString()));
        } finally {
            // Later errors go to standard error.
            StatusLogger.getLogger().removeListener(statusErrors);
        }
    }

    private static void setDefault(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    /// Whether log4j fell back to its default configuration, which writes only errors, to standard
    /// output.
    private static boolean isFallback(Configuration configuration) {
        return Log4jLog.loggersOf(configuration).values().stream()
                .flatMap(logger -> logger.getAppenders().keySet().stream())
                .allMatch(appender -> appender.startsWith(DEFAULT_APPENDER_PREFIX));
    }
}
