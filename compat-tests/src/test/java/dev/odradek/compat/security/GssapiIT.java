package dev.odradek.compat.security;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.ClientRelease;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.ForeignClient;
import dev.odradek.compat.harness.Kdc;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.OldClient;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Clients and nodes authenticate with tickets from a real KDC.
class GssapiIT {
    private static final Kind KIND = Kind.underTest();
    private static final String CONFIGURATION = "java.security.krb5.conf";
    private static final String OPTIONS = "JAVA_TOOL_OPTIONS";
    private static final String AUTHENTICATION_ERROR =
            "Authentication failed during authentication due to invalid credentials with SASL"
                    + " mechanism GSSAPI";
    private static final int DAY = 86_400;

    /// The node's principal on the listener STALE. The KDC has changed its keys since the keytab
    /// was written.
    private static final String STALE = "stale/" + Kdc.host();

    private static Kdc kdc;
    private static Path alice;
    private static Path bob;
    private static Node node;
    private static String clients;
    private static String stale;

    @BeforeAll
    static void start() throws IOException {
        kdc = Kdc.start("gssapi-kdc");
        // The property is read once, by the first Kerberos login in this JVM.
        System.setProperty(CONFIGURATION, kdc.configuration().toString());
        alice = kdc.add("alice", DAY);
        bob = kdc.add("bob", DAY);
        String service = "kafka/" + Kdc.host();
        Path key = kdc.add(service, DAY);
        Path staleKey = kdc.add(STALE, DAY);
        kdc.changeKeys(STALE);

        int port = Ports.free();
        int stalePort = Ports.free();
        clients = "127.0.0.1:" + port;
        stale = "127.0.0.1:" + stalePort;
        int controllerPort = Ports.free();
        String listeners =
                "PLAINTEXT://127.0.0.1:%d,STALE://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d"
                        .formatted(port, stalePort, controllerPort);
        var settings = new HashMap<String, String>();
        settings.put("listeners", listeners);
        settings.put("advertised.listeners", listeners);
        settings.put("controller.quorum.bootstrap.servers", "127.0.0.1:" + controllerPort);
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:SASL_PLAINTEXT,STALE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT");
        settings.put("listener.name.stale.sasl.kerberos.service.name", "stale");
        settings.put(jaasSetting("stale"), jaas(STALE, staleKey, "isInitiator=false"));
        // Only a correctly mapped principal name is authorized to write.
        settings.put("sasl.kerberos.principal.to.local.rules", "RULE:[1:$1]/U,DEFAULT");
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ALICE;User:kafka;User:ANONYMOUS");
        node = Node.create("gssapi-clients", settings);
        Path login =
                Files.writeString(
                        node.directory().resolve("jaas.conf"),
                        "plaintext.KafkaServer {"
                                + jaas(service, key, "serviceName=\"kafka\"")
                                + "};");
        String options = javaOptions(kdc.configuration());
        node.environment(OPTIONS, options + " -Djava.security.auth.login.config=" + login)
                .format(KIND)
                .start(KIND);
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
        if (kdc != null) {
            kdc.close();
        }
        System.clearProperty(CONFIGURATION);
    }

    /// Returns the JVM options for nodes of both kinds, to be passed in the variable [#OPTIONS].
    private static String javaOptions(Path configuration) {
        return "-D" + CONFIGURATION + "=" + configuration;
    }

    private static String jaasSetting(String listener) {
        return "listener.name." + listener + ".gssapi.sasl.jaas.config";
    }

    private static String jaas(String principal, Path keyTab, String more) {
        return "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
                + " keyTab=\"%s\" principal=\"%s\" %s;".formatted(keyTab, principal, more);
    }

    @Test
    void javaClientAuthenticatesAndIsMappedByRules() {
        assertThat(produce(clients, "kafka", "alice", alice)).isEqualTo("1");
        assertThatThrownBy(() -> produce(clients, "kafka", "bob", bob))
                .hasMessageContaining("AuthorizationException");
        assertThatThrownBy(() -> produce(stale, "stale", "alice", alice))
                .hasMessageContaining(AUTHENTICATION_ERROR);
    }

    private static String produce(String bootstrap, String service, String user, Path keyTab) {
        var task = new Properties();
        task.put("bootstrap.servers", bootstrap);
        task.put("security.protocol", "SASL_PLAINTEXT");
        task.put("sasl.mechanism", "GSSAPI");
        task.put("sasl.kerberos.service.name", service);
        task.put("sasl.jaas.config", jaas(user, keyTab, ""));
        task.put("topic", "by-" + user);
        task.put("from", "0");
        task.put("count", "1");
        task.put("partitions", "1");
        task.put("max.block.ms", "20000");
        return requireNonNull(ClientRelease.CURRENT.run("Produce", task).get("acknowledged"));
    }

    /// Kafka 0.9 had no SaslHandshake: its client begins with a GSSAPI token.
    @Tag("long")
    @Test
    void oldClientAuthenticatesWithoutHandshake() throws IOException {
        assumeTrue(KIND == Kind.ODRADEK, "Kafka 4 rejects this client");
        Path login =
                Files.writeString(
                        node.directory().resolve("client-jaas.conf"),
                        "KafkaClient {" + jaas("alice", alice, "") + "};");
        var properties = new HashMap<String, String>();
        properties.put(CONFIGURATION, kdc.configuration().toString());
        properties.put("java.security.auth.login.config", login.toString());
        properties.put("security.protocol", "SASL_PLAINTEXT");
        properties.put("sasl.kerberos.service.name", "kafka");
        var old = OldClient.JAVA_0_9.on(node.directory(), clients, "by-old-client", properties);

        assertThat(old.produce(List.of("none"), 1)).containsExactly("0 0 key-0 value-0");
        assertThat(old.consume(1, 1)).containsExactly("0 0 key-0 value-0");
    }

    @Test
    void librdkafkaAuthenticates() {
        ForeignClient.KCAT.require();
        assertThat(kcat()).anySatisfy(line -> assertThat(line).contains("1 brokers:"));
    }

    private static List<String> kcat() {
        var command = new ArrayList<String>(List.of("kcat", "-L", "-m", "5", "-b", clients));
        Map.of(
                        "security.protocol", "SASL_PLAINTEXT",
                        "sasl.mechanisms", "GSSAPI",
                        "sasl.kerberos.service.name", "kafka",
                        "sasl.kerberos.principal", "alice",
                        "sasl.kerberos.keytab", alice.toString())
                .forEach((name, value) -> command.addAll(List.of("-X", name + "=" + value)));
        return Child.run(node.directory(), kdc.environment(), command).lines();
    }

    /// Uses brokers and voters of both kinds, whose tickets expire while they run.
    @Tag("long")
    @Test
    void nodesAuthenticateToEachOther() {
        String service = "node/" + Kdc.host();
        Path key = kdc.add(service, 6);
        var settings = new HashMap<String, String>();
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,BROKERS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT");
        settings.put("sasl.kerberos.service.name", "node");
        settings.put("sasl.kerberos.min.time.before.relogin", "1000");
        settings.put("connections.max.reauth.ms", "3000");
        settings.put(jaasSetting("brokers"), jaas(service, key, ""));
        settings.put(jaasSetting("controller"), jaas(service, key, ""));
        try (Cluster cluster = Cluster.create("gssapi-nodes", Shape.combined(2), settings)) {
            String options = javaOptions(kdc.configuration());
            cluster.members().forEach(each -> each.node().environment(OPTIONS, options));
            cluster.of(KIND, Kind.KAFKA).format().start();
            new Topics(cluster.bootstrap()).create("replicated", 2, Map.of());

            // After six logins, the initial tickets and sessions have expired.
            kdc.awaitLogins(service, 6);
            writeToBothLeaders(cluster);
        }
    }

    /// The two partitions have different leaders, and each acknowledges only after the other node
    /// has the record.
    private static void writeToBothLeaders(Cluster cluster) {
        var task = new Properties();
        task.put("bootstrap.servers", cluster.bootstrap());
        task.put("topic", "replicated");
        task.put("from", "0");
        task.put("count", "2");
        task.put("partitions", "2");
        task.put("delivery.timeout.ms", "31000");
        assertThat(ClientRelease.CURRENT.run("Produce", task)).containsEntry("acknowledged", "2");
    }

    /// The nodes also authenticate to each other, with the library's client keytab.
    @Tag("long")
    @Test
    void authenticatesWithTheNativeLibrary() throws Exception {
        String service = "native/" + Kdc.host();
        Path key = kdc.add(service, DAY);
        var settings = new HashMap<String, String>();
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:SASL_PLAINTEXT,BROKERS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT");
        settings.put("sasl.kerberos.service.name", "native");
        for (String listener : List.of("plaintext", "brokers", "controller")) {
            settings.put(jaasSetting(listener), jaas(service, key, ""));
        }
        try (Cluster cluster = Cluster.create("gssapi-native", Shape.combined(2), settings)) {
            for (var member : cluster.members()) {
                Node each = member.node();
                kdc.environment().forEach(each::environment);
                each.environment("KRB5_KTNAME", key.toString())
                        .environment("KRB5_CLIENT_KTNAME", key.toString())
                        .environment("KRB5CCNAME", "MEMORY:node")
                        .environment("KRB5RCACHEDIR", each.directory().toString())
                        .environment(
                                OPTIONS,
                                javaOptions(kdc.configuration())
                                        + " -Dsun.security.jgss.native=true"
                                        + " -Dsun.security.jgss.lib=libgssapi_krb5.so.2");
            }
            cluster.of(Kind.ODRADEK, Kind.ODRADEK).format().start();

            var clients =
                    Clients.of(cluster.bootstrap())
                            .with("security.protocol", "SASL_PLAINTEXT")
                            .with("sasl.kerberos.service.name", "native")
                            .with("sasl.jaas.config", jaas("alice", alice, ""));
            try (Admin admin = clients.admin()) {
                assertThat(admin.describeCluster().clusterId().get()).isNotEmpty();
            }
        }
    }

    @Tag("long")
    @Test
    void refusesToStartIfKerberosLoginFails() {
        Node refused = Node.create("gssapi-refused", Map.of()).format(KIND);
        Path ghost = kdc.add("ghost", DAY);
        kdc.delete("ghost");
        assertStartupFails(
                refused,
                kdc.configuration(),
                "ghost",
                ghost,
                "Client not found in Kerberos database",
                "add the principal with kadmin");

        Path unreachableKdc = kdc.unreachableConfiguration();
        assertStartupFails(
                refused,
                unreachableKdc,
                "alice",
                alice,
                "PortUnreachableException",
                "correct its address in " + unreachableKdc);
    }

    /// @param reason the cause, which both implementations print
    /// @param advice the advice that Odradek adds in its single line of output
    private static void assertStartupFails(
            Node refused,
            Path configuration,
            String principal,
            Path keyTab,
            String reason,
            String advice) {
        var command = new ArrayList<>(refused.server(KIND));
        Map.of(
                        "listener.security.protocol.map",
                        "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                        "sasl.kerberos.service.name",
                        "kafka",
                        jaasSetting("plaintext"),
                        jaas(principal, keyTab, ""))
                .forEach(
                        (name, value) -> command.addAll(List.of("--override", name + "=" + value)));
        Map<String, String> environment = Map.of(OPTIONS, javaOptions(configuration));
        Child.Ended ended = Child.run(refused.directory(), environment, command);

        assertThat(ended.status()).as(ended.toString()).isEqualTo(1);
        assertThat(ended.out() + ended.err()).contains(reason);
        if (KIND == Kind.ODRADEK) {
            assertThat(ended.lines())
                    .filteredOn(line -> !line.startsWith("Picked up"))
                    .singleElement()
                    .asString()
                    .contains(
                            "Listener PLAINTEXT with GSSAPI failed to log in to Kerberos as "
                                    + principal,
                            advice);
        }
    }
}
