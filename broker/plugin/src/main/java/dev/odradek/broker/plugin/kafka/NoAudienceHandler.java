package dev.odradek.broker.plugin.kafka;

import static org.apache.kafka.common.config.SaslConfigs.SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE;
import static org.apache.kafka.common.config.SaslConfigs.SASL_OAUTHBEARER_EXPECTED_AUDIENCE;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.security.sasl.oauth.UnverifiedClaims;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a plug-in that uses Kafka's `BrokerJwtValidator` without an expected audience.
///
/// Before Kafka 4.4, that validator then accepted only tokens without an audience. Now it refuses
/// to start unless it may accept every audience. This handler gives it that permission, and rejects
/// the tokens that have an audience itself.
final class NoAudienceHandler implements AuthenticateCallbackHandler {
    private static final Logger log = LoggerFactory.getLogger(NoAudienceHandler.class);
    private static final RateLimitedLog rejections = RateLimitedLog.forFailures(log);

    /// Bounds the search, because the causes of an exception may form a cycle.
    private static final int CAUSES_MAX = 16;

    private final AuthenticateCallbackHandler delegate;
    private final String listener;

    /// @param delegate a handler that is not configured yet
    NoAudienceHandler(AuthenticateCallbackHandler delegate, String listener) {
        this.delegate = delegate;
        this.listener = listener;
    }

    /// Whether a handler could not be configured because Kafka's validator has no expected
    /// audience. Only that reveals whether a plug-in uses the validator; other plug-ins may check
    /// the audience themselves, and must get all tokens.
    static boolean isNeededAfter(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .anyMatch(cause ->
                        cause.toString().contains(SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE));
    }

    /// Returns a copy of the settings with which Kafka's validator needs no expected audience.
    static Map<String, Object> allowingAnyAudience(Map<String, ?> configs, String mechanism) {
        Map<String, Object> copy = new HashMap<>(configs);
        copy.remove(
                ListenerName.saslMechanismPrefix(mechanism)
                        + SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE);
        copy.put(SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE, true);
        return copy;
    }

    @Override
    public void configure(
            Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
        delegate.configure(allowingAnyAudience(configs, mechanism), mechanism, entries);
        log.warn(
                "Listener {} accepts only tokens without an audience, although Kafka's validator logs otherwise, and Kafka 4.4 would refuse to start: set {}, or {}=true",
                listener,
                SASL_OAUTHBEARER_EXPECTED_AUDIENCE,
                SASL_OAUTHBEARER_ALLOW_UNVERIFIED_AUDIENCE);
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            if (callback instanceof OAuthBearerValidatorCallback validation
                    && !UnverifiedClaims.isJwtWithoutAudience(validation.tokenValue())) {
                rejections.warn(
                        "Listener %s rejected a token that is malformed or has an audience, because %s is not set"
                                .formatted(listener, SASL_OAUTHBEARER_EXPECTED_AUDIENCE));
                validation.error("invalid_token", null, null);
            } else {
                delegate.handle(new Callback[] {callback});
            }
        }
    }

    @Override
    public void close() {
        delegate.close();
    }
}
