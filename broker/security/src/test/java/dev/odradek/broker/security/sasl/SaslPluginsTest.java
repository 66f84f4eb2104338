package dev.odradek.broker.security.sasl;

import static dev.odradek.broker.security.sasl.SaslNode.OAUTH_PACKAGE;
import static dev.odradek.broker.security.sasl.SaslNode.PREFIX;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.Provider;
import java.security.Security;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which SASL configurations are delegated to Kafka's classes, and which settings cause a
/// warning.
class SaslPluginsTest {
    private static final String KAFKA = "org.apache.kafka.common.security.";
    private static final Map<String, String> MODULES =
            Map.of(
                    "PLAIN", KAFKA + "plain.PlainLoginModule",
                    "SCRAM-SHA-512", KAFKA + "scram.ScramLoginModule",
                    "OAUTHBEARER", OAUTH_PACKAGE + "OAuthBearerLoginModule",
                    "GSSAPI", "com.sun.security.auth.module.Krb5LoginModule");

    private final Map<String, String> settings = new HashMap<>();

    private static String prefix(String mechanism) {
        return PREFIX + mechanism.toLowerCase(Locale.ROOT) + ".";
    }

    private SaslPlugins plugins(String mechanism, String options) {
        settings.putIfAbsent(
                prefix(mechanism) + "sasl.jaas.config",
                MODULES.get(mechanism) + " required " + options + ";");
        return new SaslPlugins(SaslNode.config(settings), SaslNode.LISTENER, mechanism);
    }

    /// Returns the roles that are delegated to Kafka's classes.
    private static String delegated(SaslPlugins plugins) {
        return ((plugins.usesKafkaServer() ? "server " : "")
                        + (plugins.usesKafkaClient() ? "client " : "")
                        + (plugins.hasCustomLogin() ? "login" : ""))
                .trim();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    PLAIN         | server.callback.handler.class   | plain.Hashes | server
                    PLAIN         | server.callback.handler.class   | plain.internals.PlainServerCallbackHandler | ''
                    PLAIN         | server.callback.handler.class   | authenticator.SaslServerCallbackHandler | server
                    PLAIN         | client.callback.handler.class   | plain.Vault | client
                    PLAIN         | login.class                     | authenticator.DefaultLogin | ''
                    PLAIN         | login.class                     | authenticator.Custom | server client login
                    PLAIN         | jaas.config                     | plain.Ldap required; | server client login
                    SCRAM-SHA-512 | server.callback.handler.class   | scram.Vault | server
                    SCRAM-SHA-512 | login.callback.handler.class    | scram.Vault | client login
                    GSSAPI        | login.class                     | kerberos.KerberosLogin | ''
                    GSSAPI        | login.class                     | kerberos.Custom | server client login
                    OAUTHBEARER   | server.callback.handler.class   | oauthbearer.Custom | server
                    OAUTHBEARER   | login.callback.handler.class    | oauthbearer.Custom | client login
                    OAUTHBEARER   | login.callback.handler.class    | oauthbearer.OAuthBearerLoginCallbackHandler | ''
                    OAUTHBEARER   | login.callback.handler.class    | oauthbearer.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler | client
                    OAUTHBEARER   | oauthbearer.jwt.validator.class | oauthbearer.Custom | server
                    OAUTHBEARER   | oauthbearer.jwt.validator.class | oauthbearer.BrokerJwtValidator | ''
                    OAUTHBEARER   | oauthbearer.jwt.validator.class | oauthbearer.ClientJwtValidator | ''
                    OAUTHBEARER   | oauthbearer.jwt.retriever.class | oauthbearer.Custom | client
                    OAUTHBEARER   | oauthbearer.jwt.retriever.class | oauthbearer.FileJwtRetriever | ''
                    """)
    void recognizesClassesByExactName(
            String mechanism, String setting, String inKafkasPackage, String expected) {
        settings.put(prefix(mechanism) + "sasl." + setting, KAFKA + inKafkasPackage);

        assertThat(delegated(plugins(mechanism, ""))).isEqualTo(expected);
    }

    @Test
    void leavesUnsecuredLoginToKafkaUnlessThereIsATokenEndpoint() {
        assertThat(delegated(plugins("OAUTHBEARER", "unsecuredLoginStringClaim_sub=node")))
                .isEqualTo("client");

        settings.put("sasl.oauthbearer.token.endpoint.url", "file:/token");
        assertThat(delegated(plugins("OAUTHBEARER", ""))).isEmpty();
    }

    @Test
    void leavesCustomTlsEnginesToKafka() {
        assertThat(
                        delegated(
                                plugins(
                                        "OAUTHBEARER",
                                        "ssl.engine.factory.class=com.example.Engines")))
                .isEqualTo("server client");
    }

    @Test
    void leavesMechanismOfASecurityProviderToKafka() {
        settings.put("security.providers", "com.example.Creator");
        assertThat(delegated(plugins("PLAIN", ""))).isEmpty();
        assertThat(delegated(plugins("GSSAPI", ""))).isEmpty();

        var provider = new Provider("custom-plain", "1", "") {};
        provider.put("SaslServerFactory.PLAIN", "com.example.Factory");
        Security.insertProviderAt(provider, 1);
        try {
            assertThat(delegated(plugins("PLAIN", ""))).isEqualTo("server");
        } finally {
            Security.removeProvider(provider.getName());
        }
    }

    @ParameterizedTest
    @CsvSource({"sasl.server.callback.handler.class", "listener.name.clients.sasl.login.class"})
    void warnsOfClassWithoutMechanismPrefix(String setting) {
        settings.put(setting, "com.example.Custom");

        assertThat(SaslWarnings.of(plugins("PLAIN", "")))
                .singleElement()
                .asString()
                .startsWith(setting)
                .contains("set listener.name.clients.plain.sasl.");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    PLAIN         | username=a user_a=b usr_b=c | usr_b
                    PLAIN         | username=a password="b"secret="c" | [hidden]
                    SCRAM-SHA-512 | username=a password=b user_a=b | user_a
                    OAUTHBEARER   | ssl.truststore.type=PEM ssl.truststore.file=a | ssl.truststore.file
                    OAUTHBEARER   | unsecuredLoginStringClaim_sub=a unsecuredValidatorRequiredScope=a | unsecuredValidatorRequiredScope
                    """)
    void warnsOfUnusedJaasOption(String mechanism, String options, String unused) {
        assertThat(SaslWarnings.of(plugins(mechanism, options)))
                .singleElement()
                .asString()
                .endsWith("Kafka: " + unused);
    }

    @ParameterizedTest
    @CsvSource({
        "expected.audience, kafka, any issuer",
        "allow.unverified.audience, true, any issuer",
        "expected.issuer, issuer, without an audience",
        "allow.unverified.issuer, true, without an audience"
    })
    void warnsOfEachUnverifiedClaimWithoutOptOut(String setting, String value, String remaining) {
        settings.put("sasl.oauthbearer.jwks.endpoint.url", "file:/keys");
        assertThat(SaslWarnings.of(plugins("OAUTHBEARER", ""))).hasSize(2);

        settings.put(prefix("OAUTHBEARER") + "sasl.oauthbearer." + setting, value);
        assertThat(SaslWarnings.of(plugins("OAUTHBEARER", "")))
                .singleElement()
                .asString()
                .contains(remaining);
    }

    @ParameterizedTest
    @CsvSource({
        "jwks, http://issuer.example/keys, 1",
        "token, HTTP://issuer.example/token, 1",
        "jwks, https://issuer.example/keys, 0",
        "jwks, http://[::1]:8080/keys, 0"
    })
    void warnsOfRemoteEndpointWithoutTls(String endpoint, String url, int warnings) {
        settings.put("sasl.oauthbearer." + endpoint + ".endpoint.url", url);

        assertThat(SaslWarnings.of(plugins("OAUTHBEARER", "")))
                .filteredOn(warning -> warning.contains("uses HTTP"))
                .hasSize(warnings);
    }
}
