package dev.odradek.broker;

import dev.odradek.base.json.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;

/// An HTTP client that calls the console API of a node as the console's pages do.
final class ConsoleBrowser {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private final int port;
    private String cookie = "";

    private ConsoleBrowser(int port) {
        this.port = port;
    }

    /// A response from the console.
    record Response(int status, Map<String, Object> json) {
        /// Returns the field `name` of each item, as a string.
        List<String> items(String name) {
            return list("items").stream()
                    .map(each -> String.valueOf(((Map<?, ?>) each).get(name)))
                    .toList();
        }

        List<?> list(String name) {
            return (List<?>) json.getOrDefault(name, List.of());
        }

        /// Returns a field of a nested object.
        Object at(String object, String name) {
            Object field = ((Map<?, ?>) json.getOrDefault(object, Map.of())).get(name);
            return field == null ? "missing" : field;
        }

        Object at(String name) {
            return json.getOrDefault(name, "missing");
        }

        String error() {
            return status + " " + json.get("error");
        }
    }

    /// Configures the node to open its HTTP port at startup, and returns a client for that port.
    static ConsoleBrowser of(RunningNode node) throws IOException {
        int port = ReservedPorts.next();
        node.with("odradek.http.port", Integer.toString(port));
        return new ConsoleBrowser(port);
    }

    /// Returns a second client of the same node, with its own session.
    ConsoleBrowser another() {
        return new ConsoleBrowser(port);
    }

    /// Waits for the HTTP port, which opens after the node starts serving clients.
    ConsoleBrowser awaitOpen() throws Exception {
        RunningCluster.await(
                "the console is open",
                () -> {
                    try {
                        return get("me").status() == 200;
                    } catch (IOException _) {
                        return false;
                    }
                });
        return this;
    }

    HttpRequest.Builder request(String path) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
        return cookie.isEmpty() ? request : request.header("Cookie", cookie);
    }

    HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return CLIENT.send(request.build(), BodyHandlers.ofString());
    }

    Response get(String path) throws Exception {
        return parse(send(request("/console/api/" + path)));
    }

    /// @param json with ' in place of "
    Response post(String path, String json) throws Exception {
        return parse(send(postRequest(path, json)));
    }

    HttpRequest.Builder postRequest(String path, String json) {
        return request("/console/api/" + path)
                .header("Content-Type", "application/json")
                .header("X-Odradek-Console", "1")
                .POST(BodyPublishers.ofString(json.replace('\'', '"')));
    }

    private static Response parse(HttpResponse<String> response) {
        return new Response(response.statusCode(), Json.object(response.body()));
    }

    Response logIn(String user, String password) throws Exception {
        HttpResponse<String> response =
                send(postRequest("login", "{'user':'" + user + "','password':'" + password + "'}"));
        response.headers()
                .firstValue("Set-Cookie")
                .ifPresent(set -> cookie = set.substring(0, set.indexOf(';')));
        return parse(response);
    }
}
