package dev.odradek.compat.clients;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Requirement;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The distribution's Burrow, a lag monitor, with its default protocol version. It does not start
/// without a ZooKeeper server, which comes from the jars of Kafka 3.
record Burrow(Child zooKeeper, Child process, int port) implements AutoCloseable {
    private static final String CONFIGURATION =
            """
            [zookeeper]
            servers = ["127.0.0.1:%1$d"]
            timeout = 30
            [httpserver.default]
            address = "127.0.0.1:%2$d"
            [cluster.local]
            class-name = "kafka"
            servers = ["%3$s"]
            offset-refresh = 1
            [consumer.local]
            class-name = "kafka"
            cluster = "local"
            servers = ["%3$s"]
            """;

    /// Skips the test if Burrow is not installed.
    static Burrow start(Node node) throws IOException {
        Requirement.program("Burrow", "burrow");
        Path directory = Files.createDirectories(node.directory().resolve("burrow"));
        int zooKeeperPort = Ports.free();
        int port = Ports.free();
        Files.writeString(
                directory.resolve("burrow.toml"),
                CONFIGURATION.formatted(zooKeeperPort, port, node.bootstrap()));
        Child zooKeeper = startZooKeeper(directory, zooKeeperPort);
        return new Burrow(
                zooKeeper,
                Child.start(
                        directory,
                        "burrow",
                        Map.of(),
                        List.of("Burrow", "-config-dir", directory.toString())),
                port);
    }

    private static Child startZooKeeper(Path directory, int port) throws IOException {
        Path configuration =
                Files.write(
                        directory.resolve("zoo.cfg"),
                        List.of(
                                "dataDir=" + directory,
                                "clientPortAddress=127.0.0.1",
                                "clientPort=" + port,
                                "admin.enableServer=false"));
        Child server =
                Child.start(
                        directory,
                        "zookeeper",
                        Map.of(),
                        List.of(
                                Home.java(),
                                "-XX:TieredStopAtLevel=1",
                                "-Dlog4j2.level=INFO",
                                "-cp",
                                KafkaRelease.LAST_OF_3.jars() + "/*",
                                "org.apache.zookeeper.server.ZooKeeperServerMain",
                                configuration.toString()));
        // This is the last line of its startup.
        server.awaitOutput(
                "ZooKeeper", out -> out.contains("audit is disabled"), Duration.ofMinutes(2));
        return server;
    }

    /// Returns the part of an HTTP resource of the cluster at a JSON pointer, which is a missing
    /// node while Burrow starts or does not know the resource.
    JsonNode get(String resource, String pointer) throws IOException {
        var json = new ObjectMapper();
        var uri = URI.create("http://127.0.0.1:" + port + "/v3/kafka/local/" + resource);
        try (var body = uri.toURL().openStream()) {
            return json.readTree(body).at(pointer);
        } catch (ConnectException | FileNotFoundException _) {
            return json.missingNode();
        }
    }

    @Override
    public void close() {
        try (zooKeeper) {
            process.close();
        }
    }
}
