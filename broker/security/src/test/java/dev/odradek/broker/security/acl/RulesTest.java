package dev.odradek.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The table of rules, and the page that shows it.
class RulesTest {
    private static final Path PAGE = Path.of("../../docs/operating/authorization.md");

    @ParameterizedTest
    @EnumSource(ListenerRole.class)
    void thePageShowsTheTable(ListenerRole role) throws IOException {
        String table =
                Rules.all(role).entrySet().stream()
                        .filter(row -> !row.getValue().isEmpty())
                        .map(row ->
                                "| "
                                        + StandardAuthorizer.camelCase(row.getKey())
                                        + " | "
                                        + text(row.getValue())
                                        + " |")
                        .collect(
                                Collectors.joining(
                                        "\n", "| request | needs |\n| --- | --- |\n", ""));

        assertThat(Files.readString(PAGE)).contains(table);
    }

    private static String text(List<? extends Rule<?, ?>> rules) {
        Set<String> texts = new LinkedHashSet<>();
        rules.forEach(rule -> texts.add(text(rule)));
        return String.join("; ", texts);
    }

    private static String text(Rule<?, ?> rule) {
        var text = new StringBuilder(permission(rule.operation(), rule.resource()));
        AclOperation instead = rule.orOnCluster();
        if (instead != null) {
            text.append(" or ").append(permission(instead, ResourceType.CLUSTER));
        }
        text.append(
                switch (rule.effect()) {
                    case REQUEST -> "";
                    case EACH -> ", each";
                    case FILTER -> ", listed";
                });
        if (rule.since() > 0) {
            text.append(" (from version ").append(rule.since()).append(')');
        }
        if (rule.until() < Short.MAX_VALUE) {
            text.append(" (up to version ").append(rule.until()).append(')');
        }
        return text.toString();
    }

    private static String permission(AclOperation operation, ResourceType resource) {
        return StandardAuthorizer.camelCase(operation)
                + " "
                + StandardAuthorizer.camelCase(resource);
    }
}
