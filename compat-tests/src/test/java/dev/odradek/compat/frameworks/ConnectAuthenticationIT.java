package dev.odradek.compat.frameworks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The packaged Kafka Connect also requires authentication on a separate admin listener. Connect
/// 4.3.1 does not (CVE-2026-115644).
class ConnectAuthenticationIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String EXTENSION = "org.apache.kafka.connect.rest.basic.auth.extension";

    private static final String WORKER =
            """
            bootstrap.servers=%s
            listeners=HTTP://127.0.0.1:%d
            admin.listeners=HTTP://127.0.0.1:%d
            rest.extension.classes=%s.BasicAuthSecurityRestExtension
            plugin.discovery=service_load
            key.converter=org.apache.kafka.connect.converters.ByteArrayConverter
            value.converter=org.apache.kafka.connect.converters.ByteArrayConverter
            offset.storage.file.filename=offsets
            """;

    private static final String JAAS =
            "KafkaConnect { %s.PropertyFileLoginModule required file=\"users\"; };";

    private final int port = Ports.free();
    private final int adminPort = Ports.free();

    @Test
    void bothListenersRequireAPassword() throws Exception {
        try (Node node = Node.create("connect-authentication", Map.of())) {
            node.format(Node.Kind.ODRADEK).start(Node.Kind.ODRADEK);
            try (Child worker = launchWorker(node);
                    HttpClient client = HttpClient.newHttpClient()) {
                worker.awaitOutput("start", out -> out.contains("Kafka Connect started"), TIMEOUT);

                for (String path : List.of(port + "/connectors", adminPort + "/admin/loggers")) {
                    var get = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + path));
                    assertThat(status(client, get)).as(path).isEqualTo(401);
                    String user = Base64.getEncoder().encodeToString("ann:secret".getBytes(UTF_8));
                    get.header("Authorization", "Basic " + user);
                    assertThat(status(client, get)).as(path).isEqualTo(200);
                }
            }
        }
    }

    private Child launchWorker(Node node) throws IOException {
        Path directory = node.directory();
        Files.writeString(directory.resolve("users"), "ann=secret\n");
        Files.writeString(directory.resolve("jaas.conf"), JAAS.formatted(EXTENSION));
        Files.writeString(
                directory.resolve("worker.properties"),
                WORKER.formatted(node.bootstrap(), port, adminPort, EXTENSION));
        var environment =
                Map.of(
                        "LOG_DIR", directory.resolve("logs").toString(),
                        "KAFKA_JVM_PERFORMANCE_OPTS", "-XX:+UseSerialGC -XX:TieredStopAtLevel=1",
                        "KAFKA_OPTS", "-Djava.security.auth.login.config=jaas.conf");
        String script = Home.checkout().resolve("bin/connect-standalone.sh").toString();
        return Child.start(directory, "worker", environment, List.of(script, "worker.properties"));
    }

    private static int status(HttpClient client, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return client.send(request.timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
