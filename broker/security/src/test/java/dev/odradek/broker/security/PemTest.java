package dev.odradek.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.table.SslSettings;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.util.Base64;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PemTest {
    @ParameterizedTest
    @ValueSource(strings = {"EC", "Ed25519", "ML-DSA"})
    void readsKeyOfAnyInstalledAlgorithm(String algorithm) throws GeneralSecurityException {
        PrivateKey key = KeyPairGenerator.getInstance(algorithm).generateKeyPair().getPrivate();
        String text =
                "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----"
                        .formatted(Base64.getEncoder().encodeToString(key.getEncoded()));

        assertThat(Pem.privateKey(text, null, SslSettings.SSL_KEY_PASSWORD)).isEqualTo(key);
    }
}
