package dev.odradek.broker.logging;

import dev.odradek.base.text.LoggerLevels;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gets and sets the levels of the JDK loggers, to which SLF4J passes all log records. Kafka's
/// logger names, and the [released names][RenamedLoggers] of renamed loggers, are aliases.
public final class JdkLoggerLevels implements LoggerLevels {
    private static final String JDK_ROOT = "";

    /// The original level of each changed logger. The strong references also matter: the JDK
    /// discards an unreferenced logger, along with its level.
    private final Map<Logger, Optional<Level>> originalLevels = new ConcurrentHashMap<>();

    /// The levels that have been set and not reset, by logger name.
    private final Map<String, String> changedLevels = new HashMap<>();

    @Override
    public Map<String, String> all() {
        Map<String, String> levels = new TreeMap<>();
        LogManager manager = LogManager.getLogManager();
        for (String name : Collections.list(manager.getLoggerNames())) {
            Logger logger = manager.getLogger(name);
            if (logger != null && !name.equals(Logger.GLOBAL_LOGGER_NAME)) {
                levels.put(name.equals(JDK_ROOT) ? ROOT : name, LogLevel.of(level(logger)).name());
            }
        }
        RenamedLoggers.all()
                .forEach((current, released) ->
                        levels.putIfAbsent(
                                released, LogLevel.of(level(Logger.getLogger(current))).name()));
        for (String kafkaName : KafkaLoggers.kafkaNames()) {
            Logger first = Logger.getLogger(KafkaLoggers.equivalentsOf(kafkaName).getFirst());
            levels.put(kafkaName, LogLevel.of(level(first)).name());
        }
        return levels;
    }

    private static Level level(Logger logger) {
        for (Logger each = logger; each != null; each = each.getParent()) {
            Level own = each.getLevel();
            if (own != null) {
                return own;
            }
        }
        return Level.INFO; // The JDK's default.
    }

    @Override
    public void set(String name, @Nullable String level) {
        // Also set the logger with the given name itself, because a plug-in library may have
        // loggers with Kafka's names.
        setWithRenamed(name.equals(ROOT) ? JDK_ROOT : name, level);
        for (String odradekName : KafkaLoggers.equivalentsOf(name)) {
            if (!odradekName.equals(name)) {
                setWithRenamed(odradekName, level);
            }
        }
    }

    private synchronized void setWithRenamed(String name, @Nullable String level) {
        changedLevels.compute(name, (_, _) -> level);
        update(name);
        RenamedLoggers.movedOutOf(name).forEach(this::update);
    }

    /// Gives a logger the level of the most specific of its names that has been changed.
    private void update(String name) {
        String level =
                Stream.concat(Stream.of(name), RenamedLoggers.formerNames(name))
                        .map(changedLevels::get)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
        Logger logger = Logger.getLogger(name);
        Optional<Level> atStart =
                originalLevels.computeIfAbsent(
                        logger, same -> Optional.ofNullable(same.getLevel()));
        logger.setLevel(level == null ? atStart.orElse(null) : LogLevel.valueOf(level).jdk);
    }
}
