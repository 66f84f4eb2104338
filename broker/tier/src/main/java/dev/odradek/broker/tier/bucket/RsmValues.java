package dev.odradek.broker.tier.bucket;

import dev.odradek.broker.config.file.LocalPath;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Setting;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The `rsm.config.*` settings of a node. Records which of them have been read, so that the others
/// can be reported.
final class RsmValues {
    static final String PREFIX = "rsm.config.";

    private final Map<String, String> values = new TreeMap<>();
    private final Set<String> read = new HashSet<>();

    /// @param values by name without [#PREFIX]
    RsmValues(Map<String, String> values) {
        values.forEach((name, value) -> this.values.put(PREFIX + name, value));
    }

    /// @throws InvalidSettingException if the value is invalid
    <T extends @Nullable Object> T get(Setting<T> setting) {
        read.add(setting.name());
        String text = values.get(setting.name());
        return text == null ? setting.defaultValue() : setting.parse(text);
    }

    /// Returns the path in a setting that must be present.
    Path requiredPath(String name) {
        read.add(name);
        String text = values.getOrDefault(name, "").trim();
        if (text.isEmpty()) {
            throw new InvalidSettingException("Missing required configuration " + name);
        }
        // Errors quote the path, which must therefore not be a key that was pasted in its place.
        if (text.contains("-----BEGIN")) {
            throw InvalidSettingException.of(
                    name, Password.HIDDEN, "must be the path of a file, not its content");
        }
        return LocalPath.of(text, "configuration " + name);
    }

    boolean isSet(Setting<?> setting) {
        return values.containsKey(setting.name());
    }

    /// Returns the full names of the settings that have not been read, in ascending order.
    List<String> unread() {
        return values.keySet().stream().filter(name -> !read.contains(name)).toList();
    }
}
