package dev.odradek.broker.security.sasl.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;

/// A token endpoint on the loopback interface that records its requests.
final class TokenProvider implements AutoCloseable {
    private final HttpServer server;
    private final LinkedBlockingQueue<Request> requests = new LinkedBlockingQueue<>();

    /// @param authorization the Authorization header, or the string `null` if there was none
    record Request(String authorization, String form) {
        Map<String, String> fields() {
            var fields = new TreeMap<String, String>();
            for (String field : form.split("&")) {
                String[] pair = field.split("=", 2);
                fields.put(pair[0], URLDecoder.decode(pair[1], UTF_8));
            }
            return fields;
        }
    }

    record Response(int status, String body) {
        static Response token(String token) {
            return new Response(200, "{\"access_token\":\"" + token + "\"}");
        }
    }

    TokenProvider(Function<Request, Response> responses) {
        try {
            server =
                    HttpServer.create(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        server.createContext("/token", exchange -> respond(exchange, responses));
        server.start();
    }

    private void respond(HttpExchange exchange, Function<Request, Response> responses)
            throws IOException {
        var request =
                new Request(
                        String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")),
                        new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        requests.add(request);
        Response response = responses.apply(request);
        byte[] body = response.body().getBytes(UTF_8);
        exchange.sendResponseHeaders(response.status(), body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/token";
    }

    /// Removes and returns the oldest recorded request.
    Request request() {
        return requests.remove();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
