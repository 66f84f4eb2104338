package dev.odradek.broker.security.sasl;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.PrincipalBuilder;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.broker.security.sasl.scram.ScramServer;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Principal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import javax.security.auth.login.Configuration;
import javax.security.sasl.SaslServer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which classes authenticate clients for given settings, and the resulting principals.
class SaslTest {
    private static final String CONF = "java.security.krb5.conf";
    private static final String JAAS = "java.security.auth.login.config";
    private static final String LISTENER_PREFIX = "listener.name.clients.";
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule";

    private static final String KERBEROS = "com.sun.security.auth.module.Krb5LoginModule";

    @TempDir private Path directory;
    private final Map<String, String> settings = new HashMap<>();
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final List<String> logins = new ArrayList<>();
    private @Nullable PrincipalBuilder builder;

    @BeforeEach
    void configureRealm() throws IOException {
        Path conf = directory.resolve("krb5.conf");
        Files.writeString(conf, "[libdefaults]\ndefault_realm = HOME\ndns_lookup_kdc = false\n");
        System.setProperty(CONF, conf.toString());
    }

    @AfterEach
    void clearSystemProperties() {
        System.clearProperty(CONF);
        System.clearProperty(JAAS);
        Configuration.setConfiguration(null);
    }

    /// A plug-in that accepts every client as the user named in its token.
    record AcceptingCustomSasl(List<String> logins) implements CustomSasl {
        @Override
        public ServerMechanism server(String listener, String mechanism) {
            return () ->
                    token ->
                            new ServerExchange.Accepted(
                                    null,
                                    new Principal(
                                            "User", new String(token, StandardCharsets.UTF_8)),
                                    ServerExchange.Accepted.NEVER);
        }

        @Override
        public ClientMechanism client(String listener, String mechanism) {
            throw new IllegalStateException("The client mechanism is not used in this test");
        }

        @Override
        public void saslServer(String listener, String mechanism) {
            logins.add(mechanism);
        }
    }

    private SaslListener.EnabledMechanism enabledMechanism(String mechanism) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("sasl.enabled.mechanisms", mechanism);
        var sasl =
                new Sasl(
                        SaslNode.config(all),
                        new RealDisk(),
                        clock,
                        tasks,
                        () -> 2,
                        new Random(1),
                        "cluster",
                        () -> ClusterImage.EMPTY,
                        new AcceptingCustomSasl(logins),
                        _ -> builder,
                        _ -> {});
        return requireNonNull(
                ((SaslListener) sasl.listener("CLIENTS")).enabledMechanisms().get(mechanism));
    }

    private ServerExchange.Outcome saslServer(String mechanism, String token) {
        ConnectionState connection = new TestConnection(tasks, ListenerRole.BROKER).state();
        return enabledMechanism(mechanism)
                .mechanism()
                .begin(connection)
                .next(token.getBytes(StandardCharsets.UTF_8));
    }

    private static Principal user(ServerExchange.Outcome outcome) {
        return ((ServerExchange.Accepted) outcome).principal();
    }

    @Test
    void appliesKerberosRulesToPrincipalsFromCustomClass() {
        settings.put(LISTENER_PREFIX + "gssapi.sasl.login.class", "com.example.Login");
        settings.put(LISTENER_PREFIX + "gssapi.sasl.jaas.config", KERBEROS + " required;");

        assertThat(user(saslServer("GSSAPI", "alice@HOME")))
                .isEqualTo(new Principal("User", "alice"));
        assertThat(saslServer("GSSAPI", "alice@ELSEWHERE"))
                .isInstanceOfSatisfying(
                        ServerExchange.Rejected.class,
                        rejected ->
                                assertThat(rejected.reason())
                                        .contains("principal.to.local.rules")
                                        .contains("alice@ELSEWHERE"));
    }

    @Test
    void namesKerberosClientByConfiguredRule() {
        settings.put(LISTENER_PREFIX + "gssapi.sasl.login.class", "com.example.Login");
        settings.put(LISTENER_PREFIX + "gssapi.sasl.jaas.config", KERBEROS + " required;");
        settings.put("sasl.kerberos.principal.to.local.rules", "RULE:[1:$1-of-$0](.*)s/HOME/here/");

        assertThat(user(saslServer("GSSAPI", "alice@HOME")))
                .isEqualTo(new Principal("User", "alice-of-here"));
    }

    @Test
    void principalBuilderReceivesFullNameRegardlessOfRules() {
        settings.put(LISTENER_PREFIX + "gssapi.sasl.login.class", "com.example.Login");
        settings.put(LISTENER_PREFIX + "gssapi.sasl.jaas.config", KERBEROS + " required;");
        builder = new UpperCasePrincipalBuilder();

        assertThat(user(saslServer("GSSAPI", "alice@ELSEWHERE")))
                .isEqualTo(new Principal("User", "ALICE@ELSEWHERE"));
    }

    private static final class UpperCasePrincipalBuilder implements PrincipalBuilder {
        @Override
        public CustomPrincipal build(ConnectionState connection) {
            throw new IllegalStateException("Only SASL clients are expected in this test");
        }

        @Override
        public CustomPrincipal build(
                ConnectionState connection,
                String mechanism,
                @Nullable SaslServer login,
                Principal principal) {
            var named = new Principal("User", principal.name().toUpperCase(java.util.Locale.ROOT));
            return new CustomPrincipal(named, named, new byte[0]);
        }

        @Override
        public CustomPrincipal deserialize(byte[] forwarded) {
            throw new IllegalStateException("No forwarded requests are expected in this test");
        }
    }

    @Test
    void supportsCustomLoginModuleInJaasFile() throws IOException {
        jaasFile("com.example.Module required;");
        assertThat(user(saslServer("PLAIN", "somebody")))
                .isEqualTo(new Principal("User", "somebody"));

        jaasFile(PLAIN + " required user_ann=\"secret\";");
        assertThat(saslServer("PLAIN", "somebody")).isInstanceOf(ServerExchange.Rejected.class);
        assertThat(user(saslServer("PLAIN", "\0ann\0secret")))
                .isEqualTo(new Principal("User", "ann"));
    }

    /// The custom login module only supplies the password with which this node authenticates to
    /// other nodes.
    @Test
    void customLoginModuleDoesNotReplaceScramServer() throws IOException {
        jaasFile("com.example.Module required;");

        assertThat(enabledMechanism("SCRAM-SHA-256").mechanism()).isInstanceOf(ScramServer.class);
        assertThat(logins).containsExactly("SCRAM-SHA-256");
    }

    private void jaasFile(String modules) throws IOException {
        Path file = directory.resolve("jaas.conf");
        Files.writeString(file, "KafkaServer { " + modules + " };");
        System.setProperty(JAAS, file.toString());
        Configuration.setConfiguration(null);
    }

    @Test
    void customClassesRunOnSeparateWorkerPool() throws IOException {
        jaasFile(PLAIN + " required user_ann=\"secret\";");
        String own = enabledMechanism("PLAIN").workers().name();

        settings.put(
                LISTENER_PREFIX + "plain.sasl.server.callback.handler.class",
                "com.example.Handler");
        assertThat(enabledMechanism("PLAIN").workers().name()).isNotEqualTo(own);

        settings.clear();
        builder = new UpperCasePrincipalBuilder();
        assertThat(enabledMechanism("PLAIN").workers().name()).isNotEqualTo(own);
    }
}
