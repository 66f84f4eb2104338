package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.table.NodeSettings;
import dev.odradek.broker.config.table.Settings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects startup warnings about values that are valid but deprecated or probably unintended.
final class ValueWarnings {
    private ValueWarnings() {}

    static List<String> of(BrokerConfig config) {
        List<String> warnings = new ArrayList<>();
        config.fileValues()
                .forEach((name, text) -> {
                    Setting<?> setting = Settings.find(Scope.BROKER, BrokerSynonyms.baseName(name));
                    if (setting == null) {
                        return;
                    }
                    if (setting.type() == SettingType.LIST && hasRepeatedEntry(setting, text)) {
                        warnings.add("Ignoring duplicate entries in " + name + "=" + text);
                    }
                    if (setting.whenNotPositive() != null
                            && setting.tryParse(text) instanceof Number number
                            && number.doubleValue() <= 0) {
                        warnings.add(
                                "Using %s instead of %s=%s because the value must be positive"
                                        .formatted(setting.whenNotPositive(), name, number));
                    }
                    if (setting.tryParse(text) instanceof Object value
                            && setting.bounds().mistake(value) instanceof String mistake) {
                        warnings.add("Check %s=%s: %s".formatted(name, text, mistake));
                    }
                    if (DynamicUpdateChecks.CONNECTIONS.contains(setting)
                            && isZero(setting.tryParse(text))) {
                        warnings.add("No client can connect because " + name + "=0");
                    }
                });
        if (config.isInFile(NodeSettings.BROKER_ID)) {
            warnings.add(
                    "broker.id is deprecated, and Kafka 5.0 will not read it; set only node.id="
                            + config.nodeId());
        }
        return warnings;
    }

    private static boolean hasRepeatedEntry(Setting<?> setting, String text) {
        return setting.type().parse(text) instanceof List<?> given
                && setting.tryParse(text) instanceof List<?> used
                && used.size() < given.size();
    }

    private static boolean isZero(@Nullable Object value) {
        return value instanceof Integer number && number == 0;
    }
}
