package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.base.json.Json;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An OAuth token endpoint, which issues tokens to authenticated clients. Source: RFC 6749; Kafka
/// 4.3.1 HttpJwtRetriever, JwtResponseParser.
///
/// @param url `sasl.oauthbearer.token.endpoint.url`
/// @param scope `sasl.oauthbearer.scope`; null for the provider's default scope
record TokenEndpoint(OAuthResource url, Grant grant, @Nullable String scope)
        implements TokenSource {
    private static final List<String> TOKEN_FIELDS = List.of("access_token", "id_token");

    @Override
    public String token() throws IOException {
        Map<String, String> form = grant.form();
        if (scope != null) {
            form.put("scope", scope);
        }
        var headers = new HashMap<String, String>(grant.headers());
        headers.put("Content-Type", "application/x-www-form-urlencoded");
        headers.put("Accept", "application/json");
        headers.put("Cache-Control", "no-cache");
        Map<String, Object> response = Json.object(url.post(headers, encoded(form)));
        for (String name : TOKEN_FIELDS) {
            if (response.get(name) instanceof String token && !token.isBlank()) {
                return token.trim();
            }
        }
        throw new IOException("the response contains no " + TOKEN_FIELDS.getFirst());
    }

    private static String encoded(Map<String, String> form) {
        return form.entrySet().stream()
                .map(field ->
                        field.getKey()
                                + "="
                                + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
    }

    @Override
    public String toString() {
        return url.toString();
    }
}
