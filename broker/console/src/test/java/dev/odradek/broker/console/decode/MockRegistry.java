package dev.odradek.broker.console.decode;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.odradek.wire.json.JsonText;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/// A schema registry on the loopback interface. Paths without a response have the status 404.
public final class MockRegistry implements AutoCloseable {
    private final HttpServer server;
    private final Map<String, HttpHandler> handlers = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();

    public MockRegistry() throws IOException {
        this(HttpServer.create());
    }

    MockRegistry(HttpServer server) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    String path = exchange.getRequestURI().getRawPath();
                    String credentials = exchange.getRequestHeaders().getFirst("Authorization");
                    requests.add(credentials == null ? path : path + " " + credentials);
                    handlers.getOrDefault(
                                    path, each -> respond(each, 404, "{\"error_code\":40403}"))
                            .handle(exchange);
                });
        server.start();
    }

    int port() {
        return server.getAddress().getPort();
    }

    public String url() {
        return "http://127.0.0.1:" + port();
    }

    /// The path and the credentials of each request so far.
    public List<String> requests() {
        return List.copyOf(requests);
    }

    public void handle(String path, HttpHandler handler) {
        handlers.put(path, handler);
    }

    public void put(String path, String body) {
        handle(path, exchange -> respond(exchange, 200, body));
    }

    /// @param references the subjects whose first versions the schema refers to
    public void register(int id, String type, String schema, String... references) {
        put("/schemas/ids/" + id, schema(type, schema, references));
    }

    public static String schema(String type, String schema, String... references) {
        var listed =
                Stream.of(references)
                        .map(subject -> Map.of("name", subject, "subject", subject, "version", 1))
                        .toList();
        return new JsonText()
                .open()
                .field("schemaType", type)
                .field("schema", schema)
                .list("references", listed)
                .close()
                .toString();
    }

    public static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
