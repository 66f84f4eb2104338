package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.table.SaslSettings;
import dev.odradek.broker.security.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/// The private key that signs assertions. Its file may change at any time.
///
/// @param passphrase the passphrase of an encrypted key
record AssertionKey(Algorithm algorithm, OAuthFile file, @Nullable Password passphrase) {

    /// The values of `sasl.oauthbearer.assertion.algorithm`. Source: RFC 7518 section 3.1.
    enum Algorithm {
        RS256("an RSA key"),
        ES256("an EC key on the curve P-256");

        private static final int CURVE_BITS = 256;

        private final String key;

        Algorithm(String key) {
            this.key = key;
        }

        private boolean supports(PrivateKey key) {
            return switch (this) {
                case RS256 -> key.getAlgorithm().equals("RSA");
                case ES256 ->
                        key instanceof ECPrivateKey point
                                && point.getParams().getOrder().bitLength() == CURVE_BITS;
            };
        }
    }

    /// Signs a header and claims, both in JSON, and returns the compact serialization.
    ///
    /// @throws IOException if the file has no key for the algorithm
    String sign(String header, String claims) throws IOException {
        try {
            PrivateKey key =
                    Pem.privateKey(
                            withPemLines(file.read()),
                            passphrase,
                            SaslSettings.SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_PASSPHRASE);
            if (!algorithm.supports(key)) {
                throw file.error(
                        "the key is of type "
                                + key.getAlgorithm()
                                + ", but "
                                + SaslSettings.SASL_OAUTHBEARER_ASSERTION_ALGORITHM
                                + "="
                                + algorithm
                                + " requires "
                                + algorithm.key);
            }
            var assertion = new JsonWebSignature();
            assertion.getHeaders().setFullHeaderAsJsonString(header);
            assertion.setPayload(claims);
            assertion.setKey(key);
            // As in Kafka, the provider decides whether an RSA key is long enough.
            assertion.setDoKeyValidation(false);
            return assertion.getCompactSerialization();
        } catch (GeneralSecurityException | JoseException e) {
            throw file.error(String.valueOf(e.getMessage()));
        }
    }

    /// Adds the PEM BEGIN and END lines if they are missing, because Kafka also accepts keys
    /// without them.
    private String withPemLines(String text) {
        String label = passphrase == null ? "PRIVATE KEY" : "ENCRYPTED PRIVATE KEY";
        return text.contains("-BEGIN ")
                ? text
                : "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----";
    }
}
