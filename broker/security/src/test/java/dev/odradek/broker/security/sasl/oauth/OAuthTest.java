package dev.odradek.broker.security.sasl.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.peer.PeerAuthenticator.Step;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.CompletedSaslServer;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Accepted;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Challenge;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Outcome;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange.Rejected;
import dev.odradek.broker.security.sasl.mechanism.UserPassword;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Principal;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests OAUTHBEARER in virtual time, with the issuer's JWKS in a file.
class OAuthTest {
    private static final long NOW = SimClock.WALL_START_MS / 1000;
    private static final String CLAIMS =
            "{\"sub\":\"alice\",\"iss\":\"https://issuer\",\"aud\":[\"kafka\"],\"iat\":"
                    + NOW
                    + ",\"exp\":"
                    + (NOW + 600)
                    + "}";
    private static final String INVALID_TOKEN = "{\"status\":\"invalid_token\"}";
    private static KeyPair rsa;
    private static KeyPair curve;

    private final Disk disk = new RealDisk();
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    @TempDir private Path directory;
    private Path file;

    @BeforeAll
    static void generateKeys() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        rsa = generator.generateKeyPair();
        generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        curve = generator.generateKeyPair();
    }

    @BeforeEach
    void writeKeys() throws IOException {
        file = directory.resolve("keys.json");
        Files.writeString(file, keys("rsa", "curve"));
    }

    private static String keys(String rsaId, String curveId) {
        var modulus = (RSAPublicKey) rsa.getPublic();
        var point = ((ECPublicKey) curve.getPublic()).getW();
        return "{\"keys\":[{\"kty\":\"RSA\",\"use\":\"sig\",\"kid\":\"%s\",\"n\":\"%s\",\"e\":\"%s\"},{\"kty\":\"EC\",\"crv\":\"P-256\",\"kid\":\"%s\",\"x\":\"%s\",\"y\":\"%s\"},{\"kty\":\"oct\",\"k\":\"AAAA\"}]}"
                .formatted(
                        rsaId,
                        encoded(modulus.getModulus()),
                        encoded(modulus.getPublicExponent()),
                        curveId,
                        encoded(point.getAffineX()),
                        encoded(point.getAffineY()));
    }

    private static String encoded(BigInteger number) {
        return encoded(number.toByteArray());
    }

    private static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String signed(String algorithm, String key, String claims)
            throws GeneralSecurityException {
        String header = "{\"alg\":\"" + algorithm + "\",\"kid\":\"" + key + "\"}";
        String text = encoded(header.getBytes(UTF_8)) + "." + encoded(claims.getBytes(UTF_8));
        byte[] proof;
        if (algorithm.startsWith("HS")) {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(rsa.getPublic().getEncoded(), "HmacSHA256"));
            proof = mac.doFinal(text.getBytes(UTF_8));
        } else if (algorithm.equals("none")) {
            proof = new byte[0];
        } else {
            boolean isCurve = algorithm.startsWith("ES");
            var signature =
                    Signature.getInstance(
                            isCurve ? "SHA256withECDSAinP1363Format" : "SHA256withRSA");
            signature.initSign(isCurve ? curve.getPrivate() : rsa.getPrivate());
            signature.update(text.getBytes(UTF_8));
            proof = signature.sign();
        }
        return text + "." + encoded(proof);
    }

    private OAuthResource resource(URI url) {
        return new OAuthResource(url, disk, new OAuthHttpClient(10_000, 10_000, null));
    }

    private OAuthServer server() {
        var keys =
                new IssuerKeys(
                        resource(file.toUri()),
                        tasks.queue("issuer-keys", 10),
                        clock,
                        3_600_000,
                        new ExponentialBackoff(100, 10_000));
        return new OAuthServer(
                new SignedTokenValidator(
                        keys,
                        "https://issuer",
                        List.of("kafka", "other"),
                        false,
                        30,
                        "sub",
                        "scope"),
                clock);
    }

    private static Outcome sendToken(ServerExchange exchange, String token) {
        return exchange.next(("n,,\1auth=Bearer " + token + "\1\1").getBytes(UTF_8));
    }

    /// Authenticates with a token. Returns the principal, or the error message and reason after the
    /// two-step failure exchange.
    private static String outcome(OAuthServer server, String token) {
        ServerExchange exchange = server.begin();
        Outcome result = sendToken(exchange, token);
        if (result instanceof Challenge(byte[] failure)) {
            assertThat(new String(failure, UTF_8)).isEqualTo(INVALID_TOKEN);
            result = exchange.next(new byte[] {1});
        }
        return switch (result) {
            case Accepted accepted -> accepted.principal().toString();
            case Rejected rejected -> rejected.errorMessage() + ": " + rejected.reason();
            case Challenge _ -> "a second challenge";
        };
    }

    @Test
    void acceptsTokenSignedByIssuer() throws Exception {
        Outcome result = sendToken(server().begin(), signed("RS256", "rsa", CLAIMS));

        assertThat(result)
                .isInstanceOfSatisfying(
                        Accepted.class,
                        accepted -> {
                            assertThat(accepted.principal())
                                    .isEqualTo(new Principal("User", "alice"));
                            assertThat(accepted.expiresMs()).isEqualTo((NOW + 600) * 1000);
                        });
        assertThat(outcome(server(), signed("ES256", "curve", CLAIMS))).isEqualTo("User:alice");
    }

    @Test
    void rejectsTokenNotSignedByKnownKey() throws Exception {
        String genuine = signed("RS256", "rsa", CLAIMS);
        String other = signed("RS256", "rsa", CLAIMS.replace("alice", "admin"));
        String forged =
                other.substring(0, other.lastIndexOf('.'))
                        + genuine.substring(genuine.lastIndexOf('.'));

        assertThat(outcome(server(), forged))
                .startsWith(INVALID_TOKEN)
                .contains("signature is invalid");
        for (String algorithm : new String[] {"none", "HS256", "ES256"}) {
            assertThat(outcome(server(), signed(algorithm, "rsa", CLAIMS)))
                    .as(algorithm)
                    .startsWith(INVALID_TOKEN);
        }
        assertThat(outcome(server(), signed("RS256", "unknown", CLAIMS))).startsWith(INVALID_TOKEN);
        assertThat(outcome(server(), "a.b")).startsWith(INVALID_TOKEN).contains("2 parts");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"sub\":\"alice\" -> \"sub\":null",
                "\"sub\":\"alice\" -> \"sub\":\" \"",
                "\"sub\":\"alice\" -> \"name\":\"alice\"",
                "https://issuer -> https://issuer2",
                "[\"kafka\"] -> [\"web\"]",
                "\"aud\" -> \"for\"",
                "\"iat\" -> \"at\"",
                "\"exp\" -> \"end\"",
                "\"iss\" -> \"nbf\":9000000000,\"iss\"",
                "\"iss\" -> \"scope\":[\"a\",\"a\"],\"iss\"",
            })
    void rejectsInvalidClaims(String change) throws Exception {
        String[] parts = change.split(" -> ", 2);
        String claims = CLAIMS.replace(parts[0], parts[1]);
        assertThat(claims).isNotEqualTo(CLAIMS);

        assertThat(outcome(server(), signed("RS256", "rsa", claims))).startsWith(INVALID_TOKEN);
    }

    @Test
    void tokenExpiresAfterClockSkewAllowance() throws Exception {
        String token = signed("RS256", "rsa", CLAIMS);
        OAuthServer server = server();
        tasks.runForMs(629_000);
        assertThat(outcome(server, token)).isEqualTo("User:alice");

        tasks.runForMs(1_000);

        assertThat(outcome(server, token)).startsWith(INVALID_TOKEN).contains("no longer valid");
    }

    @Test
    void reloadsChangedJwksFile() throws Exception {
        OAuthServer server = server();
        String token = signed("RS256", "next", CLAIMS);
        assertThat(outcome(server, token)).startsWith(INVALID_TOKEN);

        Files.writeString(file, keys("next", "curve"));
        assertThat(outcome(server, token)).isEqualTo("User:alice");

        Files.writeString(file, "no keys");
        assertThat(outcome(server, token))
                .as("the previous keys stay in effect")
                .isEqualTo("User:alice");
    }

    @Test
    void skipsUnparsableJwk() throws Exception {
        String unparsable = "{\"keys\":[{\"kty\":\"EC\",\"crv\":\"secp256k1\"},{\"kty\":\"RSA\"},";
        Files.writeString(file, keys("rsa", "curve").replace("{\"keys\":[", unparsable));

        assertThat(outcome(server(), signed("RS256", "rsa", CLAIMS))).isEqualTo("User:alice");
    }

    @Test
    void unsecuredValidatorAcceptsOnlyUnsecuredTokens() throws Exception {
        var server = new OAuthServer(UnsecuredTokenValidator.of(List.of(), "CLIENTS"), clock);

        assertThat(outcome(server, signed("none", "", CLAIMS))).isEqualTo("User:alice");
        assertThat(outcome(server, signed("RS256", "rsa", CLAIMS))).startsWith(INVALID_TOKEN);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "n,,", "n,,\1\1", "n,,\1auth=Basic x\1\1", "y,,\1auth=Bearer x\1\1"})
    void rejectsMessageWithoutBearerToken(String message) {
        assertThat(server().begin().next(message.getBytes(UTF_8)))
                .isInstanceOfSatisfying(
                        Rejected.class, rejected -> assertThat(rejected.errorMessage()).isNull());
    }

    @Test
    void rejectsUrlNotAllowedBySystemProperty() {
        assertThatThrownBy(() -> OAuthResource.allowedUrl("setting", "http://issuer/keys"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll(
                        "add -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=",
                        "http://issuer/keys to KAFKA_OPTS");
    }

    @Test
    void clientObtainsTokenFromTokenEndpoint() throws Exception {
        String token = signed("RS256", "rsa", CLAIMS);
        try (var provider = new TokenProvider(_ -> TokenProvider.Response.token(token))) {
            var client =
                    client(
                            new TokenEndpoint(
                                    resource(URI.create(provider.url())),
                                    new Grant.ClientSecret(new UserPassword("id", "secret")),
                                    "a b"));
            ClientMechanism.Exchange login = client.begin("localhost");

            Step firstStep = login.next(new byte[0]);

            assertThat(firstStep).isInstanceOf(Step.Send.class);
            assertThat(server().begin().next(((Step.Send) firstStep).token()))
                    .isInstanceOf(Accepted.class);
            assertThat(provider.request())
                    .isEqualTo(
                            new TokenProvider.Request(
                                    "Basic aWQ6c2VjcmV0",
                                    "grant_type=client_credentials&scope=a+b"));
            assertThat(login.next(new byte[0])).isInstanceOf(Step.Done.class);
        }
        var notAToken = client(new TokenFile(resource(file.toUri())));
        assertThat(notAToken.begin("localhost").next(new byte[0])).isInstanceOf(Step.Fail.class);
    }

    @Test
    void exposesTokenAndExtensionsToPrincipalBuilders() throws Exception {
        String token = signed("RS256", "rsa", CLAIMS);
        ServerExchange exchange = server().begin();

        exchange.next(("n,,\1auth=Bearer " + token + "\1tenant=east\1\1").getBytes(UTF_8));

        var validated = new BearerToken(token, "alice", Set.of(), NOW * 1000, (NOW + 600) * 1000);
        assertThat(exchange.saslServer())
                .isEqualTo(
                        new CompletedSaslServer(
                                "OAUTHBEARER",
                                "alice",
                                Map.of("OAUTHBEARER.token", validated, "tenant", "east")));
    }

    private OAuthClient client(TokenSource source) {
        var token =
                new RefreshingToken(
                        source,
                        new RefreshSchedule(0.8, 0, 0, 0),
                        new ExponentialBackoff(100, 10_000),
                        tasks.queue("token", 1),
                        clock,
                        new Random(1));
        return new OAuthClient(token, Map.of());
    }
}
