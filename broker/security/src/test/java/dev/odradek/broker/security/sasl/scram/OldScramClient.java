package dev.odradek.broker.security.sasl.scram;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Outcome;
import dev.odradek.metadata.ScramMechanism;
import java.util.Base64;
import java.util.function.UnaryOperator;

/// A SCRAM client that signs any final nonce correctly.
public final class OldScramClient {
    private static final String NONCE = "own";

    private OldScramClient() {}

    /// Runs an exchange, and verifies the server's signature if it accepts.
    ///
    /// @param server passes a message to the server
    /// @param finalNonce a pattern in which `C` is the client's nonce, and `S` the server's part
    /// @return the server's final message
    public static String exchange(
            UnaryOperator<String> server,
            ScramMechanism mechanism,
            String user,
            String password,
            String finalNonce) {
        String first = "n=" + user + ",r=" + NONCE;
        String challenge = server.apply("n,," + first);
        String[] parts = challenge.split(",", -1);
        byte[] salt = Base64.getDecoder().decode(parts[1].substring(2));
        int iterations = Integer.parseInt(parts[2].substring(2));
        byte[] salted = mechanism.saltedPassword(password, salt, iterations);
        var credential = mechanism.credential(salt, salted, iterations);
        String last =
                "c=biws,r="
                        + finalNonce
                                .replace("C", NONCE)
                                .replace("S", parts[0].substring(2 + NONCE.length()));
        byte[] messages = String.join(",", first, challenge, last).getBytes(UTF_8);
        byte[] proof = mechanism.hmac(credential.storedKey(), messages);
        byte[] key = mechanism.clientKey(salted);
        for (int i = 0; i < proof.length; i++) {
            proof[i] ^= key[i];
        }
        String response = server.apply(last + ",p=" + ScramMessage.encode(proof));
        if (response.startsWith("v=")) {
            assertThat(response)
                    .endsWith(
                            ScramMessage.encode(mechanism.hmac(credential.serverKey(), messages)));
        }
        return response;
    }

    /// Returns the server's messages as text, or `rejected: ` and the reason.
    public static UnaryOperator<String> to(ServerExchange server) {
        return message -> {
            Outcome outcome = server.next(message.getBytes(UTF_8));
            return switch (outcome) {
                case ServerExchange.Challenge challenge -> new String(challenge.token(), UTF_8);
                case ServerExchange.Accepted accepted -> new String(accepted.token(), UTF_8);
                case ServerExchange.Rejected rejected -> "rejected: " + rejected.reason();
            };
        };
    }
}
