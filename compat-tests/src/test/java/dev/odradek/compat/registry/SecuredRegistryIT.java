package dev.odradek.compat.registry;

import static dev.odradek.compat.harness.Registry.schema;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Registry;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

/// The registry with HTTPS, and with the users and ACLs of the broker.
class SecuredRegistryIT {
    private static Registry as(Registry registry, String credentials) {
        return registry.with(
                "Authorization",
                "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)));
    }

    @Test
    void usersNeedTheirPasswordAndTheAclsOfTheTopic() throws Exception {
        var certificates = Certificates.make(Home.work().resolve("registry-certificates"), "node");
        var settings = new HashMap<>(certificates.settings("node"));
        settings.putAll(
                Map.of(
                        "listener.security.protocol.map",
                                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,USERS:SASL_SSL",
                        "listener.name.users.sasl.enabled.mechanisms", "PLAIN",
                        "listener.name.users.plain.sasl.jaas.config",
                                "org.apache.kafka.common.security.plain.PlainLoginModule required user_alice=\"a\" user_bob=\"b\";",
                        "authorizer.class.name",
                                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users", "User:ANONYMOUS",
                        "odradek.http.tls.listener", "USERS",
                        "odradek.registry.listener", "https://127.0.0.1:0"));
        try (Node node =
                        Node.create("registry-secured", settings)
                                .format(Node.Kind.ODRADEK)
                                .start(Node.Kind.ODRADEK);
                HttpClient https =
                        HttpClient.newBuilder()
                                .sslContext(certificates.anonymousContext())
                                .build();
                var admin = Clients.of(node.bootstrap()).admin()) {
            Registry plain = Registry.of(node);
            var anonymous = new Registry(https, plain.url(), plain.headers());
            Registry alice = as(anonymous, "alice:a");
            assertThat(anonymous.get("/subjects").code()).isEqualTo(401);
            assertThat(alice.register("orders-value", schema("A")).code()).isEqualTo(40301);

            admin.createAcls(
                            List.of(
                                    new AclBinding(
                                            new ResourcePattern(
                                                    ResourceType.TOPIC,
                                                    "orders",
                                                    PatternType.LITERAL),
                                            new AccessControlEntry(
                                                    "User:alice",
                                                    "*",
                                                    AclOperation.WRITE,
                                                    AclPermissionType.ALLOW))))
                    .all()
                    .get();

            Await.until(
                    "the ACL to apply",
                    () -> alice.register("orders-value", schema("A")).code() == 200);
            assertThat(alice.get("/schemas/ids/1").code()).isEqualTo(200);
            assertThat(alice.send("DELETE", "/subjects/orders-value", "").code()).isEqualTo(40301);
            assertThat(as(anonymous, "alice:b").get("/schemas/ids/1").code()).isEqualTo(401);
            assertThat(as(anonymous, "bob:b").get("/schemas/ids/1").code()).isEqualTo(40301);
            assertThat(as(anonymous, "bob:b").get("/subjects").body()).isEmpty();
            assertThat(
                            new Registry(
                                            https,
                                            plain.url().replace("https", "http"),
                                            alice.headers())
                                    .get("/subjects")
                                    .message())
                    .contains("https://");

            Path denials = node.logs().resolve("kafka-authorizer.log");
            Await.until(
                    "the denial in the log",
                    () -> Files.readString(denials).contains("User:bob is Denied"));
            assertThat(Files.readAllLines(denials))
                    .anyMatch(each -> each.contains("User:alice is Denied operation = DELETE"))
                    .filteredOn(each -> each.contains("User:bob"))
                    .singleElement(InstanceOfAssertFactories.STRING)
                    .contains("DESCRIBE", "Topic:LITERAL:orders");
            node.process()
                    .awaitOutput(
                            "the change in the log",
                            out ->
                                    out.contains(
                                            "subjects/register by User:alice from 127.0.0.1 succeeded"),
                            Duration.ofSeconds(60));
        }
    }
}
