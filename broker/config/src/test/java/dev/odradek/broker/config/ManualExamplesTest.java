package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.file.ServerProperties;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SupportLevel;
import dev.odradek.broker.config.table.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Loads every properties example of the manual with the node's parser. A block in the language
/// `properties` has node settings, and one in `properties client` has settings of Kafka's clients.
class ManualExamplesTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern EXAMPLE =
            Pattern.compile("(?ms)^```properties(?<client> client)?\\n(?<text>.*?)^```$");
    private static final Set<String> AUTHORIZER_SETTINGS =
            Set.of("super.users", "allow.everyone.if.no.acl.found");

    @TempDir Path directory;

    @Test
    void everyExampleIsValid() throws IOException {
        var problems = new ArrayList<String>();
        int examples = 0;
        for (Path page : pages()) {
            for (var example = EXAMPLE.matcher(Files.readString(page));
                    example.find();
                    examples++) {
                problems(example.group("text"), example.group("client") != null)
                        .forEach(problem -> problems.add(ROOT.relativize(page) + ": " + problem));
            }
        }

        assertThat(problems).isEmpty();
        assertThat(examples).isPositive();
    }

    @Test
    void findsTheMistakesThatExamplesCanHave() throws IOException {
        String example =
                """
                background.threads=20
                num.netwrok.threads=4
                odradek.http.host=   # every interface
                odradek.http.port=web
                """;

        assertThat(problems(example, false))
                .containsExactly(
                        "background.threads has no effect",
                        "num.netwrok.threads is unknown",
                        "odradek.http.host has a comment in its value",
                        "odradek.http.port has an invalid value");
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(
                            Stream.of(ROOT.resolve("README.md"), ROOT.resolve("SECURITY.md")), docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList();
        }
    }

    private List<String> problems(String example, boolean isForClients) throws IOException {
        Map<String, String> values =
                ServerProperties.load(
                        Files.writeString(directory.resolve("example.properties"), example));
        var problems = new ArrayList<String>();
        new TreeMap<>(values)
                .forEach((name, value) -> {
                    String problem;
                    if (value.startsWith("#") || value.contains(" #")) {
                        problem = "has a comment in its value";
                    } else {
                        problem =
                                isForClients
                                        ? clientProblem(name, value)
                                        : nodeProblem(name, value);
                    }
                    if (!problem.isEmpty()) {
                        problems.add(name + " " + problem);
                    }
                });
        return problems;
    }

    private static String nodeProblem(String name, String value) {
        Setting<?> setting = Settings.find(Scope.BROKER, BrokerSynonyms.baseName(name));
        if (setting == null) {
            // The remote store and its catalog parse their settings in a module above this one.
            boolean isRemoteStorage = name.matches("(rsm|rlmm)\\.config\\..+");
            return isRemoteStorage || AUTHORIZER_SETTINGS.contains(name) ? "" : "is unknown";
        }
        if (setting.supportLevel() == SupportLevel.NO_EFFECT) {
            return "has no effect";
        }
        return setting.tryParse(value) == null ? "has an invalid value" : "";
    }

    private static String clientProblem(String name, String value) {
        for (ConfigDef client : List.of(ProducerConfig.configDef(), ConsumerConfig.configDef())) {
            if (client.names().contains(name)) {
                var result =
                        Objects.requireNonNull(client.validateAll(Map.of(name, value)).get(name));
                return result.errorMessages().isEmpty() ? "" : "has an invalid value";
            }
        }
        return "is unknown";
    }
}
