package dev.odradek.compat.security;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The responses of one node to each [AccessRequest], under changing ACLs.
final class Responses {
    static final String NOTHING_DENIED = "[]";

    private final int brokerPort;
    private final int controllerPort;
    private final InetAddress client;

    /// For each request and each distinct response to it, the ACLs under which it was returned.
    private final Map<AccessRequest, Map<String, List<String>>> collected = new LinkedHashMap<>();

    Responses(int brokerPort, int controllerPort, InetAddress client) throws IOException {
        this.brokerPort = brokerPort;
        this.controllerPort = controllerPort;
        this.client = client;
        AccessRequest.all().forEach(request -> collected.put(request, new LinkedHashMap<>()));
    }

    /// Sends every request once.
    ///
    /// @param denied the permissions that are denied, or [#NOTHING_DENIED]
    void collect(String denied) throws IOException {
        for (var entry : collected.entrySet()) {
            AccessRequest request = entry.getKey();
            int port = request.isForController() ? controllerPort : brokerPort;
            entry.getValue()
                    .computeIfAbsent(request.send(port, client), _ -> new ArrayList<>())
                    .add(denied);
        }
    }

    /// Each request, its response when it is allowed, and each other response with the denials that
    /// led to it.
    List<String> lines() {
        var lines = new ArrayList<String>();
        collected.forEach((request, responses) -> {
            lines.add(request.line());
            responses.forEach(
                    (response, denials) -> lines.add("  " + label(denials) + ": " + response));
        });
        return lines;
    }

    private static String label(List<String> denials) {
        return denials.contains(NOTHING_DENIED)
                ? "allowed"
                : "without " + String.join(" or ", denials);
    }
}
