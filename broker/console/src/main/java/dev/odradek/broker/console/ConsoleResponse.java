package dev.odradek.broker.console;

import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An HTTP response of the console.
@SuppressWarnings("ArrayRecordComponent") // only carries data and is never compared
record ConsoleResponse(int status, Map<String, String> headers, byte[] content) {
    static ConsoleResponse of(JsonObject json) {
        return of(200, json, null);
    }

    /// @param cookie the value of `Set-Cookie`, or null to set no cookie
    static ConsoleResponse of(int status, JsonObject json, @Nullable String cookie) {
        var headers = new HashMap<String, String>();
        headers.put("Content-Type", "application/json; charset=utf-8");
        headers.put("Cross-Origin-Resource-Policy", "same-origin");
        if (cookie != null) {
            headers.put("Set-Cookie", cookie);
        }
        return new ConsoleResponse(status, headers, json.toBytes());
    }

    static ConsoleResponse of(ConsoleException error) {
        return of(
                error.status(),
                new JsonObject().with("error", error.error()).with("message", error.text()),
                null);
    }

    /// Returns the response to an unexpected error.
    static ConsoleResponse failure() {
        return of(
                ConsoleException.of(
                        ErrorCode.UNKNOWN_SERVER_ERROR, "The request failed; see the server log"));
    }
}
