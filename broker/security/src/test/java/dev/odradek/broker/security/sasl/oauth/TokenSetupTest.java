package dev.odradek.broker.security.sasl.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.peer.PeerAuthenticator.Step;
import dev.odradek.broker.security.sasl.SaslNode;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.oauth.TokenProvider.Request;
import dev.odradek.broker.security.sasl.oauth.TokenProvider.Response;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.PBEParameterSpec;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import org.apache.kafka.common.security.oauthbearer.ClientCredentialsJwtRetriever;
import org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever;
import org.apache.kafka.common.security.oauthbearer.JwtRetriever;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how the settings determine the way this node obtains tokens, against a provider that
/// verifies assertion signatures.
class TokenSetupTest {
    private static final String KAFKA_PACKAGE = "org.apache.kafka.common.security.oauthbearer.";
    private static final String OAUTH = "sasl.oauthbearer.";
    private static final String ASSERTION = OAUTH + "assertion.";
    private static final String KEY = ASSERTION + "private.key.file";
    private static final String RETRIEVER = OAUTH + "jwt.retriever.class";
    private static final String URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String FILES = "org.apache.kafka.sasl.oauthbearer.allowed.files";
    private static final String ERROR_RESPONSE =
            "{\"error\":\"invalid_client\",\"error_description\":\"who is that?\"}";
    private static final KeyPair rsa = pair("RSA", null);
    private static final KeyPair curve = pair("EC", "secp256r1");

    private final Map<String, String> settings = new HashMap<>();
    private final List<JaasEntry> jaas = new ArrayList<>();
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private TokenProvider provider;
    @TempDir private Path directory;

    private static KeyPair pair(String algorithm, @Nullable String curve) {
        try {
            var generator = KeyPairGenerator.getInstance(algorithm);
            if (curve == null) {
                generator.initialize(2048);
            } else {
                generator.initialize(new ECGenParameterSpec(curve));
            }
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    @BeforeEach
    void start() {
        provider = new TokenProvider(TokenSetupTest::respond);
        System.setProperty(URLS, provider.url());
        settings.put(OAUTH + "token.endpoint.url", provider.url());
        settings.put(KEY, writeAllowedFile("key.pem", pem(rsa)));
        settings.put(ASSERTION + "claim.iss", "node-1");
        settings.put(ASSERTION + "claim.sub", "node-1");
        settings.put(ASSERTION + "claim.aud", "https://issuer");
    }

    @AfterEach
    void stop() {
        provider.close();
        System.clearProperty(URLS);
        System.clearProperty(FILES);
    }

    /// Returns the assertion itself as the token if it is signed with one of the test keys, and an
    /// error otherwise.
    private static Response respond(Request request) {
        Map<String, String> fields = request.fields();
        String assertion =
                fields.getOrDefault("client_assertion", fields.getOrDefault("assertion", ""));
        return isSigned(assertion) ? Response.token(assertion) : new Response(401, ERROR_RESPONSE);
    }

    private static boolean isSigned(String assertion) {
        try {
            Jwt token = Jwt.parse(assertion);
            boolean isCurve = "ES256".equals(token.header().get("alg"));
            var signature =
                    Signature.getInstance(
                            isCurve ? "SHA256withECDSAinP1363Format" : "SHA256withRSA");
            signature.initVerify((isCurve ? curve : rsa).getPublic());
            int end = assertion.lastIndexOf('.');
            signature.update(assertion.substring(0, end).getBytes(UTF_8));
            return signature.verify(Base64.getUrlDecoder().decode(assertion.substring(end + 1)));
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            return false;
        }
    }

    private static String pem(KeyPair pair) {
        return "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(pair.getPrivate().getEncoded())
                + "\n-----END PRIVATE KEY-----\n";
    }

    private static String encryptedPem(KeyPair pair, String passphrase) throws Exception {
        String algorithm = "PBEWithSHA1AndDESede";
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(
                Cipher.ENCRYPT_MODE,
                SecretKeyFactory.getInstance(algorithm)
                        .generateSecret(new PBEKeySpec(passphrase.toCharArray())),
                new PBEParameterSpec(new byte[8], 1));
        var key =
                new EncryptedPrivateKeyInfo(
                        cipher.getParameters(), cipher.doFinal(pair.getPrivate().getEncoded()));
        return "-----BEGIN ENCRYPTED PRIVATE KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(key.getEncoded())
                + "\n-----END ENCRYPTED PRIVATE KEY-----\n";
    }

    /// Writes a file and adds it to the files that the node is allowed to read.
    private String writeAllowedFile(String name, String text) {
        Path file = directory.resolve(name);
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String allowed = System.getProperty(FILES, "");
        System.setProperty(FILES, allowed.isEmpty() ? file.toString() : allowed + "," + file);
        return file.toString();
    }

    private ClientMechanism client() {
        Map<String, String> all = new HashMap<>();
        settings.forEach(
                (name, value) -> all.put("listener.name.clients.oauthbearer." + name, value));
        return new OAuthSetup(
                        SaslNode.config(all),
                        "CLIENTS",
                        jaas,
                        new RealDisk(),
                        clock,
                        tasks.queue("issuer-keys", 10))
                .client(new Random(1));
    }

    private static Step authenticate(ClientMechanism client) {
        return client.begin("localhost").next(new byte[0]);
    }

    /// Returns the token that the client sends when it authenticates.
    private static Jwt sentToken(ClientMechanism client) {
        Step step = authenticate(client);
        assertThat(step).isInstanceOf(Step.Send.class);
        String text = new String(((Step.Send) step).token(), UTF_8);
        return Jwt.parse(text.replace("n,,\1auth=Bearer ", "").replace("\1", ""));
    }

    private void assertSetupFails(String... fragments) {
        assertThatThrownBy(this::client)
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll(fragments)
                .message()
                .doesNotContain("\n");
    }

    private void assertNoToken(ClientMechanism client, String... fragments) {
        assertThat(authenticate(client))
                .isInstanceOfSatisfying(
                        Step.Fail.class,
                        failure -> assertThat(failure.reason()).contains(fragments));
    }

    @Test
    void usesAssertionInsteadOfClientSecret() {
        settings.put(OAUTH + "client.credentials.client.id", "node-1");

        Jwt assertion = sentToken(client());

        long now = SimClock.WALL_START_MS / 1000;
        assertThat(assertion.header()).isEqualTo(Map.of("alg", "RS256", "typ", "JWT"));
        assertThat(assertion.claims())
                .isEqualTo(
                        Map.of(
                                "iss",
                                "node-1",
                                "sub",
                                "node-1",
                                "aud",
                                "https://issuer",
                                "iat",
                                now,
                                "nbf",
                                now - 60,
                                "exp",
                                now + 300));
        assertThat(provider.request().authorization()).isEqualTo("null");
    }

    /// Kafka's own retrievers send their requests to the same provider, with the same settings.
    @Test
    void tokenRequestMatchesKafka() {
        settings.put(ASSERTION + "template.file", writeAllowedFile("template", template()));
        settings.put(OAUTH + "client.credentials.client.id", "node 1");
        settings.put(OAUTH + "scope", "a b");
        for (JwtRetriever kafkaRetriever :
                List.of(new ClientCredentialsJwtRetriever(), new JwtBearerJwtRetriever())) {
            settings.put(RETRIEVER, kafkaRetriever.getClass().getName());
            sentToken(client());
            Map<String, String> ours = provider.request().fields();

            kafkaRetriever.configure(
                    typed(),
                    "OAUTHBEARER",
                    List.of(
                            new AppConfigurationEntry(
                                    KAFKA_PACKAGE + "OAuthBearerLoginModule",
                                    LoginModuleControlFlag.REQUIRED,
                                    Map.of())));
            kafkaRetriever.retrieve();

            assertThat(comparable(ours)).isEqualTo(comparable(provider.request().fields()));
        }
    }

    private static String template() {
        return "{\"header\":{\"kid\":\"k1\",\"alg\":\"none\"},\"payload\":{\"sub\":\"other\",\"roles\":[\"a\",{\"b\":null,\"c\":true,\"d\":1.5}]}}";
    }

    private Map<String, Object> typed() {
        var typed = new HashMap<String, Object>(settings);
        typed.put(ASSERTION + "algorithm", "RS256");
        typed.put(ASSERTION + "claim.exp.seconds", 300);
        typed.put(ASSERTION + "claim.nbf.seconds", 60);
        typed.put(ASSERTION + "claim.jti.include", true);
        typed.put("sasl.login.retry.backoff.ms", 100L);
        typed.put("sasl.login.retry.backoff.max.ms", 1000L);
        return typed;
    }

    /// Returns the form fields with each assertion decoded, and with its timestamps made relative
    /// to the issue time.
    private static Map<String, Object> comparable(Map<String, String> fields) {
        var comparable = new HashMap<String, Object>(fields);
        for (String name : List.of("assertion", "client_assertion")) {
            if (fields.containsKey(name)) {
                Jwt assertion = Jwt.parse(fields.get(name));
                var claims = new HashMap<>(assertion.claims());
                claims.remove("jti");
                long issued = (Long) requireNonNull(claims.remove("iat"));
                claims.compute("exp", (_, seconds) -> (Long) requireNonNull(seconds) - issued);
                claims.compute("nbf", (_, seconds) -> (Long) requireNonNull(seconds) - issued);
                comparable.put(name, List.of(assertion.header(), claims));
            }
        }
        return comparable;
    }

    @Test
    void eachAssertionHasUniqueJtiWhenEnabled() {
        settings.put(ASSERTION + "claim.jti.include", "true");
        ClientMechanism client = client();
        Object first = sentToken(client).claims().get("jti");

        tasks.runForMs(300_000);

        assertThat(sentToken(client).claims().get("jti"))
                .isInstanceOf(String.class)
                .isNotEqualTo(first);
    }

    @Test
    void signsWithEllipticCurveKey() {
        settings.put(KEY, writeAllowedFile("curve.pem", pem(curve)));
        settings.put(ASSERTION + "algorithm", "es256");

        assertThat(sentToken(client()).header()).containsEntry("alg", "ES256");
    }

    /// Kafka accepts this format too.
    @Test
    void acceptsKeyWithoutPemHeaders() {
        String bare = Base64.getEncoder().encodeToString(rsa.getPrivate().getEncoded());
        settings.put(KEY, writeAllowedFile("bare.key", bare + "\n"));

        assertThat(sentToken(client()).header()).containsEntry("alg", "RS256");
    }

    @Test
    void refusesToStartIfKeyDoesNotMatchAlgorithm() throws Exception {
        settings.put(ASSERTION + "algorithm", "ES256");
        assertSetupFails(KEY, "key.pem", "the key is of type RSA", "ES256 requires an EC key");

        settings.put(KEY, writeAllowedFile("long.pem", pem(pair("EC", "secp384r1"))));
        assertSetupFails("long.pem", "P-256");

        settings.put(ASSERTION + "algorithm", "RS256");
        assertSetupFails("long.pem", "the key is of type EC", "RS256 requires an RSA key");
    }

    @Test
    void refusesToStartWithUnreadableKey() throws Exception {
        Path file = Path.of(requireNonNull(settings.get(KEY)));
        Files.writeString(file, "no key");
        assertSetupFails(KEY, file.toString(), "the private key is corrupt");

        Files.writeString(
                file, "-----BEGIN RSA PRIVATE KEY-----\nAQ==\n-----END RSA PRIVATE KEY-----\n");
        assertSetupFails("openssl pkcs8 -topk8");

        Files.writeString(file, encryptedPem(rsa, "secret"));
        assertSetupFails("is encrypted: set " + ASSERTION + "private.key.passphrase");
        settings.put(ASSERTION + "private.key.passphrase", "open sesame");
        assertSetupFails(ASSERTION + "private.key.passphrase");

        Files.delete(file);
        assertSetupFails(KEY, file.toString(), "the file does not exist");

        settings.remove(KEY);
        assertSetupFails("Missing configuration " + KEY);
    }

    @Test
    void rejectsFileNotAllowedBySystemProperty() {
        System.clearProperty(FILES);

        assertSetupFails(KEY, requireNonNull(settings.get(KEY)), FILES);
    }

    @Test
    void rejectsInvalidTemplate() throws Exception {
        Path template = Path.of(writeAllowedFile("template", "header: none"));
        settings.put(ASSERTION + "template.file", template.toString());
        assertSetupFails("template.file", template.toString(), "unexpected JSON");

        Files.writeString(template, "{\"payload\":[]}");
        assertSetupFails("its payload must be a JSON object");
    }

    @Test
    void rereadsAssertionFileForEachToken() throws Exception {
        Jwt first = sentToken(client());
        String text = provider.request().fields().get("client_assertion");
        Path file = Path.of(writeAllowedFile("assertion", text + "\n"));
        settings.put(ASSERTION + "file", file.toString());
        settings.remove(KEY);
        ClientMechanism client = client();
        assertThat(sentToken(client).claims()).isEqualTo(first.claims());

        Files.writeString(file, "no token");
        tasks.runForMs(300_000);

        assertNoToken(client, ASSERTION + "file", "it does not contain a valid JWT");
        assertSetupFails(ASSERTION + "file", "it does not contain a valid JWT");
    }

    @Test
    void reportsProviderErrorForRejectedAssertion() throws Exception {
        Files.writeString(Path.of(requireNonNull(settings.get(KEY))), pem(pair("RSA", null)));

        ClientMechanism client = client();

        assertNoToken(client, provider.url(), "status 401: invalid_client: who is that?");
    }

    @Test
    void settingTakesPrecedenceOverJaasOption() {
        jaas.add(
                new JaasEntry(
                        JaasEntry.Module.OAUTHBEARER,
                        Map.of("clientId", "old", "clientSecret", "old", "scope", "old")));
        settings.remove(ASSERTION + "claim.iss");
        settings.put(OAUTH + "client.credentials.client.id", "new");

        assertNoToken(client(), "status 401");

        Request request = provider.request();
        assertThat(request.authorization())
                .isEqualTo(
                        "Basic " + Base64.getEncoder().encodeToString("new:old".getBytes(UTF_8)));
        assertThat(request.fields()).containsEntry("scope", "old");
    }

    @Test
    void rejectsUrlSchemeThatDoesNotMatchRetriever() {
        settings.put(RETRIEVER, KAFKA_PACKAGE + "FileJwtRetriever");
        assertSetupFails(provider.url(), "file:");

        settings.put(OAUTH + "token.endpoint.url", "file:/token");
        System.setProperty(URLS, "file:/token");
        settings.put(RETRIEVER, KAFKA_PACKAGE + "JwtBearerJwtRetriever");
        assertSetupFails("file:/token", "https:");
    }

    @Test
    void assertionIsValidForConfiguredTimes() {
        settings.put(ASSERTION + "claim.exp.seconds", "700");
        settings.put(ASSERTION + "claim.nbf.seconds", "7");

        long now = SimClock.WALL_START_MS / 1000;
        assertThat(sentToken(client()).claims())
                .containsEntry("exp", now + 700)
                .containsEntry("nbf", now - 7);
    }

    @Test
    void decryptsKeyWithPassphrase() throws Exception {
        settings.put(KEY, writeAllowedFile("locked.pem", encryptedPem(rsa, "secret")));
        settings.put(ASSERTION + "private.key.passphrase", "secret");

        assertThat(sentToken(client()).header()).containsEntry("alg", "RS256");
    }

    @Test
    void sendsClientSecret() {
        settings.remove(ASSERTION + "claim.iss");
        settings.put(OAUTH + "client.credentials.client.id", "id");
        settings.put(OAUTH + "client.credentials.client.secret", "secret");

        assertNoToken(client(), "status 401");

        assertThat(provider.request().authorization()).isEqualTo("Basic aWQ6c2VjcmV0");
    }
}
