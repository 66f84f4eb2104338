package dev.odradek.compat.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

/// Tests that a node which its script has started finds the libraries for Avro and Protobuf.
class ConsoleDecodingIT {
    private static final String AVRO_SCHEMA =
            """
            {"schema":"{\\"type\\":\\"enum\\",\\"name\\":\\"Status\\",\\"symbols\\":[\\"PAID\\"]}"}
            """;
    private static final String PROTOBUF_SCHEMA =
            """
            {"schemaType":"PROTOBUF","schema":"message Order { optional int32 quantity = 1; }"}
            """;

    @Test
    void decodesAvroKeyAndProtobufValue() throws Exception {
        var registry =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        serve(registry, 1, AVRO_SCHEMA);
        serve(registry, 2, PROTOBUF_SCHEMA);
        registry.start();
        int port = Ports.free();
        var settings =
                Map.of(
                        "odradek.http.port",
                        Integer.toString(port),
                        "odradek.http.console.schema.registry.url",
                        "http://127.0.0.1:" + registry.getAddress().getPort(),
                        "odradek.http.console.schema.registry.timeout.ms",
                        "30000");
        try (Node node = Node.create("console-decoding", settings);
                var client = HttpClient.newHttpClient()) {
            node.format(Kind.ODRADEK).start(Kind.ODRADEK);
            try (var producer = Clients.of(node.bootstrap()).textProducer()) {
                producer.send(new ProducerRecord<>("t", "\0\0\0\0\1\0", "\0\0\0\0\2\0\b\7")).get();
            }
            var uri = URI.create("http://127.0.0.1:" + port + "/console/api/records?topic=t");
            var request = HttpRequest.newBuilder(uri).timeout(Duration.ofMinutes(1)).build();

            assertThat(client.send(request, BodyHandlers.ofString()).body())
                    .contains("\"json\":\"\\\"PAID\\\"\"", "\"json\":\"{\\\"quantity\\\":7}\"");
        } finally {
            registry.stop(0);
        }
    }

    private static void serve(HttpServer registry, int id, String response) {
        registry.createContext(
                "/schemas/ids/" + id,
                exchange -> {
                    try (exchange) {
                        byte[] bytes = response.getBytes(UTF_8);
                        exchange.sendResponseHeaders(200, bytes.length);
                        exchange.getResponseBody().write(bytes);
                    }
                });
    }
}
