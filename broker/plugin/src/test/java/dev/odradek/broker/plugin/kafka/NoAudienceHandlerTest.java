package dev.odradek.broker.plugin.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.security.sasl.SaslNode;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.logging.Level;
import org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator;
import org.example.CustomTokens;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests plug-ins on a listener that has neither an expected audience nor an expected issuer.
class NoAudienceHandlerTest {
    private static final String AUDIENCE = "\"aud\":\"billing\",";
    private static final String VALIDATOR = "sasl.oauthbearer.jwt.validator.class";

    private final RsaJsonWebKey key = RsaJwkGenerator.generateJwk(2048);
    private final Map<String, String> settings = new HashMap<>();

    NoAudienceHandlerTest() throws JoseException {}

    @BeforeEach
    void publishKey(@TempDir Path directory) throws Exception {
        Path keys = Files.writeString(directory.resolve("keys"), new JsonWebKeySet(key).toJson());
        System.setProperty(SaslNode.ALLOWED_URLS, "file:" + keys);
        set("sasl.oauthbearer.jwks.endpoint.url", "file:" + keys);
        set("sasl.jaas.config", SaslNode.OAUTH_PACKAGE + "OAuthBearerLoginModule required;");
        set(VALIDATOR, BrokerJwtValidator.class.getName());
    }

    @AfterEach
    void clearAllowedUrls() {
        System.clearProperty(SaslNode.ALLOWED_URLS);
    }

    @Test
    void kafkaValidatorStartsWithWarningAndAcceptsOnlyTokensWithoutAudience() throws Exception {
        try (var log = new CapturedLog(NoAudienceHandler.class.getName(), Level.WARNING);
                var sasl = new KafkaSasl(SaslNode.config(settings))) {
            assertThat(accepts(sasl, token(""))).isTrue();
            assertThat(log.lines()).singleElement().asString().contains("expected.audience");

            assertThat(accepts(sasl, token(AUDIENCE))).isFalse();
            assertThat(accepts(sasl, token("\"aud\":[],"))).isFalse();
            assertThat(accepts(sasl, CustomTokens.of("forged"))).isFalse();
            assertThat(accepts(sasl, "malformed")).isFalse();
        }
    }

    @Test
    void optOutAcceptsAnyAudience() throws Exception {
        set("sasl.oauthbearer.allow.unverified.audience", "true");
        try (var sasl = new KafkaSasl(SaslNode.config(settings))) {
            assertThat(accepts(sasl, token(AUDIENCE))).isTrue();
        }
    }

    @Test
    void otherValidatorGetsTokensWithAudience() throws Exception {
        set(VALIDATOR, CustomTokens.NoGuests.class.getName());
        try (var sasl = new KafkaSasl(SaslNode.config(settings))) {
            assertThat(accepts(sasl, token(AUDIENCE))).isTrue();
        }
    }

    @Test
    void loginHandlerStartsWithKafkaValidator(@TempDir Path directory) throws Exception {
        String url = "file:" + Files.writeString(directory.resolve("token"), token(""));
        System.setProperty(
                SaslNode.ALLOWED_URLS, System.getProperty(SaslNode.ALLOWED_URLS) + "," + url);
        set("sasl.oauthbearer.token.endpoint.url", url);
        set(
                "sasl.login.callback.handler.class",
                SaslNode.OAUTH_PACKAGE + "OAuthBearerLoginCallbackHandler");
        try (var sasl = new KafkaSasl(SaslNode.config(settings))) {
            assertThat(accepts(sasl, token(""))).isTrue();
            assertThat(accepts(sasl, token(AUDIENCE))).isFalse();
        }
    }

    private void set(String name, String value) {
        settings.put(SaslNode.OAUTH_PREFIX + name, value);
    }

    private String token(String claims) throws JoseException {
        var token = new JsonWebSignature();
        token.setPayload("{" + claims + "\"sub\":\"ann\",\"iat\":1,\"exp\":4102444800}");
        token.setAlgorithmHeaderValue("RS256");
        token.setKey(key.getPrivateKey());
        return token.getCompactSerialization();
    }

    private static boolean accepts(KafkaSasl sasl, String token) {
        byte[] message = ("n,,\1auth=Bearer " + token + "\1\1").getBytes(UTF_8);
        return sasl.server("CLIENTS", "OAUTHBEARER").begin().next(message)
                instanceof ServerExchange.Accepted;
    }
}
