package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.base.json.Json;
import dev.odradek.broker.config.setting.UrlText;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Sends blocking requests to an OAuth provider. Redirects are followed if they keep the scheme, as
/// in Kafka. A redirect to another host or port never receives the `Authorization` header or the
/// form body, which may hold a client assertion.
///
/// @param connectMs `sasl.login.connect.timeout.ms`
/// @param readMs `sasl.login.read.timeout.ms`
/// @param tls the socket factory for HTTPS; null for the JVM's defaults
record OAuthHttpClient(int connectMs, int readMs, @Nullable SSLSocketFactory tls) {
    private static final int MAX_BODY_BYTES = 1024 * 1024;
    private static final int MAX_ERROR_BYTES = 4096;
    private static final int MAX_REDIRECTS = 20;

    /// Redirect status codes: `REPEATING` repeats the request at the new URL, and `TO_GET` turns it
    /// into a GET. Source: RFC 9110 section 15.4.
    private static final Set<Integer> REPEATING = Set.of(307, 308);

    private static final Set<Integer> TO_GET = Set.of(301, 302, 303);

    /// @param form null for a GET
    private record Request(URI url, Map<String, String> headers, @Nullable String form) {
        Request redirected(int status, @Nullable String location) throws IOException {
            URI target = resolve(location);
            if (!url.getScheme().equalsIgnoreCase(target.getScheme()) || target.getHost() == null) {
                throw failure(
                        url,
                        "redirects to "
                                + UrlText.shown(target)
                                + ", which is not a URL of the same scheme");
            }
            var kept = new HashMap<>(headers);
            if (!target.getHost().equalsIgnoreCase(url.getHost())
                    || target.getPort() != url.getPort()) {
                if (form != null && REPEATING.contains(status)) {
                    throw failure(
                            url,
                            "redirects to "
                                    + UrlText.shown(target)
                                    + ", and credentials are not sent to another host or port: configure that URL instead");
                }
                kept.remove("Authorization");
            }
            return new Request(target, kept, REPEATING.contains(status) ? form : null);
        }

        private URI resolve(@Nullable String location) throws IOException {
            if (location == null) {
                throw failure(url, "redirects without a Location header");
            }
            try {
                return url.resolve(location);
            } catch (IllegalArgumentException _) {
                throw failure(url, "redirects to an invalid URL");
            }
        }
    }

    String get(URI url) throws IOException {
        return send(new Request(url, Map.of(), null));
    }

    /// @param form the URL-encoded request body
    String post(URI url, Map<String, String> headers, String form) throws IOException {
        return send(new Request(url, headers, form));
    }

    private String send(Request first) throws IOException {
        Request request = first;
        for (int redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
            var connection = (HttpURLConnection) request.url().toURL().openConnection();
            try {
                int status = send(request, connection);
                if (!REPEATING.contains(status) && !TO_GET.contains(status)) {
                    return body(request.url(), status, connection);
                }
                request = request.redirected(status, connection.getHeaderField("Location"));
            } finally {
                connection.disconnect();
            }
        }
        throw failure(first.url(), "redirects more than " + MAX_REDIRECTS + " times");
    }

    /// @return the status of the response
    private int send(Request request, HttpURLConnection connection) throws IOException {
        if (tls != null && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(tls);
        }
        connection.setConnectTimeout(connectMs);
        connection.setReadTimeout(readMs);
        connection.setInstanceFollowRedirects(false);
        request.headers().forEach(connection::setRequestProperty);
        String form = request.form();
        if (form != null) {
            connection.setRequestMethod("POST");
            connection.setDoOutput(true);
            try (var out = connection.getOutputStream()) {
                out.write(form.getBytes(StandardCharsets.UTF_8));
            }
        }
        return connection.getResponseCode();
    }

    private static String body(URI url, int status, HttpURLConnection connection)
            throws IOException {
        if (status != HttpURLConnection.HTTP_OK && status != HttpURLConnection.HTTP_CREATED) {
            throw failure(url, "responded with status " + status + error(connection));
        }
        try (InputStream in = connection.getInputStream()) {
            byte[] body = in.readNBytes(MAX_BODY_BYTES + 1);
            if (body.length > MAX_BODY_BYTES) {
                throw failure(url, "responded with more than " + MAX_BODY_BYTES + " bytes");
            }
            return new String(body, StandardCharsets.UTF_8);
        }
    }

    private static IOException failure(URI url, String problem) {
        return new IOException(UrlText.shown(url) + " " + problem);
    }

    /// The description in an error response, or an empty string. Source: RFC 6749 section 5.2.
    private static String error(HttpURLConnection connection) throws IOException {
        try (InputStream in = connection.getErrorStream()) {
            if (in == null) {
                return "";
            }
            Map<String, Object> fields =
                    Json.object(new String(in.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8));
            return Stream.of("error", "error_description")
                    .filter(fields::containsKey)
                    .map(name -> ": " + fields.get(name))
                    .collect(Collectors.joining());
        } catch (IllegalArgumentException _) {
            return ""; // The body is not JSON. It may be the error page of a proxy.
        }
    }
}
