package dev.odradek.broker.health;

import dev.odradek.broker.config.BrokerSynonyms;
import dev.odradek.broker.config.DynamicRules;
import dev.odradek.broker.config.setting.Bounds;
import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.setting.UrlText;
import dev.odradek.broker.config.table.Settings;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The allow-list of the settings in a bug report. A setting that holds free text is hidden unless
/// it is listed here, whether or not its broker calls it sensitive.
final class PublicSettings {
    /// The endings of the text settings that name addresses, files, classes, topics or algorithms.
    private static final Pattern LISTED =
            Pattern.compile(
                    "(.*\\.)?(listeners?|listener\\.names?|protocol\\.map|rack|hosts?|proxies"
                            + "|per\\.ip\\.overrides|dirs?|location|file|class\\.path|class"
                            + "|class\\.name|reporters|providers?|assignors|impl\\.prefix|topics?"
                            + "|topic\\.name(\\.prefix)?|mechanisms|protocols?|cipher\\.suites"
                            + "|algorithm|(key|trust)store\\.type|recording\\.level)");

    /// Names, numbers, addresses and paths. A value with spaces or `=` may have absorbed the next
    /// line of its file.
    private static final Pattern WORDS = Pattern.compile("[\\w.,:/*$%\\[\\]-]*");

    private static final Pattern HTTP_OR_FILE = Pattern.compile("(?i)(https?://|file:).*");

    /// After a missing backslash, a line of a key or of a JAAS entry becomes the name of a setting.
    private static final Pattern NAME = Pattern.compile("[a-z][a-z\\d_-]*\\.[\\w.-]+");

    private PublicSettings() {}

    /// Returns `name=value`, with each part hidden that is not known to be harmless.
    static String line(String name, @Nullable String value) {
        return (find(name) != null || NAME.matcher(name).matches() ? name : Password.HIDDEN)
                + "="
                + (value == null ? Password.HIDDEN : value(name, value));
    }

    /// @param name a setting of a broker, a topic or a group
    static String value(String name, String value) {
        Setting<?> setting = find(name);
        if (setting == null || setting.isSensitive()) {
            return Password.HIDDEN;
        }
        if (isClosed(setting) && setting.tryParse(value) != null && !value.contains("=")) {
            return value;
        }
        if (setting.name().endsWith(".url") && HTTP_OR_FILE.matcher(value).matches()) {
            String origins = UrlText.originsIn(UrlText.shown(value));
            return origins.contains(" ") ? Password.HIDDEN : origins;
        }
        boolean isListed =
                setting.type() == SettingType.CLASS || LISTED.matcher(setting.name()).matches();
        String words = value.replaceAll(",\\s+", ",").strip();
        return isListed && WORDS.matcher(words).matches()
                ? UrlText.originsIn(words)
                : Password.HIDDEN;
    }

    /// Whether a valid value cannot contain free text.
    private static boolean isClosed(Setting<?> setting) {
        return switch (setting.bounds()) {
            case Bounds.OneOf _,
                    Bounds.BrokerIds _,
                    Bounds.Voters _,
                    Bounds.HostPorts _,
                    Bounds.PartitionRanges _,
                    Bounds.ThrottledReplicas _ ->
                    true;
            case Bounds.Distinct list -> !list.words().isEmpty();
            default -> setting.type().isScalar();
        };
    }

    private static @Nullable Setting<?> find(String name) {
        return Stream.of(
                        DynamicRules.find(BrokerSynonyms.baseName(name)),
                        Settings.find(Scope.TOPIC, name),
                        Settings.find(Scope.GROUP, name))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
