package dev.odradek.broker.security.sasl.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.security.sasl.SaslNode;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.mechanism.KafkaClasses;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.assertj.core.api.SoftAssertions;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.OctJwkGenerator;
import org.jose4j.jwk.OkpJwkGenerator;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Compares the built-in validators with Kafka's callback handlers, given the same settings and
/// tokens.
class TokenValidatorsAgreeWithKafkaTest {
    private static final String INVALID = "invalid_token";

    /// Kafka's handlers use the system clock, so every token is valid or invalid by a margin of
    /// several minutes.
    private final long now = System.currentTimeMillis() / 1000;

    private final Map<String, String> settings = new HashMap<>();
    private final Map<String, String> options = new HashMap<>();
    private final Map<String, JsonWebKey> keys = new HashMap<>();
    @TempDir private Path directory;

    @AfterEach
    void clearProperty() {
        System.clearProperty(SaslNode.ALLOWED_URLS);
    }

    /// Returns variations of valid claims, each with one claim replaced, added or removed.
    private List<String> claimVariations() {
        List<String> changes =
                List.of(
                        "sub=\"alice\"",
                        "sub=\" alice \"",
                        "sub=\" \"",
                        "sub=7",
                        "sub=",
                        "app=\"shop\"",
                        "app=",
                        "iss=\"other\"",
                        "iss=",
                        "iss=7",
                        "aud=\"web\"",
                        "aud=[\"web\",\"kafka\"]",
                        "aud=[]",
                        "aud=",
                        "aud=[7]",
                        "exp=",
                        "exp=" + (now - 900),
                        "exp=\"" + (now + 900) + "\"",
                        "exp=-1",
                        "exp=" + (now + 900) + ".0",
                        "iat=",
                        "iat=-1",
                        "iat=\"1\"",
                        "iat=" + (now + 900),
                        "iat=" + (now + 9000),
                        "nbf=" + (now - 900),
                        "nbf=" + (now + 900),
                        "nbf=\"" + (now + 900) + "\"",
                        "scope=\"mail\"",
                        "scope=\"kafka mail\"",
                        "scope=[\"kafka\",\"mail\"]",
                        "scope=[\"kafka\",\" kafka\"]",
                        "scope=\" \"",
                        "scope=[]",
                        "scope=",
                        "roles=[\"kafka\",\"mail\"]",
                        "jti=7",
                        "account=9223372036854775808",
                        "deep=" + "[".repeat(100) + "]".repeat(100));
        List<String> variations = new ArrayList<>();
        for (String change : changes) {
            String[] pair = change.split("=", 2);
            variations.add(claims(pair[0], pair[1]));
        }
        return variations;
    }

    private String claims(String name, String json) {
        var claims =
                new HashMap<>(
                        Map.of(
                                "sub",
                                "\"alice\"",
                                "app",
                                "\"mail\"",
                                "iss",
                                "\"issuer\"",
                                "aud",
                                "\"kafka\"",
                                "scope",
                                "\"kafka\"",
                                "iat",
                                "" + (now - 3600),
                                "exp",
                                "" + (now + 3600)));
        claims.put(name, json);
        claims.values().remove("");
        List<String> fields = new ArrayList<>();
        claims.forEach((key, value) -> fields.add("\"" + key + "\":" + value));
        return "{" + String.join(",", fields) + "}";
    }

    private void publishKeys() throws Exception {
        keys.put("ec", EcJwkGenerator.generateJwk(EllipticCurves.P256));
        keys.put("rsa", RsaJwkGenerator.generateJwk(2048));
        keys.put("short", RsaJwkGenerator.generateJwk(1024));
        keys.put("ed", OkpJwkGenerator.generateJwk("Ed25519"));
        keys.put("oct", OctJwkGenerator.generateJwk(256));
        keys.put("wraps", EcJwkGenerator.generateJwk(EllipticCurves.P256));
        keys.put("encrypts", EcJwkGenerator.generateJwk(EllipticCurves.P256));
        keys.forEach((id, key) -> key.setKeyId(id));
        key("wraps").setKeyOps(List.of("wrapKey"));
        key("encrypts").setUse("enc");
        Path file = directory.resolve("keys.json");
        Files.writeString(file, new JsonWebKeySet(List.copyOf(keys.values())).toJson());
        System.setProperty(SaslNode.ALLOWED_URLS, file.toUri().toString());
        settings.put("sasl.oauthbearer.jwks.endpoint.url", file.toUri().toString());
        settings.put("sasl.oauthbearer.expected.issuer", "issuer");
        settings.put("sasl.oauthbearer.expected.audience", "kafka");
    }

    private JsonWebKey key(String id) {
        return requireNonNull(keys.get(id));
    }

    private String signed(String id, String algorithm, String moreHeader, String claims)
            throws JoseException {
        var token = new JsonWebSignature();
        token.getHeaders()
                .setFullHeaderAsJsonString(
                        "{\"alg\":\"%s\",\"kid\":\"%s\"%s}".formatted(algorithm, id, moreHeader));
        token.setPayload(claims);
        Key key =
                key(id) instanceof PublicJsonWebKey pair ? pair.getPrivateKey() : key(id).getKey();
        token.setKey(key);
        token.setDoKeyValidation(false);
        return token.getCompactSerialization();
    }

    private static String unsigned(String claims) {
        Base64.Encoder encoder = Base64.getEncoder().withoutPadding();
        return encoder.encodeToString("{\"alg\":\"none\"}".getBytes(UTF_8))
                + "."
                + encoder.encodeToString(claims.getBytes(UTF_8))
                + ".";
    }

    private TokenValidator builtIn() {
        var clock = new SimClock();
        var setup =
                new OAuthSetup(
                        SaslNode.config(settings),
                        SaslNode.LISTENER,
                        List.of(new JaasEntry(JaasEntry.Module.OAUTHBEARER, options)),
                        new RealDisk(),
                        clock,
                        new SimTasks(clock, new Random(1)).queue("issuer-keys", 10));
        return ((OAuthServer) setup.server()).validator();
    }

    private <T extends AuthenticateCallbackHandler> T configured(T handler) {
        settings.put("sasl.server.callback.handler.class", handler.getClass().getName());
        handler.configure(
                new AbstractConfig(
                                AbstractKafkaConfig.CONFIG_DEF,
                                SaslNode.config(settings).effective(),
                                false)
                        .values(),
                "OAUTHBEARER",
                List.of(
                        new AppConfigurationEntry(
                                "any", LoginModuleControlFlag.REQUIRED, options)));
        return handler;
    }

    private String outcome(TokenValidator validator, String text) {
        try {
            BearerToken token = validator.validate(text, now * 1000);
            return token.subject() + new TreeSet<>(token.scopes()) + token.expiresMs();
        } catch (InvalidTokenException e) {
            String signature = text.substring(text.lastIndexOf('.') + 1);
            assertThat(e.getMessage()).doesNotContain(signature.isEmpty() ? text : signature);
            return e.response().replaceAll("\\{\"status\":|, \"scope\":|[\"}]", "");
        }
    }

    private static String outcome(AuthenticateCallbackHandler handler, String text)
            throws Exception {
        var callback = new OAuthBearerValidatorCallback(text);
        handler.handle(new Callback[] {callback});
        OAuthBearerToken token = callback.token();
        if (token == null) {
            return callback.errorStatus()
                    + (callback.errorScope() == null ? "" : callback.errorScope());
        }
        return token.principalName() + new TreeSet<>(token.scope()) + token.lifetimeMs();
    }

    private void assertAgree(AuthenticateCallbackHandler kafkaHandler, Map<String, String> tokens)
            throws Exception {
        TokenValidator ours = builtIn();
        var softly = new SoftAssertions();
        List<String> outcomes = new ArrayList<>();
        for (Map.Entry<String, String> token : tokens.entrySet()) {
            outcomes.add(outcome(kafkaHandler, token.getValue()));
            softly.assertThat(outcome(ours, token.getValue()))
                    .as(token.getKey())
                    .isEqualTo(outcomes.getLast());
        }
        kafkaHandler.close();
        softly.assertAll();
        assertThat(outcomes).contains(INVALID).anyMatch(each -> each.endsWith("000"));
    }

    @ParameterizedTest
    @CsvSource({
        "clock.skew.seconds, 30",
        "clock.skew.seconds, 1800",
        "sub.claim.name, app",
        "scope.claim.name, roles",
        "expected.audience, ''",
        "expected.issuer, ''"
    })
    void signedTokenClaimValidationMatchesKafka(String setting, String value) throws Exception {
        publishKeys();
        settings.put("sasl.oauthbearer." + setting, value);
        // These have no effect while the expected values are set.
        settings.put("sasl.oauthbearer.allow.unverified.audience", "true");
        settings.put("sasl.oauthbearer.allow.unverified.issuer", "true");
        Map<String, String> tokens = new HashMap<>();
        for (String claims : claimVariations()) {
            tokens.put(claims, signed("ec", "ES256", "", claims));
        }
        assertAgree(configured(new OAuthBearerValidatorCallbackHandler()), tokens);
    }

    @Test
    void acceptsOnlyTokensWithoutAudienceIfNoneIsExpected() throws Exception {
        publishKeys();
        settings.remove("sasl.oauthbearer.expected.audience");
        settings.remove("sasl.oauthbearer.expected.issuer");

        assertThat(outcome(builtIn(), signed("ec", "ES256", "", claims("aud", ""))))
                .startsWith("alice");
        assertThat(outcome(builtIn(), signed("ec", "ES256", "", claims("aud", "\"web\""))))
                .isEqualTo(INVALID);
    }

    @Test
    void signedTokenKeyAndHeaderValidationMatchesKafka() throws Exception {
        publishKeys();
        String claims = claims("sub", "\"alice\"");
        Map<String, String> tokens = new HashMap<>();
        for (String pair :
                List.of(
                        "rsa RS256",
                        "rsa RS512",
                        "rsa PS384",
                        "short RS256",
                        "ed EdDSA",
                        "oct HS256",
                        "wraps ES256",
                        "encrypts ES256")) {
            String[] parts = pair.split(" ", 2);
            tokens.put(pair, signed(parts[0], parts[1], "", claims));
        }
        for (String header :
                List.of(",\"crit\":[\"b\"],\"b\":1", ",\"b\":1", ",\"typ\":\"at+jwt\"")) {
            tokens.put(header, signed("ec", "ES256", header, claims));
        }
        tokens.put("unsigned", unsigned(claims));
        tokens.put("duplicate", signed("ec", "ES256", "", claims.replace("{", "{\"sub\":\"a\",")));
        String genuine = signed("ec", "ES256", "", claims);
        String other = signed("ec", "ES256", "", claims("sub", "\"admin\""));
        tokens.put(
                "forged",
                other.substring(0, other.lastIndexOf('.'))
                        + genuine.substring(genuine.lastIndexOf('.')));
        assertAgree(configured(new OAuthBearerValidatorCallbackHandler()), tokens);
    }

    @Test
    void rejectsTokensThatAreExpensiveToParse() throws Exception {
        publishKeys();
        for (String json : List.of("9".repeat(300_000), "[".repeat(99_999) + "]".repeat(99_999))) {
            assertThat(outcome(builtIn(), signed("ec", "ES256", "", claims("extra", json))))
                    .isEqualTo(INVALID);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "PrincipalClaimName, ' '",
        "PrincipalClaimName, app",
        "ScopeClaimName, roles",
        "RequiredScope, kafka",
        "RequiredScope, kafka mail",
        "AllowableClockSkewMs, 1800000"
    })
    void unsecuredTokenValidationMatchesKafka(String option, String value) throws Exception {
        options.put("unsecuredValidator" + option, value);
        Map<String, String> tokens = new HashMap<>();
        claimVariations().forEach(claims -> tokens.put(claims, unsigned(claims)));
        assertAgree(configured(new OAuthBearerUnsecuredValidatorCallbackHandler()), tokens);
    }

    @ParameterizedTest
    @CsvSource({"AllowableClockSkewMs, -1", "AllowableClockSkewMs, soon", "RequiredScope, a\\b"})
    void refusesToStartWithInvalidUnsecuredOption(String option, String value) {
        options.put("unsecuredValidator" + option, value);
        settings.put(
                "sasl.server.callback.handler.class", KafkaClasses.UNSECURED_VALIDATOR_HANDLER);

        assertThatThrownBy(this::builtIn)
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll(option, value, SaslNode.LISTENER);
    }

    @Test
    void refusesToStartWithBothJwksAndUnverifiedTokenSettings() throws Exception {
        publishKeys();
        options.put("unsecuredValidatorRequiredScope", "kafka");

        assertThatThrownBy(this::builtIn)
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("unsecuredValidatorRequiredScope");
    }
}
