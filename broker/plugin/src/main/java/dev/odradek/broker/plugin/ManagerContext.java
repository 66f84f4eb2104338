package dev.odradek.broker.plugin;

import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import java.util.Map;

/// The environment in which a plug-in of tiered storage runs.
///
/// @param settings passed to its `configure()`
/// @param configureWaitMs how long a caller waits for `configure()`, which continues afterwards
public record ManagerContext(
        Map<String, Object> settings, Tasks tasks, Clock clock, long configureWaitMs) {
    /// Hides the settings, which contain credentials.
    @Override
    public String toString() {
        return "ManagerContext" + settings.keySet();
    }
}
