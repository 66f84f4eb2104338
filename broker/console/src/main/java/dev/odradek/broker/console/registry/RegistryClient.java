package dev.odradek.broker.console.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.odradek.base.json.Json;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Password;
import dev.odradek.broker.config.table.SchemaRegistrySettings;
import dev.odradek.broker.format.DecodingException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Sends blocking GET requests to the registry, and fails over between its URLs. Redirects are
/// never followed, so that requests and credentials reach only the configured hosts.
///
/// Thread-safe.
final class RegistryClient {
    static final int BODY_BYTES_MAX = 2 * 1024 * 1024;
    private static final int CHUNK_BYTES = 8 * 1024;

    private final RateLimitedLog failures =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(RegistryClient.class));
    private final List<String> urls;
    private final @Nullable String authorization;
    private final int timeoutMs;
    private final RegistryTls tls;
    private final Clock clock;

    /// The index of the URL that is tried first.
    private volatile int preferred;

    RegistryClient(BrokerConfig config, RegistryTls tls, Clock clock) {
        this.urls =
                config.get(SchemaRegistrySettings.URL).stream()
                        .map(url -> url.replaceFirst("/+$", ""))
                        .toList();
        this.authorization = authorization(config);
        this.timeoutMs = config.get(SchemaRegistrySettings.TIMEOUT_MS);
        this.tls = tls;
        this.clock = clock;
    }

    private static @Nullable String authorization(BrokerConfig config) {
        Password userInfo = config.get(SchemaRegistrySettings.BASIC_AUTH_USER_INFO);
        if (userInfo != null) {
            return "Basic " + Base64.getEncoder().encodeToString(userInfo.secret().getBytes(UTF_8));
        }
        Password token = config.get(SchemaRegistrySettings.BEARER_AUTH_TOKEN);
        return token == null ? null : "Bearer " + token.secret();
    }

    /// Returns the JSON object at `path`, or null if the registry has none.
    ///
    /// @throws RegistryUnavailableException if every URL failed
    /// @throws DecodingException if this object is forbidden or too large
    @Nullable Map<String, Object> get(String path) throws RegistryUnavailableException {
        int first = preferred;
        for (int attempt = 1; ; attempt++) {
            String url = urls.get((first + attempt - 1) % urls.size());
            try {
                return get(url, path);
            } catch (RegistryUnavailableException e) {
                String cause = e.getCause() == null ? "" : " (" + e.getCause() + ")";
                boolean isLast = attempt == urls.size();
                String next =
                        isLast
                                ? "The console shows raw bytes until a lookup succeeds"
                                : "Trying the next URL";
                failures.warn(
                        url,
                        () ->
                                "Schema lookup at "
                                        + url
                                        + " failed: "
                                        + e.reason()
                                        + cause
                                        + ". "
                                        + next);
                preferred = (first + attempt) % urls.size();
                if (isLast) {
                    tls.reload();
                    throw e;
                }
            }
        }
    }

    private @Nullable Map<String, Object> get(String url, String path)
            throws RegistryUnavailableException {
        long deadlineMs = clock.monotonicMs() + timeoutMs;
        try {
            HttpURLConnection connection = open(url + path);
            try {
                return isFound(connection.getResponseCode()) ? body(connection, deadlineMs) : null;
            } finally {
                connection.disconnect();
            }
        } catch (IOException e) {
            throw new RegistryUnavailableException(describe(e), e);
        } catch (InvalidSettingException e) {
            throw new RegistryUnavailableException(
                    "has invalid TLS settings; see the node's log", e);
        }
    }

    private HttpURLConnection open(String url) throws IOException {
        var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls.sockets());
        }
        // A host that is down must leave time for the others.
        connection.setConnectTimeout(Math.ceilDiv(timeoutMs, urls.size()));
        connection.setReadTimeout(timeoutMs);
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty(
                "Accept", "application/vnd.schemaregistry.v1+json, application/json");
        if (authorization != null) {
            connection.setRequestProperty("Authorization", authorization);
        }
        return connection;
    }

    private static boolean isFound(int status) throws RegistryUnavailableException {
        return switch (status) {
            case 200 -> true;
            case 404 -> false;
            case 401 ->
                    throw new RegistryUnavailableException(
                            "rejected the node's credentials (status 401)", null);
            case 403 -> throw new DecodingException("the registry denies access (status 403)");
            case 301, 302, 303, 307, 308 ->
                    throw new RegistryUnavailableException(
                            "responded with a redirect, which is not followed: configure its"
                                    + " target as the URL",
                            null);
            default ->
                    throw new RegistryUnavailableException("responded with status " + status, null);
        };
    }

    private Map<String, Object> body(HttpURLConnection connection, long deadlineMs)
            throws IOException, RegistryUnavailableException {
        var body = new ByteArrayOutputStream();
        try (InputStream in = connection.getInputStream()) {
            var chunk = new byte[CHUNK_BYTES];
            for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                body.write(chunk, 0, count);
                if (body.size() > BODY_BYTES_MAX) {
                    throw new DecodingException(
                            "the response exceeds " + BODY_BYTES_MAX + " bytes");
                }
                // The read timeout does not limit a response that arrives byte by byte.
                if (clock.monotonicMs() > deadlineMs) {
                    throw new SocketTimeoutException("The response is incomplete");
                }
            }
        }
        try {
            return Json.object(body.toString(UTF_8));
        } catch (IllegalArgumentException e) {
            throw new RegistryUnavailableException("did not respond with JSON: check its URL", e);
        }
    }

    private String describe(IOException failure) {
        return switch (failure) {
            case SocketTimeoutException _ -> "did not respond within " + timeoutMs + " ms";
            case UnknownHostException _ -> "is unreachable: its host name cannot be resolved";
            case ConnectException _ -> "is unreachable: the connection was refused";
            case SSLException _ -> "is unreachable: the TLS handshake failed; see the node's log";
            default -> "is unreachable: the connection failed; see the node's log";
        };
    }
}
