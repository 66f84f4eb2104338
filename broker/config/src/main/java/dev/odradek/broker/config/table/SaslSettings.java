package dev.odradek.broker.config.table;

import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SettingTable;
import dev.odradek.broker.config.setting.Unit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Settings for SASL and its mechanisms.
public final class SaslSettings {
    static final SettingTable TABLE = new SettingTable(Scope.BROKER);

    public static final Setting<List<String>> SASL_ENABLED_MECHANISMS =
            TABLE.listOf("sasl.enabled.mechanisms", "GSSAPI")
                    .distinct()
                    .perBroker()
                    .forSaslListeners()
                    .doc("The SASL mechanisms that clients may use to authenticate.");

    public static final Setting<String> SASL_MECHANISM_INTER_BROKER_PROTOCOL =
            TABLE.stringOf("sasl.mechanism.inter.broker.protocol", "GSSAPI")
                    .perBroker()
                    .forSaslListeners()
                    .doc("The SASL mechanism that brokers use to authenticate to each other.");

    public static final Setting<String> SASL_MECHANISM_CONTROLLER_PROTOCOL =
            TABLE.stringOf("sasl.mechanism.controller.protocol", "GSSAPI")
                    .high()
                    .forSaslListeners()
                    .doc("The SASL mechanism that nodes use to authenticate to controllers.");

    public static final Setting<@Nullable Password> SASL_JAAS_CONFIG =
            TABLE.passwordOrNull("sasl.jaas.config")
                    .perBroker()
                    .forSaslListeners()
                    .doc(
                            "The JAAS login configuration of a listener. Set it with the prefix"
                                    + " listener.name.LISTENER.MECHANISM.");

    public static final Setting<@Nullable String> SASL_CLIENT_CALLBACK_HANDLER_CLASS =
            TABLE.classOrNull("sasl.client.callback.handler.class")
                    .forSaslListeners()
                    .doc(
                            "The AuthenticateCallbackHandler class for the SASL client, used"
                                    + " when this node connects to another node.");

    public static final Setting<@Nullable String> SASL_SERVER_CALLBACK_HANDLER_CLASS =
            TABLE.classOrNull("sasl.server.callback.handler.class")
                    .forSaslListeners()
                    .doc(
                            "The AuthenticateCallbackHandler class that verifies client"
                                    + " credentials. Set it per listener and mechanism.");

    public static final Setting<@Nullable String> SASL_LOGIN_CLASS =
            TABLE.classOrNull("sasl.login.class")
                    .forSaslListeners()
                    .doc("The class that performs this node's JAAS login.");

    public static final Setting<@Nullable String> SASL_LOGIN_CALLBACK_HANDLER_CLASS =
            TABLE.classOrNull("sasl.login.callback.handler.class")
                    .forSaslListeners()
                    .doc(
                            "The AuthenticateCallbackHandler class that is used during this"
                                    + " node's JAAS login, for example to retrieve an OAuth"
                                    + " token.");

    public static final Setting<Integer> SASL_SERVER_MAX_RECEIVE_SIZE =
            TABLE.intOf("sasl.server.max.receive.size", 524_288)
                    .in(Unit.BYTES)
                    .forSaslListeners()
                    .doc(
                            "The maximum size of a message from a client that has not yet"
                                    + " authenticated.");

    public static final Setting<@Nullable String> SASL_KERBEROS_SERVICE_NAME =
            TABLE.stringOrNull("sasl.kerberos.service.name")
                    .perBroker()
                    .forSaslListeners()
                    .doc("The service name in the Kerberos principal of the brokers.");

    public static final Setting<String> SASL_KERBEROS_KINIT_CMD =
            TABLE.stringOf("sasl.kerberos.kinit.cmd", "/usr/bin/kinit")
                    .perBroker()
                    .forSaslListeners()
                    .doc("The path of the Kerberos kinit command.");

    public static final Setting<Double> SASL_KERBEROS_TICKET_RENEW_WINDOW_FACTOR =
            TABLE.doubleOf("sasl.kerberos.ticket.renew.window.factor", 0.8)
                    .perBroker()
                    .forSaslListeners()
                    .doc(
                            "The fraction of a Kerberos ticket's lifetime after which it is"
                                    + " renewed.");

    public static final Setting<Double> SASL_KERBEROS_TICKET_RENEW_JITTER =
            TABLE.doubleOf("sasl.kerberos.ticket.renew.jitter", 0.05)
                    .perBroker()
                    .forSaslListeners()
                    .doc(
                            "The maximum random fraction of the lifetime that is added to the"
                                    + " renewal time of a Kerberos ticket.");

    public static final Setting<Long> SASL_KERBEROS_MIN_TIME_BEFORE_RELOGIN =
            TABLE.longOf("sasl.kerberos.min.time.before.relogin", 60_000)
                    .whenNotPositive(1_000L)
                    .in(Unit.MILLISECONDS)
                    .perBroker()
                    .forSaslListeners()
                    .doc("The minimum time between two attempts to renew the Kerberos login.");

    public static final Setting<List<String>> SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES =
            TABLE.listOf("sasl.kerberos.principal.to.local.rules", "DEFAULT")
                    .distinct()
                    .perBroker()
                    .forSaslListeners()
                    .doc(
                            "The rules that map Kerberos principal names to short user names."
                                    + " The first matching rule applies.");

    public static final Setting<Double> SASL_LOGIN_REFRESH_WINDOW_FACTOR =
            TABLE.doubleOf("sasl.login.refresh.window.factor", 0.8)
                    .perBroker()
                    .forSaslListeners()
                    .doc(
                            "The fraction of a login credential's lifetime after which it is"
                                    + " refreshed.");

    public static final Setting<Double> SASL_LOGIN_REFRESH_WINDOW_JITTER =
            TABLE.doubleOf("sasl.login.refresh.window.jitter", 0.05)
                    .perBroker()
                    .forSaslListeners()
                    .doc(
                            "The maximum random fraction of the lifetime that is added to the"
                                    + " refresh time of a login credential.");

    public static final Setting<Short> SASL_LOGIN_REFRESH_MIN_PERIOD_SECONDS =
            TABLE.shortOf("sasl.login.refresh.min.period.seconds", 60)
                    .in(Unit.SECONDS)
                    .perBroker()
                    .forSaslListeners()
                    .doc("The minimum time to wait before a login credential is refreshed.");

    public static final Setting<Short> SASL_LOGIN_REFRESH_BUFFER_SECONDS =
            TABLE.shortOf("sasl.login.refresh.buffer.seconds", 300)
                    .in(Unit.SECONDS)
                    .perBroker()
                    .forSaslListeners()
                    .doc(
                            "The time that should remain before a login credential expires when"
                                    + " it is refreshed.");

    public static final Setting<@Nullable Integer> SASL_LOGIN_CONNECT_TIMEOUT_MS =
            TABLE.intOrNull("sasl.login.connect.timeout.ms")
                    .in(Unit.MILLISECONDS)
                    .low()
                    .forSaslListeners()
                    .doc("The timeout for connecting to the OAuth provider during login.");

    public static final Setting<@Nullable Integer> SASL_LOGIN_READ_TIMEOUT_MS =
            TABLE.intOrNull("sasl.login.read.timeout.ms")
                    .in(Unit.MILLISECONDS)
                    .low()
                    .forSaslListeners()
                    .doc(
                            "The timeout for reading the OAuth provider's response during"
                                    + " login.");

    public static final Setting<Long> SASL_LOGIN_RETRY_BACKOFF_MS =
            TABLE.longOf("sasl.login.retry.backoff.ms", 100)
                    .whenNotPositive(1L)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .forSaslListeners()
                    .doc(
                            "The initial backoff before a failed login at the OAuth provider is"
                                    + " retried.");

    public static final Setting<Long> SASL_LOGIN_RETRY_BACKOFF_MAX_MS =
            TABLE.longOf("sasl.login.retry.backoff.max.ms", 10_000)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .forSaslListeners()
                    .doc(
                            "The maximum backoff before a failed login at the OAuth provider is"
                                    + " retried.");

    public static final Setting<String> SASL_OAUTHBEARER_SCOPE_CLAIM_NAME =
            TABLE.stringOf("sasl.oauthbearer.scope.claim.name", "scope")
                    .low()
                    .forSaslListeners()
                    .doc("The name of the JWT claim that contains the scope.");

    public static final Setting<String> SASL_OAUTHBEARER_SUB_CLAIM_NAME =
            TABLE.stringOf("sasl.oauthbearer.sub.claim.name", "sub")
                    .low()
                    .forSaslListeners()
                    .doc("The name of the JWT claim that contains the subject.");

    public static final Setting<@Nullable String> SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL =
            TABLE.stringOrNull("sasl.oauthbearer.token.endpoint.url")
                    .forSaslListeners()
                    .doc(
                            "The URL of the OAuth provider's token endpoint, from which this"
                                    + " node retrieves its access tokens.");

    public static final Setting<@Nullable String> SASL_OAUTHBEARER_JWKS_ENDPOINT_URL =
            TABLE.stringOrNull("sasl.oauthbearer.jwks.endpoint.url")
                    .forSaslListeners()
                    .doc(
                            "The URL of the JSON Web Key Set (JWKS) whose keys verify token"
                                    + " signatures.");

    public static final Setting<Long> SASL_OAUTHBEARER_JWKS_ENDPOINT_REFRESH_MS =
            TABLE.longOf("sasl.oauthbearer.jwks.endpoint.refresh.ms", 3_600_000)
                    .whenNotPositive(1_000L)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .forSaslListeners()
                    .doc("How often the JWKS is refreshed.");

    public static final Setting<Long> SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MS =
            TABLE.longOf("sasl.oauthbearer.jwks.endpoint.retry.backoff.ms", 100)
                    .whenNotPositive(1L)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .forSaslListeners()
                    .doc("The initial backoff before a failed JWKS retrieval is retried.");

    public static final Setting<Long> SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MAX_MS =
            TABLE.longOf("sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms", 10_000)
                    .in(Unit.MILLISECONDS)
                    .low()
                    .forSaslListeners()
                    .doc("The maximum backoff before a failed JWKS retrieval is retried.");

    public static final Setting<Integer> SASL_OAUTHBEARER_CLOCK_SKEW_SECONDS =
            TABLE.intOf("sasl.oauthbearer.clock.skew.seconds", 30)
                    .in(Unit.SECONDS)
                    .low()
                    .forSaslListeners()
                    .doc(
                            "The clock difference between the token issuer and the broker that"
                                    + " is tolerated when tokens are validated.");

    public static final Setting<List<String>> SASL_OAUTHBEARER_EXPECTED_AUDIENCE =
            TABLE.listOf("sasl.oauthbearer.expected.audience")
                    .distinct()
                    .high()
                    .forSaslListeners()
                    .doc(
                            "The accepted audiences. A token's aud claim must contain at least"
                                    + " one of them.");

    public static final Setting<@Nullable String> SASL_OAUTHBEARER_EXPECTED_ISSUER =
            TABLE.stringOrNull("sasl.oauthbearer.expected.issuer")
                    .high()
                    .forSaslListeners()
                    .doc("The issuer that a token's iss claim must match.");

    public static final Setting<Boolean> SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE =
            TABLE.booleanOf("sasl.oauthbearer.allow.unverified.audience", false)
                    .forSaslListeners()
                    .doc(
                            "Whether tokens for any audience are accepted if no expected audience is set. Otherwise only tokens without an audience are, and the node logs a warning.");

    public static final Setting<Boolean> SASL_OAUTHBEARER_ALLOW_UNVERIFIED_ISSUER =
            TABLE.booleanOf("sasl.oauthbearer.allow.unverified.issuer", false)
                    .forSaslListeners()
                    .doc(
                            "Confirms that tokens of any issuer are accepted if no expected issuer is set. Otherwise the node accepts them too, but logs a warning.");

    public static final Setting<String> SASL_OAUTHBEARER_JWT_RETRIEVER_CLASS =
            TABLE.classOf(
                            "sasl.oauthbearer.jwt.retriever.class",
                            "org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever")
                    .forSaslListeners()
                    .doc("The JwtRetriever class that obtains access tokens.");

    public static final Setting<String> SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS =
            TABLE.classOf(
                            "sasl.oauthbearer.jwt.validator.class",
                            "org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator")
                    .forSaslListeners()
                    .doc("The JwtValidator class that validates access tokens.");

    public static final Setting<@Nullable String> SASL_OAUTHBEARER_SCOPE =
            TABLE.stringOrNull("sasl.oauthbearer.scope")
                    .forSaslListeners()
                    .doc("The scope that this node requests for its access tokens.");

    public static final Setting<@Nullable String> SASL_OAUTHBEARER_CLIENT_CREDENTIALS_CLIENT_ID =
            TABLE.stringOrNull("sasl.oauthbearer.client.credentials.client.id")
                    .forSaslListeners()
                    .doc(
                            "The client ID with which this node requests tokens through the"
                                    + " client credentials grant.");

    public static final Setting<@Nullable Password>
            SASL_OAUTHBEARER_CLIENT_CREDENTIALS_CLIENT_SECRET =
                    TABLE.passwordOrNull("sasl.oauthbearer.client.credentials.client.secret")
                            .forSaslListeners()
                            .doc(
                                    "The client secret with which this node requests tokens"
                                            + " through the client credentials grant.");

    public static final Setting<String> SASL_OAUTHBEARER_ASSERTION_ALGORITHM =
            TABLE.stringOf("sasl.oauthbearer.assertion.algorithm", "RS256")
                    .oneOfInAnyCase("ES256", "RS256")
                    .forSaslListeners()
                    .doc(
                            "The algorithm that signs the JWT assertions with which this node"
                                    + " requests tokens.");

    public static final Setting<@Nullable String> SASL_OAUTHBEARER_ASSERTION_CLAIM_AUD =
            TABLE.stringOrNull("sasl.oauthbearer.assertion.claim.aud")
                    .forSaslListeners()
                    .doc("The audience (aud) claim of generated JWT assertions.");

    public static final Setting<@Nullable String> SASL_OAUTHBEARER_ASSERTION_CLAIM_ISS =
            TABLE.stringOrNull("sasl.oauthbearer.assertion.claim.iss")
                    .forSaslListeners()
                    .doc("The issuer (iss) claim of generated JWT assertions.");

    public static final Setting<@Nullable String> SASL_OAUTHBEARER_ASSERTION_CLAIM_SUB =
            TABLE.stringOrNull("sasl.oauthbearer.assertion.claim.sub")
                    .forSaslListeners()
                    .doc("The subject (sub) claim of generated JWT assertions.");

    public static final Setting<Integer> SASL_OAUTHBEARER_ASSERTION_CLAIM_EXP_SECONDS =
            TABLE.intOf("sasl.oauthbearer.assertion.claim.exp.seconds", 300)
                    .between(0, 86_400)
                    .in(Unit.SECONDS)
                    .low()
                    .forSaslListeners()
                    .doc(
                            "How long a generated JWT assertion remains valid; sets its exp"
                                    + " claim.");

    public static final Setting<Integer> SASL_OAUTHBEARER_ASSERTION_CLAIM_NBF_SECONDS =
            TABLE.intOf("sasl.oauthbearer.assertion.claim.nbf.seconds", 60)
                    .between(0, 3600)
                    .in(Unit.SECONDS)
                    .low()
                    .forSaslListeners()
                    .doc(
                            "How long before its creation a generated JWT assertion becomes"
                                    + " valid; sets its nbf claim.");

    public static final Setting<Boolean> SASL_OAUTHBEARER_ASSERTION_CLAIM_JTI_INCLUDE =
            TABLE.booleanOf("sasl.oauthbearer.assertion.claim.jti.include", false)
                    .forSaslListeners()
                    .doc("Whether generated JWT assertions include a unique ID (jti) claim.");

    public static final Setting<@Nullable String> SASL_OAUTHBEARER_ASSERTION_FILE =
            TABLE.stringOrNull("sasl.oauthbearer.assertion.file")
                    .forSaslListeners()
                    .doc("The file that contains a pre-generated JWT assertion.");

    public static final Setting<@Nullable String> SASL_OAUTHBEARER_ASSERTION_TEMPLATE_FILE =
            TABLE.stringOrNull("sasl.oauthbearer.assertion.template.file")
                    .forSaslListeners()
                    .doc(
                            "The file that contains headers and claims to include in generated"
                                    + " JWT assertions.");

    public static final Setting<@Nullable String> SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_FILE =
            TABLE.stringOrNull("sasl.oauthbearer.assertion.private.key.file")
                    .forSaslListeners()
                    .doc("The file that contains the private key for signing JWT assertions.");

    public static final Setting<@Nullable Password>
            SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_PASSPHRASE =
                    TABLE.passwordOrNull("sasl.oauthbearer.assertion.private.key.passphrase")
                            .forSaslListeners()
                            .doc(
                                    "The passphrase of the key in"
                                            + " sasl.oauthbearer.assertion.private.key.file.");

    private SaslSettings() {}
}
