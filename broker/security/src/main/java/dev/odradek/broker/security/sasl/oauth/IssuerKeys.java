package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.setting.InvalidSettingException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.security.Key;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.VerificationJwkSelector;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwx.JsonWebStructure;
import org.jose4j.keys.resolvers.VerificationKeyResolver;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Selects the key that verifies a token from the issuer's JSON Web Key Set (JWKS). A JWKS from an
/// HTTP or HTTPS URL is refreshed periodically, and a JWKS file is read for each token. If a read
/// fails, the previous keys stay in use. Source: RFC 7517; Kafka 4.3.1 RefreshingHttpsJwks,
/// JwksFileVerificationKeyResolver.
///
/// May be used on any thread except an event loop. Refreshes from a URL run on the task queue that
/// is passed to the constructor.
final class IssuerKeys implements VerificationKeyResolver {
    private static final Logger log = LoggerFactory.getLogger(IssuerKeys.class);
    private static final RateLimitedLog failures = RateLimitedLog.forFailures(log);

    /// The period in which each unknown key ID triggers at most one refresh. A client that still
    /// uses a retired key therefore does not delay the refresh for a new key.
    private static final long EARLY_REFRESH_PERIOD_MS = 10_000;

    /// The limit for each period, because any client can send tokens with unknown key IDs.
    private static final int EARLY_REFRESHES_MAX = 4;

    private static final int FIRST_READ_ATTEMPTS = 4;

    private final OAuthResource source;
    private final TaskQueue queue;
    private final Clock clock;
    private final long refreshMs;
    private final ExponentialBackoff backoff;
    private volatile KeySet last;

    // Guarded by this.

    private final Set<String> unknownKeyIds = new HashSet<>();
    private long periodStartMs;

    private record KeySet(List<JsonWebKey> keys, String text) {}

    /// Loads the initial keys.
    ///
    /// @param queue runs the refreshes
    /// @param refreshMs `sasl.oauthbearer.jwks.endpoint.refresh.ms`
    /// @param backoff the backoff after failures, from
    ///   `sasl.oauthbearer.jwks.endpoint.retry.backoff.ms` and its maximum
    /// @throws InvalidSettingException if the keys cannot be read, because no client could
    ///   authenticate
    IssuerKeys(
            OAuthResource source,
            TaskQueue queue,
            Clock clock,
            long refreshMs,
            ExponentialBackoff backoff) {
        this.source = source;
        this.queue = queue;
        this.clock = clock;
        this.refreshMs = refreshMs;
        this.backoff = backoff;
        this.periodStartMs = clock.monotonicMs();
        try {
            this.last = firstRead();
        } catch (IOException | IllegalArgumentException e) {
            throw InvalidSettingException.external(
                    "Failed to read the JWKS from "
                            + source
                            + " (sasl.oauthbearer.jwks.endpoint.url): "
                            + e.getMessage());
        }
        if (!source.isFile()) {
            queue.schedule(refreshMs, this::refresh);
        }
    }

    @Override
    public Key resolveKey(JsonWebSignature token, List<JsonWebStructure> enclosing)
            throws UnresolvableKeyException {
        JsonWebKey key;
        try {
            key =
                    new VerificationJwkSelector()
                            .selectWithVerifySignatureDisambiguate(token, current());
        } catch (JoseException e) {
            throw new UnresolvableKeyException(e.getMessage(), e);
        }
        if (key == null) {
            refreshEarly(Objects.toString(token.getKeyIdHeaderValue(), ""));
            throw new UnresolvableKeyException(
                    "the issuer has no signing key with id %s for algorithm %s"
                            .formatted(
                                    token.getKeyIdHeaderValue(), token.getAlgorithmHeaderValue()));
        }
        return key.getKey();
    }

    private List<JsonWebKey> current() {
        if (source.isFile()) {
            try {
                String text = source.get();
                if (!text.equals(last.text())) {
                    last = parse(text);
                }
            } catch (IOException | IllegalArgumentException e) {
                logFailure(e);
            }
        }
        return last.keys();
    }

    /// Refreshes the keys early, because the issuer may have rotated them.
    private void refreshEarly(String keyId) {
        if (!source.isFile() && admitEarlyRefresh(keyId)) {
            queue.offer(() -> {
                try {
                    last = read();
                } catch (IOException | IllegalArgumentException e) {
                    logFailure(e);
                }
            });
        }
    }

    private synchronized boolean admitEarlyRefresh(String keyId) {
        long nowMs = clock.monotonicMs();
        if (nowMs - periodStartMs >= EARLY_REFRESH_PERIOD_MS) {
            periodStartMs = nowMs;
            unknownKeyIds.clear();
        }
        return unknownKeyIds.size() < EARLY_REFRESHES_MAX && unknownKeyIds.add(keyId);
    }

    private void refresh() {
        long waitMs = refreshMs;
        try {
            last = read();
            backoff.onSuccess();
        } catch (IOException | IllegalArgumentException e) {
            logFailure(e);
            waitMs = backoff.onFailure();
        }
        queue.schedule(waitMs, this::refresh);
    }

    /// Retries failures other than timeouts, because a failure here prevents the node from
    /// starting.
    private KeySet firstRead() throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return read();
            } catch (IOException e) {
                if (attempt == FIRST_READ_ATTEMPTS || e instanceof SocketTimeoutException) {
                    throw e;
                }
                log.debug("Reading the JWKS from {} failed, retrying", source, e);
            }
        }
    }

    private KeySet read() throws IOException {
        return parse(source.get());
    }

    /// Skips keys that cannot be parsed, as RFC 7517 section 5 recommends.
    private static KeySet parse(String text) throws IOException {
        try {
            return new KeySet(List.copyOf(new JsonWebKeySet(text).getJsonWebKeys()), text);
        } catch (JoseException | ClassCastException _) {
            // The parser's message may quote secret keys.
            throw new IOException("it is not a JSON Web Key Set");
        }
    }

    private void logFailure(Exception e) {
        failures.error("Reading the JWKS from " + source + " failed, keeping the previous keys", e);
    }
}
