package dev.odradek.broker.console;

import dev.odradek.broker.console.json.JsonObject;
import dev.odradek.broker.console.json.Refusal;
import dev.odradek.wire.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An HTTP response of the console.
@SuppressWarnings("ArrayRecordComponent") // only carries data and is never compared
record HttpAnswer(int status, Map<String, String> headers, byte[] content) {
    static HttpAnswer of(JsonObject json) {
        return of(200, json, null);
    }

    /// @param cookie the value of `Set-Cookie`, or null to set no cookie
    static HttpAnswer of(int status, JsonObject json, @Nullable String cookie) {
        var headers = new HashMap<String, String>();
        headers.put("Content-Type", "application/json; charset=utf-8");
        headers.put("Cross-Origin-Resource-Policy", "same-origin");
        if (cookie != null) {
            headers.put("Set-Cookie", cookie);
        }
        return new HttpAnswer(status, headers, json.toBytes());
    }

    static HttpAnswer of(Refusal refusal) {
        return of(
                refusal.status(),
                new JsonObject().with("error", refusal.error()).with("message", refusal.text()),
                null);
    }

    /// Returns the response to an unexpected error.
    static HttpAnswer failure() {
        return of(
                Refusal.of(
                        ErrorCode.UNKNOWN_SERVER_ERROR, "The request failed; see the server log"));
    }
}
