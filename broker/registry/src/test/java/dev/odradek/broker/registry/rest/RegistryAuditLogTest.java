package dev.odradek.broker.registry.rest;

import static dev.odradek.broker.registry.rest.TestRegistry.record;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.wire.Principal;
import java.net.InetAddress;
import java.util.List;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RegistryAuditLogTest {
    private final TestRegistry registry = new TestRegistry();
    private final CapturedLog log = new CapturedLog(RegistryAuditLog.class.getName(), Level.INFO);

    @AfterEach
    void close() {
        log.close();
    }

    /// Repeated failures are suppressed across tests, so each test has its own user.
    private void authenticate(String user) {
        registry.audit =
                new RegistryAuditLog(
                        new Principal("User", user), InetAddress.ofLiteral("10.0.0.7"));
    }

    private List<String> lines(String user) {
        return log.lines().stream()
                .map(each ->
                        each.replace(" by User:" + user + " from 10.0.0.7", "").replace('"', '\''))
                .toList();
    }

    @Test
    void logsEachChangeButNoReadOrRepeatedRegistration() {
        authenticate("alice");
        registry.register("s", record("x"));
        registry.register("s", record("x"));
        registry.call("GET /subjects/s/versions/1");
        registry.call(
                "PUT /config/a", "{'alias':'s','defaultMetadata':{'properties':{'k':'secret'}}}");
        registry.register("a", record("x", "y?"));
        registry.call("DELETE /config/a");
        registry.call("PUT /contexts/.c/mode", "{'mode':'READONLY'}");
        registry.call("DELETE /mode/:.c:");
        registry.call("DELETE /subjects/s/versions/latest");
        registry.call("DELETE /subjects/s");
        registry.call("DELETE /subjects/s?permanent=true");

        assertThat(lines("alice"))
                .containsExactly(
                        "Registry action subjects/register succeeded: {'subject':'s'}, result {'id':1,'version':1}",
                        "Registry action config/update succeeded: {'subject':'a'}, result {'defaultMetadata':'[hidden]','alias':'s'}",
                        "Registry action subjects/register succeeded: {'subject':'s','alias':'a'}, result {'id':2,'version':2}",
                        "Registry action config/delete succeeded: {'subject':'a'}, result {}",
                        "Registry action mode/update succeeded: {'subject':':.c:'}, result {'mode':'READONLY'}",
                        "Registry action mode/delete succeeded: {'subject':':.c:'}, result {'mode':'READONLY'}",
                        "Registry action subjects/delete succeeded: {'subject':'s','version':'latest'}, result 2",
                        "Registry action subjects/delete succeeded: {'subject':'s'}, result [1]",
                        "Registry action subjects/delete succeeded: {'permanent':true,'subject':'s'}, result [1,2]");
    }

    @Test
    void logsARepeatedFailureOnce() {
        registry.register("s", record("x"));
        authenticate("bob");
        registry.register("s", record("y"));
        registry.register("s", record("y"));
        registry.permissions = (_, _, _) -> false;
        registry.call("DELETE /subjects/s");

        assertThat(lines("bob"))
                .containsExactly(
                        "Registry action subjects/register failed with INCOMPATIBLE: {'subject':'s'}",
                        "Registry action subjects/delete failed with FORBIDDEN: {'subject':'s'}");
    }

    @Test
    void clientCannotForgeOrInflateALine() {
        authenticate("eve\nforged");
        registry.call("DELETE /subjects/a%0D%0Aforged%E2%80%A8%1B" + "x".repeat(50_000));
        registry.call("DELETE /subjects/a/versions/" + "%0A".repeat(50_000));
        registry.call(
                "PUT /config/a", "{'alias':'\\n" + "x".repeat(15_000) + "','normalize':true}");
        registry.register(":." + "c".repeat(1_010) + ":hidden", record("x"));

        assertThat(log.lines()).hasSize(4).allMatch(each -> each.matches("[ -~]{1,1300}"));
        assertThat(log.lines().get(2)).contains("normalize");
        assertThat(log.lines().get(3)).contains("succeeded", ":hidden");
    }

    @Test
    void everyRouteThatChangesSomethingHasAnAction() {
        assertThat(registry.routes())
                .filteredOn(route -> List.of("PUT", "DELETE").contains(route.method()))
                .allMatch(route -> route.action() != null);
    }
}
