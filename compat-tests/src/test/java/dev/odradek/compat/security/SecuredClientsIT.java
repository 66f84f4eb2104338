package dev.odradek.compat.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.ClientRelease;
import dev.odradek.compat.harness.ForeignClient;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.OldJava;
import dev.odradek.compat.harness.SaslLogin;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Clients of all kinds connect over TLS and authenticate with a certificate or with SASL. If
/// authentication fails, they get the same errors as from Apache Kafka.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class SecuredClientsIT {
    private static final Kind KIND = Kind.underTest();
    private static final String CERTIFIED = "CERTIFIED";
    private static final String SASL_LISTENER = "ANYBODY";
    private static final String TOPIC = "by-clients";
    private static final SaslLogin PLAIN = new SaslLogin("PLAIN", "alice", "alice-secret");
    private static final SaslLogin SCRAM_256 = new SaslLogin("SCRAM-SHA-256", "bob", "bob-secret");
    private static final SaslLogin SCRAM_512 = new SaslLogin("SCRAM-SHA-512", "bob", "other");

    private static final List<SaslLogin> LOGINS = List.of(PLAIN, SCRAM_256, SCRAM_512);
    private static final String PLAIN_ERROR = "Authentication failed: Invalid username or password";
    private static final String SCRAM_ERROR =
            "Authentication failed during authentication due to invalid credentials with SASL"
                    + " mechanism ";

    private final Certificates certificates =
            Certificates.make(Home.work().resolve("secured-certificates"), "node", "alice");
    private final Certificates strangers =
            Certificates.make(Home.work().resolve("secured-strangers"), "mallory");
    private final Node node = Node.create("secured-clients", settings());

    private Map<String, String> settings() {
        var settings = new TreeMap<>(certificates.settings("node"));
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CERTIFIED:SSL,ANYBODY:SASL_SSL");
        settings.put("listener.name.certified.ssl.client.auth", "required");
        settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
        settings.put(
                PLAIN.setting(SASL_LISTENER), PLAIN.jaas(Map.of("user_alice", "alice-secret")));
        for (SaslLogin scram : List.of(SCRAM_256, SCRAM_512)) {
            settings.put(scram.setting(SASL_LISTENER), scram.jaas(Map.of()));
        }
        return settings;
    }

    @BeforeAll
    void start() {
        var users = new ArrayList<String>(List.of("--standalone"));
        List.of(SCRAM_256, SCRAM_512).forEach(user -> users.addAll(user.addScram()));
        node.format(KIND, users).start(KIND);
        new Topics(node.bootstrap()).create(TOPIC, 1, Map.of());
    }

    @AfterAll
    void stop() {
        node.close();
    }

    /// Runs older clients on the Java version that they need. [TlsIT] and [SaslIT] cover the
    /// current release.
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CURRENT")
    void javaClientsAuthenticateOrGetExpectedError(ClientRelease release) throws IOException {
        var files = new ArrayList<String>();
        Map<String, String> mallory = strangers.settings("mallory");
        mallory.putAll(certificates.trust());
        files.add(task("certified", CERTIFIED, "SSL", certificates.settings("alice")));
        files.add(task("stranger", CERTIFIED, "SSL", mallory));
        for (SaslLogin login : LOGINS) {
            for (SaslLogin tried : List.of(login, login.wrong())) {
                var settings = new TreeMap<>(tried.settings());
                settings.putAll(certificates.trust());
                files.add(task(name(login, tried), SASL_LISTENER, "SASL_SSL", settings));
            }
        }

        Child.Ended ended = OldJava.run(node.directory(), release, "Logins", files);

        assertThat(ended.status()).as(ended::toString).isZero();
        check(ended.out().lines().toList(), "SslAuthenticationException", "acknowledged");
    }

    /// Writes a producer's properties to a file and returns its path.
    private String task(String name, String listener, String protocol, Map<String, String> settings)
            throws IOException {
        var task = new TreeMap<>(settings);
        task.put("security.protocol", protocol);
        task.put("bootstrap.servers", node.bootstrap(listener));
        task.put("topic", TOPIC);
        task.put("from", "0");
        task.put("count", "1");
        task.put("partitions", "1");
        task.put("max.block.ms", "20000");
        return Files.write(
                        node.directory().resolve(name),
                        task.entrySet().stream()
                                .map(entry -> entry.getKey() + "=" + entry.getValue())
                                .toList())
                .toString();
    }

    @Test
    void kafkajsAuthenticatesOrGetsExpectedError() throws IOException {
        check(logins(ForeignClient.KAFKAJS), "certificate unknown", "acknowledged");
    }

    @Test
    void platformaticAuthenticatesOrGetsExpectedError() throws IOException {
        check(logins(ForeignClient.PLATFORMATIC), "Connection closed", "acknowledged");
    }

    /// Before 2.6.1, librdkafka does not echo the SCRAM nonce correctly, which only Apache Kafka 4
    /// rejects.
    @Test
    void confluentPythonAuthenticatesOrGetsExpectedError() throws IOException {
        var outcomes = new ArrayList<>(logins(ForeignClient.CONFLUENT_PYTHON));
        var librdkafka = Version.parse(outcomes.removeLast().replace("librdkafka: ", ""));
        boolean isRejected = KIND == Kind.KAFKA && librdkafka.compareTo(Version.parse("2.6.1")) < 0;
        check(outcomes, "brokers are down", isRejected ? SCRAM_ERROR : "acknowledged");
    }

    private List<String> logins(ForeignClient client) throws IOException {
        client.require();
        var logins = new ArrayList<Map<String, String>>();
        logins.add(certified("certified", certificates.pem("alice")));
        logins.add(certified("stranger", strangers.pem("mallory")));
        for (SaslLogin login : LOGINS) {
            for (SaslLogin tried : List.of(login, login.wrong())) {
                logins.add(
                        Map.of(
                                "name",
                                name(login, tried),
                                "bootstrap",
                                node.bootstrap(SASL_LISTENER),
                                "ca",
                                certificates.pem("node").toString(),
                                "mechanism",
                                tried.mechanism(),
                                "user",
                                tried.user(),
                                "password",
                                tried.password()));
            }
        }
        Path file = node.directory().resolve("logins.json");
        new ObjectMapper().writeValue(file.toFile(), logins);
        return client.logins(node, TOPIC, file);
    }

    private Map<String, String> certified(String name, Path own) {
        return Map.of(
                "name",
                name,
                "bootstrap",
                node.bootstrap(CERTIFIED),
                "ca",
                certificates.pem("node").toString(),
                "own",
                own.toString());
    }

    private static String name(SaslLogin right, SaslLogin tried) {
        return right.mechanism() + (tried.equals(right) ? "" : "-wrong");
    }

    /// @param untrustedError the error that a client reports if its certificate is not trusted
    /// @param scramOutcome the outcome of SCRAM authentication with the correct password
    private static void check(List<String> outcomes, String untrustedError, String scramOutcome) {
        var expected = new LinkedHashMap<String, String>();
        expected.put("certified", "acknowledged");
        expected.put("stranger", untrustedError);
        expected.put("PLAIN", "acknowledged");
        expected.put("PLAIN-wrong", PLAIN_ERROR);
        for (SaslLogin scram : List.of(SCRAM_256, SCRAM_512)) {
            expected.put(scram.mechanism(), scramOutcome);
            expected.put(scram.mechanism() + "-wrong", SCRAM_ERROR + scram.mechanism());
        }
        assertThat(outcomes).hasSameSizeAs(expected.keySet());
        int line = 0;
        for (var entry : expected.entrySet()) {
            assertThat(outcomes.get(line++))
                    .as(() -> String.join("\n", outcomes))
                    .startsWith(entry.getKey() + ": ")
                    .contains(entry.getValue());
        }
    }
}
