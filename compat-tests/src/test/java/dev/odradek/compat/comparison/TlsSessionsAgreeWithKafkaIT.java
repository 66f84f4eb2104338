package dev.odradek.compat.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.hostile.Wire;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A client that resumes a TLS session is treated as after a full handshake.
@Tag("long")
@ParameterizedClass
@MethodSource("nodes")
class TlsSessionsAgreeWithKafkaIT {
    private static final Certificates TRUSTED =
            Certificates.make(Home.work().resolve("tls-sessions-trusted"), "node", "alice", "bob");
    private static final Certificates STRANGERS =
            Certificates.make(Home.work().resolve("tls-sessions-strangers"), "mallory");

    /// Only Alice has the permission for this request.
    private static final Request DESCRIBE_ACLS =
            new Request(
                    "DescribeAcls",
                    2,
                    Map.of(
                            "resourceTypeFilter",
                            1,
                            "patternTypeFilter",
                            1,
                            "operation",
                            1,
                            "permissionType",
                            1));

    private final SingleNode node;

    TlsSessionsAgreeWithKafkaIT(SingleNode node) {
        this.node = node;
    }

    static Stream<SingleNode> nodes() {
        var settings = new HashMap<>(TRUSTED.settings("node"));
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,TLS:SSL");
        settings.put("ssl.client.auth", "required");
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ANONYMOUS;User:CN=alice,O=Tests");
        return SingleNode.ofEachKind("tls-sessions", settings);
    }

    @BeforeEach
    void trustTheClients() {
        trust(TRUSTED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void resumedSessionKeepsItsPrincipal(String protocol) throws Exception {
        var alice = new Client("alice", protocol);
        var bob = new Client("bob", protocol);

        for (int connection = 0; connection < 3; connection++) {
            assertThat(alice.describeAcls()).containsExactly(Errors.NONE);
            assertThat(bob.describeAcls()).containsExactly(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }

        alice.assertHasResumed();
        bob.assertHasResumed();
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void sessionEndsWithTheTrustInItsCertificate(String protocol) throws Exception {
        var alice = new Client("alice", protocol);
        assertThat(alice.describeAcls()).isEqualTo(alice.describeAcls()).contains(Errors.NONE);
        alice.assertHasResumed();

        trust(STRANGERS);

        // With TLS 1.3, the client completes its handshake before the node rejects it.
        assertThatThrownBy(alice::describeAcls)
                .isInstanceOfAny(SSLException.class, EOFException.class, SocketException.class);

        trust(TRUSTED);

        assertThat(alice.describeAcls()).containsExactly(Errors.NONE);
    }

    private void trust(Certificates certificates) {
        String setting = "ssl.truststore.location";
        node.set(
                new ConfigResource(ConfigResource.Type.BROKER, "1"),
                Map.of("listener.name.tls." + setting, certificates.trust().get(setting)));
    }

    /// Opens a connection for each request, and offers the session of the previous one.
    private final class Client {
        private final SSLContext context;
        private final String protocol;
        private final List<Long> sessionCreationTimesMs = new ArrayList<>();

        Client(String name, String protocol) throws GeneralSecurityException, IOException {
            this.context = TRUSTED.context(name);
            this.protocol = protocol;
        }

        List<Errors> describeAcls() throws IOException {
            int port = node.process().port("TLS");
            var socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port);
            socket.setEnabledProtocols(new String[] {protocol});
            try (var client = new RawClient(new Wire(socket), "tls")) {
                List<Errors> errors = Side.errors(client.call(DESCRIBE_ACLS));
                sessionCreationTimesMs.add(socket.getSession().getCreationTime());
                return errors;
            }
        }

        /// A resumed session has the creation time of the full handshake. Kafka need not resume.
        void assertHasResumed() {
            if (node.isOdradek()) {
                assertThat(sessionCreationTimesMs)
                        .hasSizeGreaterThan(1)
                        .containsOnly(sessionCreationTimesMs.getFirst());
            }
        }
    }
}
