package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.SaslSettings;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.JaasEntry;
import dev.odradek.broker.security.sasl.mechanism.KafkaClasses;
import dev.odradek.broker.security.sasl.mechanism.ServerMechanism;
import dev.odradek.broker.security.tls.ExternalTlsSocketFactory;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Sets up the built-in OAUTHBEARER mechanism from the settings of one listener. `SaslPlugins` has
/// already verified that they name no custom class.
///
/// @param entries the listener's JAAS configuration
/// @param queue refreshes the issuer's keys and the node's token
public record OAuthSetup(
        BrokerConfig config,
        String listener,
        List<JaasEntry> entries,
        Disk disk,
        Clock clock,
        TaskQueue queue) {
    public static final String MECHANISM = "OAUTHBEARER";

    /// Prefix of the JAAS options from which Kafka's default login handler builds a token.
    public static final String UNSECURED_LOGIN_OPTIONS = "unsecuredLogin";

    private static final int DEFAULT_TIMEOUT_MS = 10_000;

    /// The lower bound for the configured maximum backoff. Retries never stop, so a backoff of 0
    /// would flood a provider that is down.
    private static final long MAX_BACKOFF_FLOOR_MS = 100;

    /// Returns the server mechanism. Unlike in Kafka, a listener accepts unsigned tokens only if it
    /// explicitly configures the unsecured validator callback handler, and has no JWKS URL.
    ///
    /// @throws InvalidSettingException if tokens cannot be validated with these settings
    public ServerMechanism server() {
        String handler = get(SaslSettings.SASL_SERVER_CALLBACK_HANDLER_CLASS);
        if (handler != null && handler.equals(KafkaClasses.UNSECURED_VALIDATOR_HANDLER)) {
            new SignatureRequirement(config, listener)
                    .rejectUnverifying(SaslSettings.SASL_SERVER_CALLBACK_HANDLER_CLASS, handler);
            return new OAuthServer(UnsecuredTokenValidator.of(entries, listener), clock);
        }
        Setting<@Nullable String> urlSetting = SaslSettings.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL;
        String url = get(urlSetting);
        if (url == null || url.isBlank()) {
            throw new InvalidSettingException(
                    "Missing configuration "
                            + urlSetting
                            + " for listener "
                            + listener
                            + ": without the issuer's keys any client could forge a token; to allow"
                            + " that, set "
                            + SaslSettings.SASL_SERVER_CALLBACK_HANDLER_CLASS
                            + "="
                            + KafkaClasses.UNSECURED_VALIDATOR_HANDLER);
        }
        if (handler == null) {
            rejectUnsecuredValidation();
        }
        String issuer = get(SaslSettings.SASL_OAUTHBEARER_EXPECTED_ISSUER);
        var keys =
                new IssuerKeys(
                        resource(urlSetting.name(), url),
                        queue,
                        clock,
                        get(SaslSettings.SASL_OAUTHBEARER_JWKS_ENDPOINT_REFRESH_MS),
                        backoff(
                                SaslSettings.SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MS,
                                SaslSettings.SASL_OAUTHBEARER_JWKS_ENDPOINT_RETRY_BACKOFF_MAX_MS));
        return new OAuthServer(
                new SignedTokenValidator(
                        keys,
                        issuer == null || issuer.isBlank() ? null : issuer,
                        get(SaslSettings.SASL_OAUTHBEARER_EXPECTED_AUDIENCE),
                        get(SaslSettings.SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE),
                        get(SaslSettings.SASL_OAUTHBEARER_CLOCK_SKEW_SECONDS),
                        get(SaslSettings.SASL_OAUTHBEARER_SUB_CLAIM_NAME),
                        get(SaslSettings.SASL_OAUTHBEARER_SCOPE_CLAIM_NAME)),
                clock);
    }

    /// Rejects a JWKS URL that is combined with settings for unverified tokens. Without an explicit
    /// server callback handler, the two contradict each other, and one of them would have to be
    /// ignored.
    private void rejectUnsecuredValidation() {
        Set<String> conflicts = new TreeSet<>(JaasEntry.options(entries, "").keySet());
        conflicts.retainAll(UnsecuredTokenValidator.OPTIONS);
        if (!conflicts.isEmpty()) {
            throw new InvalidSettingException(
                    ("Listener %s has both %s and settings for unverified tokens (%s): remove"
                                    + " these settings, or select a handler with %s")
                            .formatted(
                                    listener,
                                    SaslSettings.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL,
                                    String.join(", ", conflicts),
                                    SaslSettings.SASL_SERVER_CALLBACK_HANDLER_CLASS));
        }
    }

    /// Returns the client side.
    ///
    /// @param random must be cryptographically secure
    /// @throws InvalidSettingException if the settings specify no token source
    public ClientMechanism client(RandomGenerator random) {
        var token =
                new RefreshingToken(
                        new TokenSetup(this, entries, random).source(),
                        new RefreshSchedule(
                                get(SaslSettings.SASL_LOGIN_REFRESH_WINDOW_FACTOR),
                                get(SaslSettings.SASL_LOGIN_REFRESH_WINDOW_JITTER),
                                get(SaslSettings.SASL_LOGIN_REFRESH_MIN_PERIOD_SECONDS) * 1000L,
                                get(SaslSettings.SASL_LOGIN_REFRESH_BUFFER_SECONDS) * 1000L),
                        backoff(
                                SaslSettings.SASL_LOGIN_RETRY_BACKOFF_MS,
                                SaslSettings.SASL_LOGIN_RETRY_BACKOFF_MAX_MS),
                        queue,
                        clock,
                        random);
        return new OAuthClient(token, OAuthExtensions.of(entries, listener));
    }

    private ExponentialBackoff backoff(Setting<Long> initialMs, Setting<Long> maxMs) {
        return new ExponentialBackoff(get(initialMs), Math.max(get(maxMs), MAX_BACKOFF_FLOOR_MS));
    }

    /// @param setting the name of the setting that holds the URL, for error messages
    OAuthResource resource(String setting, String text) {
        URI url = OAuthResource.allowedUrl(setting, text);
        return new OAuthResource(
                url,
                disk,
                new OAuthHttpClient(
                        timeoutMs(SaslSettings.SASL_LOGIN_CONNECT_TIMEOUT_MS),
                        timeoutMs(SaslSettings.SASL_LOGIN_READ_TIMEOUT_MS),
                        "https".equalsIgnoreCase(url.getScheme()) ? tls() : null));
    }

    private int timeoutMs(Setting<@Nullable Integer> setting) {
        return Objects.requireNonNullElse(get(setting), DEFAULT_TIMEOUT_MS);
    }

    /// Returns a socket factory for the `ssl.*` options of the JAAS entry, or null if it has none.
    private @Nullable SSLSocketFactory tls() {
        Map<String, String> options = JaasEntry.options(entries, "ssl.");
        try {
            return options.isEmpty()
                    ? null
                    : ExternalTlsSocketFactory.of(config, listener, options, disk, clock.wallMs());
        } catch (InvalidSettingException e) {
            throw new InvalidSettingException(
                    "Invalid JAAS option for the connection to the OAuth provider: " + e.line());
        }
    }

    /// Returns the value of a setting for the mechanism, falling back to the listener and then to
    /// the node.
    <T extends @Nullable Object> T get(Setting<T> setting) {
        return get(config, listener, setting);
    }

    /// Like [#get(Setting)], for any listener.
    public static <T extends @Nullable Object> T get(
            BrokerConfig config, String listener, Setting<T> setting) {
        var own = config.getForMechanism(listener, MECHANISM, setting);
        return own == null ? config.getForListener(listener, setting) : own;
    }
}
