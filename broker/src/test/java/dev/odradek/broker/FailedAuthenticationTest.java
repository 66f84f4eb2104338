package dev.odradek.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.net.AuthenticationLog;
import dev.odradek.broker.net.RawClient;
import dev.odradek.broker.security.tls.TestAuthority;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.SaslAuthenticateRequest;
import dev.odradek.wire.message.SaslHandshakeRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every failed authentication on a Kafka listener is logged.
class FailedAuthenticationTest {
    private static final int ATTEMPTS = 10;
    private static final String PREFIX = "Failed authentication with /127.0.0.1 (channelId=";
    private static final String OAUTH = "org.apache.kafka.common.security.oauthbearer.";

    private static RunningNode node;

    private final CapturedLog log = new CapturedLog(AuthenticationLog.class.getName(), Level.INFO);

    @BeforeAll
    static void start(@TempDir Path root) throws Exception {
        var issued = new TestAuthority("CN=ca").issue("CN=node");
        node =
                new RunningNode(root)
                        .with(
                                "listeners",
                                "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,"
                                        + "SSL://127.0.0.1:0,CONTROLLER://127.0.0.1:0")
                        .with(
                                "listener.security.protocol.map",
                                "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,SSL:SSL,"
                                        + "CONTROLLER:PLAINTEXT")
                        .with(
                                "ssl.keystore.location",
                                issued.write(root.resolve("node.jks"), "JKS", "secret").toString())
                        .with("ssl.keystore.password", "secret")
                        .with("sasl.enabled.mechanisms", "PLAIN,OAUTHBEARER")
                        .with(
                                "listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config",
                                OAUTH + "OAuthBearerLoginModule required;")
                        .with(
                                "listener.name.sasl_plaintext.oauthbearer.sasl.server.callback.handler.class",
                                OAUTH
                                        + "internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler")
                        .with(
                                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                                "org.apache.kafka.common.security.plain.PlainLoginModule required"
                                        + " user_alice=\"secret\";")
                        .with("connection.failed.authentication.delay.ms", "20000");
        node.format().start();
    }

    @AfterAll
    static void stop() throws IOException {
        node.close();
    }

    @AfterEach
    void releaseLog() {
        log.close();
    }

    /// Sends a PLAIN token and disconnects without waiting for the delayed response.
    private static void sendWrongPassword(String user) throws IOException {
        try (var client = new RawClient(node.port("SASL_PLAINTEXT"))) {
            client.send(Apis.SASL_HANDSHAKE, 1, 1, new SaslHandshakeRequest().mechanism("PLAIN"));
            client.receive(Apis.SASL_HANDSHAKE, 1, 1);
            byte[] token = ("\0" + user + "\0wrong").getBytes(UTF_8);
            client.send(
                    Apis.SASL_AUTHENTICATE, 1, 2, new SaslAuthenticateRequest().authBytes(token));
        }
    }

    private void awaitLines(int count) throws Exception {
        RunningCluster.await(count + " lines are logged", () -> log.lines().size() >= count);
        assertThat(log.lines()).hasSize(count).allMatch(line -> line.startsWith(PREFIX));
    }

    @Test
    void logsEachWrongPasswordEvenIfTheClientDisconnects() throws Exception {
        for (int i = 0; i < ATTEMPTS; i++) {
            sendWrongPassword("alice");
        }

        awaitLines(ATTEMPTS);
        assertThat(log.lines()).allMatch(line -> line.contains("SASL_PLAINTEXT (PLAIN"));
    }

    @Test
    void logsAnInvalidTokenWhoseErrorIsNeverAcknowledged() throws Exception {
        try (var client = new RawClient(node.port("SASL_PLAINTEXT"))) {
            client.send(
                    Apis.SASL_HANDSHAKE, 1, 1, new SaslHandshakeRequest().mechanism("OAUTHBEARER"));
            client.receive(Apis.SASL_HANDSHAKE, 1, 1);
            byte[] token = "n,,\1auth=Bearer guess\1\1".getBytes(UTF_8);
            client.send(
                    Apis.SASL_AUTHENTICATE, 1, 2, new SaslAuthenticateRequest().authBytes(token));
            client.receive(Apis.SASL_AUTHENTICATE, 1, 2);
        }

        awaitLines(1);
        assertThat(log.lines().getFirst())
                .contains("OAUTHBEARER authentication failed: invalid token");
    }

    @Test
    void logsEachFailedTlsHandshake() throws Exception {
        for (int i = 0; i < ATTEMPTS; i++) {
            try (var client = new RawClient(node.port("SSL"))) {
                client.send(Apis.METADATA, 9, 1, new MetadataRequest());
                awaitLines(i + 1);
            }
        }
    }

    @Test
    void logsATlsClientOnAPlaintextSaslListener() throws Exception {
        try (var socket =
                new Socket(InetAddress.getLoopbackAddress(), node.port("SASL_PLAINTEXT"))) {
            socket.getOutputStream().write(new byte[] {0x16, 3, 1, 2, 0, 1, 0, 1});
            awaitLines(1);
        }
    }

    @Test
    void userNameCannotForgeLogEntry() throws Exception {
        sendWrongPassword("x\r\nFailed authentication with /192.0.2.1 ");

        awaitLines(1);
        assertThat(log.lines().getFirst())
                .doesNotContain("\r", "\n")
                .containsOnlyOnce("Failed authentication with");
    }
}
