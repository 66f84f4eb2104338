package dev.odradek.broker.plugin.log4j;

import dev.odradek.broker.logging.ConfiguredLog;
import dev.odradek.broker.logging.ConfiguredLog.UnusableConfigurationException;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.status.StatusLogger;

/// Has log4j find and read the configuration, by the rules that Kafka's users know.
public final class Log4jOpener implements ConfiguredLog.Opener {
    private static final String LOG4JS_OWN_APPENDER = "DefaultConsole-";

    /// For the loader.
    public Log4jOpener() {}

    @Override
    public ConfiguredLog open(Runnable changed) throws UnusableConfigurationException {
        // What the node says while it stops must be heard, so it ends log4j itself.
        setDefault("log4j2.shutdownHookEnabled", "false");
        // For files of log4j 1; Kafka's scripts set it by a variable of the environment.
        setDefault("log4j1.compatibility", "true");
        var troubles = new Troubles();
        StatusLogger.getLogger().registerListener(troubles);
        var context = new LoggerContext("odradek");
        try {
            context.start();
            if (saysNothing(context.getConfiguration())) {
                context.stop();
                throw new UnusableConfigurationException(
                        troubles.firstOr("it sends nothing anywhere"));
            }
            return new Log4jLog(context, troubles.lines(), changed);
        } catch (RuntimeException e) {
            // Thrown for some of what is malformed.
            context.stop();
            throw new UnusableConfigurationException(troubles.firstOr(e.toString()));
        } finally {
            // Later ones go to standard error.
            StatusLogger.getLogger().removeListener(troubles);
        }
    }

    private static void setDefault(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    /// Where log4j understood nothing it writes errors alone, and to standard output.
    private static boolean saysNothing(Configuration configuration) {
        return configuration.getLoggers().values().stream()
                .flatMap(logger -> logger.getAppenders().keySet().stream())
                .allMatch(appender -> appender.startsWith(LOG4JS_OWN_APPENDER));
    }
}
