package dev.odradek.broker.plugin.kafka;

import static dev.odradek.broker.security.sasl.SaslNode.OAUTH_PACKAGE;
import static dev.odradek.broker.security.sasl.SaslNode.OAUTH_PREFIX;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.security.sasl.BearerLogin;
import dev.odradek.broker.security.sasl.LoginResult;
import dev.odradek.broker.security.sasl.Sasl;
import dev.odradek.broker.security.sasl.SaslNode;
import dev.odradek.broker.security.sasl.mechanism.KafkaClasses;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.logging.Level;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslServer.OAuthBearerSaslServerFactory;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.example.CustomTokens;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that no combination of Kafka's classes skips the signature on a listener with a JWKS URL.
/// The tokens enter as those of the HTTP port do, through the listener's SASL mechanism.
class ForgedTokensTest {
    private static final String HANDLER = "sasl.server.callback.handler.class";
    private static final String VALIDATOR = "sasl.oauthbearer.jwt.validator.class";
    private static final String KEYS = "sasl.oauthbearer.jwks.endpoint.url";
    private static final String PROVIDER = "forged-tokens-test";
    private static final String VERIFIES = "accepts [signed]";
    private static final String DEFAULT = "";

    private static final String USUAL_HANDLER =
            OAUTH_PACKAGE + "OAuthBearerValidatorCallbackHandler";
    private static final String OLD_HANDLER =
            OAUTH_PACKAGE + "secured.OAuthBearerValidatorCallbackHandler";
    private static final List<String> UNSECURED_HANDLERS =
            List.of(
                    KafkaClasses.UNSECURED_VALIDATOR_HANDLER,
                    CustomTokens.UnsecuredHandler.class.getName());
    private static final List<String> HANDLERS =
            List.of(
                    DEFAULT,
                    USUAL_HANDLER,
                    OLD_HANDLER,
                    CustomTokens.UsualHandler.class.getName(),
                    UNSECURED_HANDLERS.getFirst(),
                    UNSECURED_HANDLERS.getLast());
    private static final String CLIENT_SUBCLASS = CustomTokens.ClientValidator.class.getName();
    private static final List<String> VALIDATORS =
            List.of(
                    DEFAULT,
                    OAUTH_PACKAGE + "DefaultJwtValidator",
                    OAUTH_PACKAGE + "BrokerJwtValidator",
                    KafkaClasses.CLIENT_VALIDATOR,
                    CLIENT_SUBCLASS);
    private static final List<String> PREFIXES = List.of("", SaslNode.PREFIX, OAUTH_PREFIX);

    /// The other reasons for which a listener runs on Kafka's classes.
    enum Extra {
        NONE,
        TLS_ENGINES,
        SECURITY_PROVIDER
    }

    private final Map<String, String> tokens = new TreeMap<>();
    private final Map<String, String> common = new HashMap<>();
    private String url = "";

    @BeforeEach
    void publishKey(@TempDir Path directory) throws Exception {
        PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        url = "file:" + Files.writeString(directory.resolve("k"), new JsonWebKeySet(key).toJson());
        System.setProperty(SaslNode.ALLOWED_URLS, url);
        tokens.put("signed", token(key));
        tokens.put("forged", token(EcJwkGenerator.generateJwk(EllipticCurves.P256)));
        tokens.put("unsigned", token(null));
        common.put("sasl.enabled.mechanisms", "OAUTHBEARER");
        common.put("sasl.oauthbearer.expected.audience", "kafka");
        common.put("sasl.oauthbearer.expected.issuer", "issuer");
        jaasOptions("");
    }

    @AfterEach
    void restoreJvm() {
        System.clearProperty(SaslNode.ALLOWED_URLS);
        Security.removeProvider(PROVIDER);
    }

    @ParameterizedTest
    @EnumSource
    void listenerWithKeysVerifiesSignaturesOrRefusesToStart(Extra extra) {
        add(extra);
        for (String handler : HANDLERS) {
            for (String validator : VALIDATORS) {
                for (String classPrefix : PREFIXES) {
                    for (String keysPrefix : extra == Extra.NONE ? PREFIXES : List.of("")) {
                        Map<String, String> settings = new TreeMap<>();
                        settings.put(classPrefix + HANDLER, handler);
                        settings.put(classPrefix + VALIDATOR, validator);
                        settings.put(keysPrefix + KEYS, url);
                        settings.values().removeIf(DEFAULT::equals);

                        assertThat(outcome(settings))
                                .as("%s", settings)
                                .contains(expected(handler, validator, extra));
                    }
                }
            }
        }
    }

    private static String expected(String handler, String validator, Extra extra) {
        if (handler.equals(OLD_HANDLER)
                && (extra != Extra.NONE || validator.equals(CLIENT_SUBCLASS))) {
            // Kafka 4 no longer has this class.
            return "could not be found";
        }
        if (UNSECURED_HANDLERS.contains(handler)) {
            return HANDLER + "=" + handler + " verifies no signatures";
        }
        return validator.equals(CLIENT_SUBCLASS)
                ? VALIDATOR + "=" + validator + " verifies no signatures"
                : VERIFIES;
    }

    @ParameterizedTest
    @EnumSource
    void clientValidatorDoesNotReplaceKeys(Extra extra) {
        add(extra);

        assertThat(
                        outcome(
                                Map.of(
                                        HANDLER,
                                        USUAL_HANDLER,
                                        VALIDATOR,
                                        KafkaClasses.CLIENT_VALIDATOR)))
                .startsWith("refuses to start")
                .contains(KEYS);
    }

    @Test
    void emptyUrlExemptsUnsecuredListenerFromKeysOfNode() {
        common.put(KEYS, url);
        common.put(OAUTH_PREFIX + HANDLER, KafkaClasses.UNSECURED_VALIDATOR_HANDLER);

        assertThat(outcome(Map.of())).endsWith(OAUTH_PREFIX + KEYS + " to an empty value");
        assertThat(outcome(Map.of(OAUTH_PREFIX + KEYS, ""))).isEqualTo("accepts [unsigned]");
    }

    @Test
    void warnsThatClientValidatorIsNotApplied() {
        try (var log = new CapturedLog(Sasl.class.getName(), Level.WARNING)) {
            assertThat(outcome(Map.of(KEYS, url, VALIDATOR, KafkaClasses.CLIENT_VALIDATOR)))
                    .isEqualTo(VERIFIES);

            assertThat(log.lines()).singleElement().asString().contains("ClientJwtValidator");
        }
    }

    private void add(Extra extra) {
        if (extra == Extra.TLS_ENGINES) {
            jaasOptions("ssl.engine.factory.class=" + DefaultSslEngineFactory.class.getName());
        } else if (extra == Extra.SECURITY_PROVIDER) {
            common.put("security.providers", "org.example.Creator");
            var provider = new Provider(PROVIDER, "1", "") {};
            provider.put(
                    "SaslServerFactory.OAUTHBEARER", OAuthBearerSaslServerFactory.class.getName());
            Security.insertProviderAt(provider, 1);
        }
    }

    private void jaasOptions(String options) {
        common.put(
                OAUTH_PREFIX + "sasl.jaas.config",
                OAUTH_PACKAGE
                        + "OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=node "
                        + options
                        + ";");
    }

    /// Returns the kinds of tokens that a listener accepts, or the reason why it does not start.
    private String outcome(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(common);
        all.putAll(settings);
        var config = SaslNode.config(all);
        var clock = new SimClock();
        var tasks = new SimTasks(clock, new Random(1));
        var client =
                new ConnectionState(
                        "test",
                        SaslNode.LISTENER,
                        ListenerRole.BROKER,
                        InetAddress.getLoopbackAddress(),
                        tasks.queue("loop", 1));
        try (var custom = new KafkaSasl(config);
                var node =
                        new Sasl(
                                config,
                                new RealDisk(),
                                clock,
                                tasks,
                                () -> 1,
                                new Random(1),
                                "cluster",
                                () -> ClusterImage.EMPTY,
                                custom,
                                _ -> null,
                                _ -> {})) {
            var login = Objects.requireNonNull(BearerLogin.of(node.listener(SaslNode.LISTENER)));
            var accepted = new TreeMap<>(tokens);
            accepted.values()
                    .removeIf(token ->
                            login.authenticate(client, token) instanceof LoginResult.Rejected);
            return "accepts " + accepted.keySet();
        } catch (InvalidSettingException e) {
            return "refuses to start: " + e.getMessage();
        }
    }

    /// @param key null for an unsigned token
    private static String token(@Nullable PublicJsonWebKey key) throws JoseException {
        var token = new JsonWebSignature();
        token.setPayload(
                "{\"sub\":\"ann\",\"aud\":\"kafka\",\"iss\":\"issuer\",\"iat\":1,\"exp\":4102444800}");
        token.setAlgorithmConstraints(AlgorithmConstraints.NO_CONSTRAINTS);
        token.setAlgorithmHeaderValue(key == null ? "none" : "ES256");
        token.setKey(key == null ? null : key.getPrivateKey());
        return token.getCompactSerialization();
    }
}
