package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.base.json.Json;
import dev.odradek.base.time.Clock;
import dev.odradek.wire.json.JsonText;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Creates assertions that this node signs itself. Claims from the template override those from the
/// settings, and the claims generated for each assertion override both. Source: RFC 7523 section 3;
/// Kafka 4.3.1 LayeredAssertionJwtTemplate.
///
/// @param claims `sasl.oauthbearer.assertion.claim.*`, by claim name
/// @param template `sasl.oauthbearer.assertion.template.file`: `{"header": {}, "payload": {}}`
/// @param ids generates the `jti` claim; null to omit it
record SignedAssertion(
        AssertionKey key,
        Map<String, String> claims,
        @Nullable OAuthFile template,
        Validity validity,
        @Nullable RandomGenerator ids,
        Clock clock)
        implements Assertion {

    /// The validity period of an assertion, before and after its creation time.
    record Validity(int beforeSeconds, int afterSeconds) {}

    SignedAssertion {
        claims = Map.copyOf(claims);
    }

    @Override
    public String text() throws IOException {
        var header = new LinkedHashMap<String, Object>();
        var payload = new LinkedHashMap<String, Object>(claims);
        if (template != null) {
            fill(template, header, payload);
        }
        header.put("alg", key.algorithm());
        header.put("typ", "JWT");
        long nowSeconds = clock.wallMs() / 1000;
        payload.put("iat", nowSeconds);
        payload.put("exp", nowSeconds + validity.afterSeconds());
        payload.put("nbf", nowSeconds - validity.beforeSeconds());
        if (ids != null) {
            payload.put("jti", new UUID(ids.nextLong(), ids.nextLong()));
        }
        return key.sign(json(header), json(payload));
    }

    private static void fill(
            OAuthFile template, Map<String, Object> header, Map<String, Object> payload)
            throws IOException {
        try {
            Map<String, Object> root = Json.object(template.read());
            header.putAll(part(root, "header"));
            payload.putAll(part(root, "payload"));
        } catch (IllegalArgumentException e) {
            throw template.error(String.valueOf(e.getMessage()));
        }
    }

    private static Map<String, Object> part(Map<String, Object> root, String name) {
        var fields = new LinkedHashMap<String, Object>();
        Object part = root.getOrDefault(name, Json.NULL);
        if (part instanceof Map<?, ?> map) {
            map.forEach((field, value) -> fields.put(field.toString(), value));
        } else if (!part.equals(Json.NULL)) {
            throw new IllegalArgumentException("its " + name + " must be a JSON object");
        }
        return fields;
    }

    private static String json(Map<String, Object> fields) {
        var text = new JsonText().open();
        fields.forEach(text::field);
        return text.close().toString();
    }
}
