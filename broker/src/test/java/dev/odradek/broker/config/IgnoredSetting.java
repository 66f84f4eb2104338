package dev.odradek.broker.config;

import dev.odradek.broker.config.setting.Setting;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ConfigsImage;
import dev.odradek.sim.planted.CodeEdit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Makes the product ignore one setting, through bytecode edits where it looks up values.
///
/// Validation, DescribeConfigs and lookups by a test itself still see the value. A test therefore
/// fails only if it checks what the product does with the setting.
public final class IgnoredSetting {
    static final List<CodeEdit> EDITS =
            List.of(
                    lookup("broker.config.BrokerConfig", "configured", "brokerValue"),
                    lookup("broker.config.BrokerConfig", "getForListener", "brokerValue"),
                    lookup("broker.config.BrokerConfig", "getForMechanism", "brokerValue"),
                    lookup("broker.config.BrokerConfig", "withNodeId", "brokerValue"),
                    lookup("broker.config.BalancerConfigReader", "get", "brokerValue"),
                    lookup("broker.security.quota.QuotaLimits", "set", "quota"),
                    call("broker.net.ConnectionQuotas", "onImage", "intValue"),
                    call("broker.config.file.ConfigProviders", "resolve", "getOrDefault"),
                    call("broker.plugin.kafka.KafkaReporters", "startLegacy", "effective"),
                    call("broker.plugin.kafka.ListenerConfigs", "of", "effective"),
                    call("metadata.TopicMirror", "of", "value"),
                    call("metadata.TopicRestore", "of", "value"),
                    call("broker.config.BrokerConfig", "isSet", "containsKey"),
                    call("broker.config.BrokerConfig", "isSetForListener", "containsKey"),
                    call("broker.config.StoredValue", "of", "tryParse"),
                    call("broker.config.StoredValue", "of", "fallbackFor"),
                    call("broker.config.ClientMetricsConfig", "value", "tryParse"));

    private static final String HOOKS = "broker.config.IgnoredSetting#";
    private static final Pattern MECHANISM = Pattern.compile("^[\\w-]+\\.(?=sasl\\.)");
    private static final StackWalker STACK =
            StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    private static final Set<Class<?>> LOOKUPS = Set.of(IgnoredSetting.class, BrokerConfig.class);

    private static volatile String ignored = "";
    private static volatile Consumer<String> reads = _ -> {};

    private IgnoredSetting() {}

    private static CodeEdit lookup(String type, String method, String hook) {
        return new CodeEdit(CodeEdit.Kind.CALL, type, method, "get", "java.util.Map", HOOKS + hook);
    }

    private static CodeEdit call(String type, String method, String callee) {
        return CodeEdit.replaceCall(type, method, callee, HOOKS + callee);
    }

    /// @param key see [SettingTests#keyOf]; empty for none
    static void ignore(String key) {
        ignored = key;
    }

    /// Reports the key of each setting whose value is looked up and found, from any thread.
    static void onRead(Consumer<String> listener) {
        reads = listener;
    }

    public static @Nullable Object brokerValue(Map<?, ?> values, Object name) {
        Object value = values.get(name);
        return value == null || hides(withoutPrefixes((String) name)) ? null : value;
    }

    private static String withoutPrefixes(String name) {
        return name.startsWith("listener.name.")
                ? MECHANISM.matcher(BrokerSynonyms.baseName(name)).replaceFirst("")
                : name;
    }

    public static boolean containsKey(Map<?, ?> values, Object name) {
        return brokerValue(values, name) != null;
    }

    public static Map<String, String> effective(BrokerConfig config) {
        var visible = new HashMap<>(config.effective());
        visible.keySet().removeIf(name -> hides(withoutPrefixes(name)));
        return visible;
    }

    public static Object getOrDefault(Map<?, ?> values, Object name, Object fallback) {
        return Objects.requireNonNullElse(brokerValue(values, name), fallback);
    }

    public static @Nullable String value(ConfigsImage configs, ConfigResource topic, String name) {
        String value = configs.value(topic, name);
        return value == null || hides("topic:" + name) ? null : value;
    }

    public static @Nullable Object quota(Map<?, ?> quotas, Object name) {
        Object value = quotas.get(name);
        return value == null || hides(SettingTests.QUOTA + name) ? null : value;
    }

    public static int intValue(Double connectionRate) {
        return hides(SettingTests.QUOTA + "connection_creation_rate")
                ? Integer.MAX_VALUE
                : connectionRate.intValue();
    }

    public static @Nullable Object tryParse(Setting<?> setting, String text) {
        return hides(SettingTests.keyOf(setting)) ? null : setting.tryParse(text);
    }

    public static @Nullable Object fallbackFor(Setting<?> setting, String text) {
        return hides(SettingTests.keyOf(setting)) ? null : setting.fallbackFor(text);
    }

    private static boolean hides(String key) {
        reads.accept(key);
        if (!key.equals(ignored)) {
            return false;
        }
        List<Class<?>> callers =
                STACK.walk(frames ->
                        frames.<Class<?>>map(StackWalker.StackFrame::getDeclaringClass)
                                .dropWhile(LOOKUPS::contains)
                                .toList());
        return callers.stream().noneMatch(IgnoredSetting::onlyChecksOrDescribes)
                && !isTestReadingValue(callers.getFirst());
    }

    private static boolean onlyChecksOrDescribes(Class<?> caller) {
        String name = caller.getNestHost().getSimpleName();
        return SettingTests.VALIDATORS.contains(name)
                || name.equals("DynamicRules")
                || name.equals("ConfigHandlers");
    }

    private static boolean isTestReadingValue(Class<?> caller) {
        return caller.getNestHost().getSimpleName().endsWith("Test");
    }
}
