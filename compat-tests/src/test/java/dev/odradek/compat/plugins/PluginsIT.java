package dev.odradek.compat.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.StockTool;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.example.HouseMetrics;
import org.example.HouseRules;
import org.example.HouseSecurity;
import org.example.Knock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests plug-ins written for Apache Kafka, loaded from a jar on `CLASSPATH`.
class PluginsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String PLAIN_MODULE =
            "org.apache.kafka.common.security.plain.PlainLoginModule";

    @Tag("long")
    @Test
    void customPoliciesAndConfigProviderWork() throws Exception {
        var kind = Node.Kind.underTest();
        var settings =
                Map.of(
                        "create.topic.policy.class.name",
                        HouseRules.Names.class.getName(),
                        "alter.config.policy.class.name",
                        HouseRules.Retentions.class.getName(),
                        "house.prefix",
                        "house.",
                        "config.providers",
                        "shelves",
                        "config.providers.shelves.class",
                        HouseRules.Shelves.class.getName(),
                        "broker.rack",
                        "${shelves:attic:box}");
        try (Node node = Node.create("plugins", settings)) {
            node.environment(
                    "CLASSPATH",
                    HouseJar.make(node.directory().resolve("house rules.jar")).toString());
            node.format(kind).start(kind);
            try (Admin admin = Clients.of(node.bootstrap()).admin()) {
                assertThat(admin.describeCluster().nodes().get().iterator().next().rack())
                        .isEqualTo("box-in-attic");
                checkCreateTopicPolicy(admin);
                checkAlterConfigPolicy(admin);
            }
            node.stop();
            assertThat(node.process().out()).contains("Names is closed");
        }
    }

    private static void checkCreateTopicPolicy(Admin admin) throws Exception {
        var validateOnly = new CreateTopicsOptions().validateOnly(true);
        for (var options : List.of(new CreateTopicsOptions(), validateOnly)) {
            assertThatThrownBy(() -> admin.createTopics(List.of(topic("x")), options).all().get())
                    .isInstanceOf(ExecutionException.class)
                    .hasCause(new PolicyViolationException("Say house.x"));
        }
        assertThatThrownBy(() -> admin.createTopics(List.of(topic("house.bug"))).all().get())
                .hasCauseInstanceOf(UnknownServerException.class)
                .hasMessageNotContaining("not for clients");
        admin.createTopics(List.of(topic("house.x"))).all().get();
        assertThat(admin.listTopics().names().get()).containsExactly("house.x");
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, Optional.empty(), Optional.empty())
                .configs(Map.of("retention.ms", "60000"));
    }

    private static void checkAlterConfigPolicy(Admin admin) throws Exception {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "house.x");
        var entry = new ConfigEntry("retention.ms", "70000");
        admin.incrementalAlterConfigs(
                        Map.of(topic, List.of(new AlterConfigOp(entry, AlterConfigOp.OpType.SET))))
                .all()
                .get();
        assertThatThrownBy(() ->
                        admin.incrementalAlterConfigs(
                                        Map.of(
                                                topic,
                                                List.of(
                                                        new AlterConfigOp(
                                                                entry,
                                                                AlterConfigOp.OpType.DELETE))))
                                .all()
                                .get())
                .hasCause(new PolicyViolationException(topic + " keeps its retention"));
    }

    /// A producer pushes the metrics that a subscription requests.
    @Tag("long")
    @Test
    void clientMetricsReachCustomReporter() throws Exception {
        var kind = Node.Kind.underTest();
        Map<String, String> settings = Map.of("metric.reporters", HouseMetrics.class.getName());
        try (Node node = Node.create("plugins-metrics", settings)) {
            node.environment(
                    "CLASSPATH", HouseJar.make(node.directory().resolve("house.jar")).toString());
            node.format(kind).start(kind);
            StockTool.Result subscribed =
                    StockTool.run(
                            "client-metrics",
                            "--bootstrap-server",
                            node.bootstrap(),
                            "--alter",
                            "--name",
                            "baking",
                            "--metrics",
                            "org.apache.kafka.producer.",
                            "--interval",
                            "200",
                            "--match",
                            "client_id=b.*,client_software_name=apache-kafka-java");
            assertThat(subscribed.status()).as(subscribed.output()).isZero();

            try (var producer =
                    Clients.of(node.bootstrap()).with("client.id", "baker").producer()) {
                producer.send(new ProducerRecord<>("bread", new byte[1])).get();
                String pushed = "baker as " + producer.clientInstanceId(TIMEOUT) + " pushed ";
                node.process()
                        .awaitOutput(
                                "metrics pushed by the producer",
                                out -> out.contains(pushed + "what it sent"),
                                TIMEOUT);
            }
        }
    }

    /// A client that authenticates with the custom mechanism or the custom password handler gets a
    /// `Resident` principal, which every plug-in sees, on the broker and on the controller.
    @Test
    void customSecurityPluginsWork() throws Exception {
        var kind = Node.Kind.underTest();
        var certificates = Certificates.make(Home.work().resolve("plugins-certificates"), "node");
        try (Node node = Node.create("plugins-security", securitySettings(certificates))) {
            node.environment(
                    "CLASSPATH", HouseJar.make(node.directory().resolve("house.jar")).toString());
            node.format(kind).start(kind);
            Clients alice = client(node, certificates, plain("alice", "alicealice"));
            Clients bob =
                    client(
                            node,
                            certificates,
                            Map.of(
                                    "sasl.mechanism",
                                    "KNOCK",
                                    "security.providers",
                                    HouseSecurity.Providers.class.getName(),
                                    "sasl.jaas.config",
                                    Knock.Module.class.getName() + " required user=\"bob\";"));
            try (Admin owner = alice.admin();
                    Admin guest = bob.admin()) {
                owner.createTopics(List.of(topic("cellar"))).all().get();
                assertThatThrownBy(() -> guest.createTopics(List.of(topic("cellar-2"))).all().get())
                        .hasCauseInstanceOf(TopicAuthorizationException.class);
                guest.createTopics(List.of(topic("attic"))).all().get();
                assertThat(guest.listTopics().names().get()).containsExactly("attic");
                assertThat(owner.listTopics().names().get()).contains("attic", "cellar");
                checkAclsAreStoredByAuthorizer(owner);
            }
            Clients wrongPassword = client(node, certificates, plain("alice", "alice"));
            try (Admin rejected = wrongPassword.admin()) {
                assertThatThrownBy(() -> rejected.listTopics().names().get())
                        .hasCauseInstanceOf(SaslAuthenticationException.class);
            }
            assertThat(isThrottled(bob)).isTrue();
            node.stop();
            assertThat(node.process().out()).contains("Guard is closed");
        }
    }

    private static Map<String, String> securitySettings(Certificates certificates) {
        var settings = new TreeMap<>(certificates.settings("node"));
        settings.remove("ssl.keystore.password");
        settings.put("ssl.engine.factory.class", HouseSecurity.Engines.class.getName());
        settings.put("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_SSL");
        settings.put("sasl.enabled.mechanisms", "PLAIN,KNOCK");
        settings.put("sasl.mechanism.inter.broker.protocol", "KNOCK");
        settings.put("security.providers", HouseSecurity.Providers.class.getName());
        String login = "listener.name.plaintext.";
        settings.put(
                login + "knock.sasl.jaas.config",
                Knock.Module.class.getName() + " required user=\"node\";");
        settings.put(login + "plain.sasl.jaas.config", PLAIN_MODULE + " required;");
        settings.put(
                login + "plain.sasl.server.callback.handler.class",
                HouseSecurity.Passwords.class.getName());
        settings.put("principal.builder.class", HouseSecurity.Doorman.class.getName());
        settings.put("authorizer.class.name", HouseSecurity.Guard.class.getName());
        settings.put("client.quota.callback.class", HouseSecurity.Rations.class.getName());
        return settings;
    }

    private static Map<String, String> plain(String user, String password) {
        return Map.of(
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                "%s required username=\"%s\" password=\"%s\";"
                        .formatted(PLAIN_MODULE, user, password));
    }

    private static Clients client(Node node, Certificates certificates, Map<String, String> login) {
        return Clients.of(node.bootstrap())
                .with(certificates.trust())
                .with(login)
                .with("security.protocol", "SASL_SSL")
                .with("client.id", "house");
    }

    private static void checkAclsAreStoredByAuthorizer(Admin admin) throws Exception {
        var acl =
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "attic", PatternType.LITERAL),
                        new AccessControlEntry(
                                "Resident:bob", "*", AclOperation.READ, AclPermissionType.ALLOW));
        admin.createAcls(List.of(acl)).all().get();
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).containsExactly(acl);
        assertThat(admin.deleteAcls(List.of(acl.toFilter())).all().get()).containsExactly(acl);
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).isEmpty();
    }

    /// Whether a producer that exceeds its quota is throttled.
    private static boolean isThrottled(Clients client) throws Exception {
        var record = new ProducerRecord<byte[], byte[]>("attic", new byte[900_000]);
        try (var producer = client.producer()) {
            for (int i = 0; i < 5; i++) {
                var _ = producer.send(record).get();
                for (var metric : producer.metrics().entrySet()) {
                    if (metric.getKey().name().equals("produce-throttle-time-max")
                            && metric.getValue().metricValue() instanceof Double ms
                            && ms > 0) {
                        return true;
                    }
                }
            }
            return false;
        }
    }
}
