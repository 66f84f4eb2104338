package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.BlockingClient;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.SaslAuthenticateRequest;
import dev.odradek.wire.message.SaslHandshakeRequest;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.util.Locale;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.security.scram.ScramExtensionsCallback;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.jspecify.annotations.Nullable;

/// Opens new connections that authenticate with SCRAM, using Kafka's default of 4096 iterations.
///
/// @param port the port of the SASL listener
record ScramAuthentications(String name, int port) implements Workload {
    private static final String MECHANISM = "SCRAM-SHA-256";
    private static final String USER = "benchmark";
    private static final String PASSWORD = "benchmark-secret";
    private static final int ITERATIONS = 4096;

    /// Returns the node settings that enable SCRAM on a listener.
    static Map<String, String> listenerSettings(String listener) {
        return Map.of(
                "sasl.enabled.mechanisms",
                MECHANISM,
                "listener.name.%s.%s.sasl.jaas.config"
                        .formatted(
                                listener.toLowerCase(Locale.ROOT),
                                MECHANISM.toLowerCase(Locale.ROOT)),
                "org.apache.kafka.common.security.scram.ScramLoginModule required;");
    }

    @Override
    public void run(MeasuredBroker broker) throws MeasurementRejectedException {
        broker.addUser(
                new UserScramCredentialUpsertion(
                        USER,
                        new ScramCredentialInfo(
                                org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256,
                                ITERATIONS),
                        PASSWORD));
        NewConnections.measure(broker, name, this::authenticate);
    }

    private void authenticate() throws IOException {
        try (var client = new BlockingClient(port)) {
            var handshake =
                    client.call(
                            Apis.SASL_HANDSHAKE, new SaslHandshakeRequest().mechanism(MECHANISM));
            check(handshake.errorCode(), MECHANISM);
            var scram = newScramClient();
            byte[] challenge = new byte[0];
            while (!scram.isComplete()) {
                byte[] next = scram.evaluateChallenge(challenge);
                // The server's final message needs no response.
                if (next == null) {
                    return;
                }
                var response =
                        client.call(
                                Apis.SASL_AUTHENTICATE,
                                new SaslAuthenticateRequest().authBytes(next));
                check(response.errorCode(), response.errorMessage());
                challenge = response.authBytes();
            }
        }
    }

    private static ScramSaslClient newScramClient() {
        try {
            return new ScramSaslClient(
                    ScramMechanism.SCRAM_SHA_256, ScramAuthentications::handleCallbacks);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void check(short errorCode, @Nullable String what) throws IOException {
        if (errorCode != 0) {
            throw new IOException(
                    "authentication failed with error code " + errorCode + ": " + what);
        }
    }

    private static void handleCallbacks(Callback[] callbacks) throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback name -> name.setName(USER);
                case PasswordCallback password -> password.setPassword(PASSWORD.toCharArray());
                case ScramExtensionsCallback _ -> {}
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }
}
