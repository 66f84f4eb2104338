package dev.odradek.compat.security;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The responses of one node to each [Question], under changing ACLs.
final class Responses {
    static final String NOTHING_DENIED = "[]";

    private final int brokerPort;
    private final int controllerPort;
    private final InetAddress client;

    /// For each request and each distinct response to it, the ACLs under which it was returned.
    private final Map<Question, Map<String, List<String>>> collected = new LinkedHashMap<>();

    Responses(int brokerPort, int controllerPort, InetAddress client) throws IOException {
        this.brokerPort = brokerPort;
        this.controllerPort = controllerPort;
        this.client = client;
        Question.all().forEach(question -> collected.put(question, new LinkedHashMap<>()));
    }

    /// Sends every request once.
    ///
    /// @param denied the permissions that are denied, or [#NOTHING_DENIED]
    void collect(String denied) throws IOException {
        for (var entry : collected.entrySet()) {
            Question question = entry.getKey();
            int port = question.isForController() ? controllerPort : brokerPort;
            entry.getValue()
                    .computeIfAbsent(question.answer(port, client), _ -> new ArrayList<>())
                    .add(denied);
        }
    }

    /// Each request, its response when it is allowed, and each other response with the denials that
    /// led to it.
    List<String> lines() {
        var lines = new ArrayList<String>();
        collected.forEach((question, responses) -> {
            lines.add(question.line());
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
