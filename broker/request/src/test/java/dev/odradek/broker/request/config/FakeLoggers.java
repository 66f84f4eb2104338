package dev.odradek.broker.request.config;

import dev.odradek.base.text.LoggerLevels;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A root logger and two others. A logger without its own level inherits the root level.
public final class FakeLoggers implements LoggerLevels {
    private final Map<String, String> levels =
            new TreeMap<>(Map.of(ROOT, "INFO", "a", "INFO", "b", "WARN"));

    @Override
    public Map<String, String> all() {
        return levels;
    }

    @Override
    public void set(String logger, @Nullable String level) {
        levels.put(logger, level == null ? levels.get(ROOT) : level);
    }
}
