package dev.odradek.broker.config.table;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingType;
import dev.odradek.broker.config.setting.SupportLevel;
import dev.odradek.broker.config.setting.Unit;
import dev.odradek.broker.config.setting.UpdateMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Generates `docs/reference/settings.md` from [Settings], and checks that the page is up to date.
class SettingsPageTest {
    private static final Path PAGE = Path.of("../../docs/reference/settings.md");
    private static final Path GENERATED_PAGE = Path.of("target", "settings.md");
    private static final String INTRODUCTION =
            """
            # Settings

            <!-- Generated from the settings table in broker/config. -->

            A node accepts Kafka's `server.properties` and knows all of Kafka's settings, with the same types, defaults and bounds.
            It refuses to start with an invalid value, and warns about unknown settings and settings that have no effect.
            `ssl.*` and `sasl.*` settings are unused while no listener has TLS or SASL.
            Where a value of 0 or less acts as another value, `kafka-configs.sh --describe` still shows the configured one.

            The update mode is Kafka's: a `read-only` setting needs a restart, and `kafka-configs.sh` can change a `per-broker`
            setting for one broker and a `cluster-wide` setting for one or all. `kafka-configs.sh --describe` lists an
            `odradek.*` setting only if it is set. See also [environment variables and JVM options](environment.md).
            """;

    @Test
    void pageIsUpToDate() throws IOException {
        List<Setting<?>> own =
                Stream.of(OwnSettings.TABLE, SchemaRegistrySettings.TABLE, RegistrySettings.TABLE)
                        .flatMap(table -> table.rows().stream())
                        .toList();
        Files.writeString(
                GENERATED_PAGE,
                INTRODUCTION
                        + section("Odradek settings", own.stream())
                        + withoutEffect()
                        + section(
                                "Node settings",
                                in(Scope.BROKER, Scope.BROKER_AT_RUN_TIME)
                                        .filter(setting -> !own.contains(setting)))
                        + section("Topic settings", in(Scope.TOPIC))
                        + section("Group settings", in(Scope.GROUP))
                        + section("Client metrics settings", in(Scope.CLIENT_METRICS))
                        + section("Quota settings", in(Scope.USER_OR_CLIENT, Scope.IP)));

        assertThat(PAGE)
                .as("to update the page, copy %s", GENERATED_PAGE.toAbsolutePath())
                .hasSameTextualContentAs(GENERATED_PAGE);
    }

    private static Stream<Setting<?>> in(Scope... scopes) {
        return Stream.of(scopes).flatMap(scope -> Settings.of(scope).values().stream());
    }

    private static String withoutEffect() {
        var table =
                new StringBuilder(
                        "\n## Settings without effect\n\n| No effect because | Settings |\n| --- | --- |\n");
        Settings.all().stream()
                .filter(setting -> setting.supportLevel() == SupportLevel.NO_EFFECT)
                .collect(groupingBy(Setting::noEffectReason, TreeMap::new, toList()))
                .forEach((reason, settings) ->
                        table.append(
                                row(
                                        reason,
                                        settings.stream()
                                                .map(setting -> code(setting.name()))
                                                .sorted()
                                                .collect(joining(", ")))));
        new TreeMap<>(LaterKafkaSettings.NO_EFFECT_REASONS)
                .forEach(
                        (name, reason) -> table.append(row(reason, code(name) + " (Kafka 4.4.1)")));
        return table.toString();
    }

    private static String section(String title, Stream<Setting<?>> settings) {
        return settings.sorted(Comparator.comparing(Setting::name))
                .map(setting ->
                        row(
                                code(setting.name()),
                                defaultValue(setting),
                                setting.validValues(),
                                updateMode(setting),
                                description(setting)))
                .collect(
                        joining(
                                "",
                                "\n## "
                                        + title
                                        + "\n\n| Setting | Default | Valid values | Update mode | Description |\n"
                                        + "| --- | --- | --- | --- | --- |\n",
                                ""));
    }

    private static String defaultValue(Setting<?> setting) {
        if (setting.isRequired()) {
            return "required";
        }
        Object value = setting.defaultValue();
        if (value == null) {
            return "not set";
        }
        String text = SettingType.render(value);
        if (text.isEmpty()) {
            return "empty";
        }
        return setting.unit() == Unit.NONE
                ? code(text)
                : code(text) + " " + setting.unit().symbol();
    }

    private static String updateMode(Setting<?> setting) {
        return setting.mode() == UpdateMode.PER_ENTITY ? "dynamic" : setting.mode().kafkaName();
    }

    private static String description(Setting<?> setting) {
        String text = setting.doc();
        if (setting.whenNotPositive() instanceof Number substitute) {
            String values = setting.tryParse("-1") == null ? "0" : "0 or less";
            text += " A value of " + values + " acts as " + code(substitute.toString()) + ".";
        }
        if (!setting.synonyms().isEmpty()) {
            text += " Inherits " + code(setting.synonyms().getFirst().name()) + ".";
        }
        boolean isDynamic = setting.mode() != UpdateMode.READ_ONLY;
        return switch (setting.supportLevel()) {
            case SUPPORTED, FOR_TLS_LISTENERS -> text;
            case FOR_NEW_LISTENERS, FOR_SASL_LISTENERS ->
                    isDynamic
                            ? text
                                    + " **A dynamic update applies only to listeners"
                                    + " that are added at run time.**"
                            : text;
            case FOR_CONTROLLERS -> text + " Controllers only.";
            case NO_EFFECT -> "**No effect:** " + setting.noEffectReason() + ". In Kafka: " + text;
        };
    }

    private static String code(String text) {
        return "`" + text + "`";
    }

    private static String row(String... cells) {
        return Stream.of(cells)
                .map(cell -> cell.replace("|", "\\|"))
                .collect(joining(" | ", "| ", " |\n"));
    }
}
