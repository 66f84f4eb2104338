package dev.odradek.broker.security.sasl.oauth;

import dev.odradek.broker.security.sasl.mechanism.UserPassword;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The way in which this node authenticates to a token endpoint. Source: RFC 6749 section 4.4, RFC
/// 7523 section 2; Kafka 4.3.1 ClientSecretRequestFormatter, ClientAssertionRequestFormatter,
/// JwtBearerRequestFormatter.
sealed interface Grant {
    /// Returns the form fields of the request, not yet encoded. The caller may add more.
    ///
    /// @throws IOException if the fields cannot be created; the message is meant for operators
    Map<String, String> form() throws IOException;

    default Map<String, String> headers() {
        return Map.of();
    }

    /// The client credentials grant with a client ID and secret.
    record ClientSecret(UserPassword client) implements Grant {
        @Override
        public Map<String, String> form() {
            return fields("grant_type", "client_credentials");
        }

        @Override
        public Map<String, String> headers() {
            byte[] credentials =
                    (client.user() + ":" + client.password()).getBytes(StandardCharsets.UTF_8);
            return Map.of(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
        }
    }

    /// The client credentials grant with an assertion instead of a secret.
    ///
    /// @param id the client ID, for providers that do not read it from the assertion
    record ClientAssertion(Assertion assertion, @Nullable String id) implements Grant {
        @Override
        public Map<String, String> form() throws IOException {
            Map<String, String> form =
                    fields(
                            "client_assertion_type",
                            "urn:ietf:params:oauth:client-assertion-type:jwt-bearer");
            form.put("client_assertion", assertion.text());
            form.put("grant_type", "client_credentials");
            if (id != null) {
                form.put("client_id", id);
            }
            return form;
        }
    }

    /// The JWT bearer grant: an assertion is exchanged for the token.
    record JwtBearer(Assertion assertion) implements Grant {
        @Override
        public Map<String, String> form() throws IOException {
            Map<String, String> form =
                    fields("grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer");
            form.put("assertion", assertion.text());
            return form;
        }
    }

    private static Map<String, String> fields(String name, String value) {
        var fields = new LinkedHashMap<String, String>();
        fields.put(name, value);
        return fields;
    }
}
