package dev.odradek.broker.config.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.setting.SettingType;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Clients choose the values of configs, and shared threads parse them. The long inputs would take
/// hours with a pattern that backtracks; the timeout only turns that into a failure.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ConfigSyntaxTest {
    private final Random random = new Random(1);

    @Test
    void splitsListsAsKafkaDoes() {
        for (int i = 0; i < 5_000; i++) {
            String text = draw("a", ",", " ", "\t", "\n").trim();

            assertThat(SettingType.parseList(text))
                    .as(text)
                    .isEqualTo(ConfigDef.parseType("list", text, ConfigDef.Type.LIST));
        }
    }

    @Test
    void splitsListWithLongRunOfSpaces() {
        String entry = "a" + " ".repeat(4_000_000) + "b";

        assertThat(SettingType.parseList(entry + " , c")).isEqualTo(List.of(entry, "c"));
    }

    @Test
    void findsVariablesAsKafkaDoes() {
        var provider =
                new EnvVarConfigProvider() {
                    @Override
                    public ConfigData get(String path, Set<String> keys) {
                        return new ConfigData(echo(path, keys));
                    }
                };
        var kafka = new ConfigTransformer(Map.of("p", provider));
        int resolved = 0;
        for (int i = 0; i < 5_000; i++) {
            String text = draw("${", "${p:", "${p:k}", ":", "k", "}", "$");
            String expected = kafka.transform(Map.of("a", text)).data().get("a");

            assertThat(resolve(text)).as(text).isEqualTo(expected);
            resolved += text.equals(expected) ? 0 : 1;
        }
        assertThat(resolved).isGreaterThan(1_000);
    }

    @Test
    void keepsLongUnclosedVariable() {
        String unclosed = "${".repeat(1_000_000) + ":".repeat(1_000_000);

        assertThat(resolve("${p:a:k}" + unclosed)).isEqualTo("<a|k>" + unclosed);
    }

    private static String resolve(String text) {
        var values = Map.of("config.providers", "p", "config.providers.p.class", "Echo", "a", text);
        return ConfigProviders.resolve(values, Map.of(), (_, _, _) -> ConfigSyntaxTest::echo)
                .getOrDefault("a", "");
    }

    private static Map<String, String> echo(String path, Set<String> keys) {
        return keys.stream()
                .collect(Collectors.toMap(key -> key, key -> "<" + path + "|" + key + ">"));
    }

    private String draw(String... parts) {
        return random.ints(random.nextInt(8), 0, parts.length)
                .mapToObj(part -> parts[part])
                .collect(Collectors.joining());
    }
}
