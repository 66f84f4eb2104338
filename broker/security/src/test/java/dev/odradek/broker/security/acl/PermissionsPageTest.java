package dev.odradek.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.ApiKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Generates `docs/reference/permissions.md` from [Rules], and checks that the page is up to date.
class PermissionsPageTest {
    private static final Path PAGE = Path.of("../../docs/reference/permissions.md");
    private static final Path GENERATED_PAGE = Path.of("target", "permissions.md");
    private static final String TEMPLATE =
            """
            # Permissions by request

            <!-- Generated from the rules that the node enforces. -->

            With an [authorizer](../operating/authorization.md), a request needs every permission whose condition applies.
            A consumer needs only Read on its topics and its group; a producer needs only Write on its topics, and on its
            transactional ID if it has one. Grant ClusterAction to nodes only.

            Groups with the prefix `__odradek_mirror_` hold the state of [mirrors](../operating/mirroring.md). On them, Read, Delete and
            AlterConfigs count only together with Alter on Cluster.

            | If denied | Meaning |
            | --- | --- |
            | request fails | The whole request fails with an authorization error. |
            | resource fails | Each denied resource gets an authorization error; the others are served. |
            | omitted | The response leaves out what the client may not see. |

            ## Requests to a broker

            %s
            ## Requests to a controller

            A broker forwards these requests with the client's principal and address, and the controller authorizes them.

            %s\
            """;

    @Test
    void pageIsUpToDate() throws IOException {
        Files.writeString(
                GENERATED_PAGE,
                TEMPLATE.formatted(table(ListenerRole.BROKER), table(ListenerRole.CONTROLLER)));

        assertThat(PAGE)
                .as("to update the page, copy %s", GENERATED_PAGE.toAbsolutePath())
                .hasSameTextualContentAs(GENERATED_PAGE);
    }

    /// An operator who follows the page must not give clients the permission of a broker.
    @Test
    void clusterActionHasAConditionInRequestsThatClientsSendToo() {
        for (ListenerRole role : ListenerRole.values()) {
            for (var row : Rules.all(role).entrySet()) {
                for (Rule<?, ?> rule : row.getValue()) {
                    if (rule.operation() == AclOperation.CLUSTER_ACTION
                            && row.getValue().size() > 1) {
                        assertThat(rule.condition())
                                .as("%s at %s", row.getKey(), role)
                                .isNotEmpty();
                    }
                }
            }
        }
    }

    private static String table(ListenerRole role) {
        var table =
                new StringBuilder(
                        "| Request | Permission | Condition | If denied |\n| --- | --- | --- | --- |\n");
        Rules.all(role)
                .forEach((key, rules) -> rules.forEach(rule -> table.append(row(key, rule))));
        return table.toString();
    }

    private static String row(ApiKey key, Rule<?, ?> rule) {
        String permission = permission(rule.operation(), rule.resource());
        AclOperation alternative = rule.orOnCluster();
        if (alternative != null) {
            permission += ", or " + permission(alternative, ResourceType.CLUSTER);
        }
        String effect =
                switch (rule.effect()) {
                    case REQUEST -> "request fails";
                    case EACH -> "resource fails";
                    case FILTER -> "omitted";
                };
        return "| %s | %s | %s | %s |\n"
                .formatted(StandardAuthorizer.camelCase(key), permission, condition(rule), effect);
    }

    private static String permission(AclOperation operation, ResourceType resource) {
        return StandardAuthorizer.camelCase(operation)
                + " on "
                + StandardAuthorizer.camelCase(resource);
    }

    private static String condition(Rule<?, ?> rule) {
        List<String> parts = new ArrayList<>();
        if (!rule.condition().isEmpty()) {
            parts.add(rule.condition());
        }
        if (rule.since() > 0) {
            parts.add("from version " + rule.since());
        }
        if (rule.until() < Short.MAX_VALUE) {
            parts.add("up to version " + rule.until());
        }
        return String.join("; ", parts);
    }
}
