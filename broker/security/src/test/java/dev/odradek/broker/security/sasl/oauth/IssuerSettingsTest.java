package dev.odradek.broker.security.sasl.oauth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.security.sasl.SaslNode;
import dev.odradek.broker.security.sasl.oauth.TokenProvider.Response;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Shows what the settings for the issuer's keys and for the claims of tokens do, in virtual time.
class IssuerSettingsTest {
    private static final long NOW = SimClock.WALL_START_MS / 1000;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final Map<String, String> settings = new HashMap<>();
    private final List<Long> requestsMs = new CopyOnWriteArrayList<>();
    private volatile boolean isDown;
    private volatile PublicJsonWebKey key;
    private TokenProvider issuer;

    @BeforeEach
    void startIssuer() throws JoseException {
        rotateKey("first");
        issuer =
                new TokenProvider(_ -> {
                    requestsMs.add(clock.wallMs() - SimClock.WALL_START_MS);
                    return isDown
                            ? new Response(503, "down")
                            : new Response(200, new JsonWebKeySet(key).toJson());
                });
        useKeysAt(issuer.url());
    }

    /// Replaces the issuer's key, and returns a token that is signed with the new one.
    private String rotateKey(String id) throws JoseException {
        PublicJsonWebKey next = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        next.setKeyId(id);
        key = next;
        return token("'sub':'a'");
    }

    private void useKeysAt(String url) {
        System.setProperty(SaslNode.ALLOWED_URLS, url);
        settings.put("sasl.oauthbearer.jwks.endpoint.url", url);
    }

    @AfterEach
    void stopIssuer() {
        issuer.close();
        System.clearProperty(SaslNode.ALLOWED_URLS);
    }

    private TokenValidator validator() {
        var setup =
                new OAuthSetup(
                        SaslNode.config(settings),
                        SaslNode.LISTENER,
                        List.of(),
                        new RealDisk(),
                        clock,
                        tasks.queue("issuer-keys", 10));
        return ((OAuthServer) setup.server()).validator();
    }

    /// Returns a token that expires now.
    private String token(String claims) throws JoseException {
        var token = new JsonWebSignature();
        token.setAlgorithmHeaderValue("ES256");
        token.setKeyIdHeaderValue(key.getKeyId());
        token.setPayload(
                "{\"iat\":%d,\"exp\":%d,%s}".formatted(NOW - 1, NOW, claims.replace('\'', '"')));
        token.setKey(key.getPrivateKey());
        return token.getCompactSerialization();
    }

    @Test
    void refreshesKeysAndRetriesWithBackoff() {
        settings.put("sasl.oauthbearer.jwks.endpoint.refresh.ms", "10000");
        settings.put("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", "500");
        settings.put("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", "1500");
        validator();
        isDown = true;

        tasks.runForMs(15_000);

        assertThat(requestsMs).containsExactly(0L, 10_000L, 10_500L, 11_500L, 13_000L, 14_500L);
    }

    /// Validates a token, and completes the refresh that it may trigger.
    private boolean accepts(TokenValidator validator, String token) {
        try {
            validator.validate(token, NOW * 1000);
            return true;
        } catch (InvalidTokenException _) {
            tasks.runDue();
            return false;
        }
    }

    private void assertAgreesWithFreshKeys(TokenValidator kept, String retired, String current) {
        TokenValidator fresh = validator();
        assertThat(accepts(kept, current)).isEqualTo(accepts(fresh, current)).isTrue();
        assertThat(accepts(kept, retired)).isEqualTo(accepts(fresh, retired)).isFalse();
    }

    /// The token with the retired key triggers a refresh just before the second rotation.
    @Test
    void agreesWithFreshKeysAfterTheIntervalOrOneRejection() throws Exception {
        settings.put("sasl.oauthbearer.jwks.endpoint.refresh.ms", "60000");
        TokenValidator kept = validator();
        String first = token("'sub':'a'");

        String second = rotateKey("second");
        tasks.runForMs(60_000);
        assertAgreesWithFreshKeys(kept, first, second);

        String third = rotateKey("third");
        accepts(kept, third);
        assertAgreesWithFreshKeys(kept, second, third);
    }

    @Test
    void limitsRefreshesForUnknownKeys() throws Exception {
        var unknown = new ArrayList<String>();
        for (int i = 0; i < 5; i++) {
            unknown.add(rotateKey("retired" + i));
        }
        rotateKey("current");
        TokenValidator validator = validator();
        requestsMs.clear();

        accepts(validator, unknown.getFirst());
        accepts(validator, unknown.getFirst());
        assertThat(requestsMs).hasSize(1);
        unknown.forEach(token -> accepts(validator, token));
        assertThat(requestsMs).hasSize(4);

        tasks.runForMs(10_000);
        accepts(validator, unknown.getFirst());
        assertThat(requestsMs).hasSize(5);
    }

    @Test
    void readsSubjectAndScopeFromNamedClaims() throws Exception {
        settings.put("sasl.oauthbearer.sub.claim.name", "app");
        settings.put("sasl.oauthbearer.scope.claim.name", "roles");

        BearerToken token =
                validator()
                        .validate(token("'sub':'a','app':'b','scope':'c','roles':'d'"), NOW * 1000);

        assertThat(token.subject()).isEqualTo("b");
        assertThat(token.scopes()).containsExactly("d");
    }

    @Test
    void toleratesClockSkew() throws Exception {
        settings.put("sasl.oauthbearer.clock.skew.seconds", "200");
        TokenValidator validator = validator();
        String token = token("'sub':'a'");

        assertThat(validator.validate(token, (NOW + 199) * 1000).subject()).isEqualTo("a");
        assertThatThrownBy(() -> validator.validate(token, (NOW + 201) * 1000))
                .hasMessageContaining("no longer valid");
    }

    @Test
    void acceptsOnlyExpectedIssuerAndAudience() throws Exception {
        settings.put("sasl.oauthbearer.expected.issuer", "a");
        settings.put("sasl.oauthbearer.expected.audience", "b");
        TokenValidator validator = validator();

        assertThat(validator.validate(token("'sub':'s','iss':'a','aud':'b'"), NOW * 1000).subject())
                .isEqualTo("s");
        for (String other :
                List.of(
                        token("'sub':'s','iss':'x','aud':'b'"),
                        token("'sub':'s','iss':'a','aud':'x'"))) {
            assertThatThrownBy(() -> validator.validate(other, NOW * 1000))
                    .isInstanceOf(InvalidTokenException.class);
        }
    }

    @Test
    void acceptsAnyAudienceIfAllowed() throws Exception {
        settings.put("sasl.oauthbearer.allow.unverified.audience", "true");

        assertThat(validator().validate(token("'sub':'s','aud':'x'"), NOW * 1000).subject())
                .isEqualTo("s");
    }
}
