package dev.odradek.compat.harness;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A standalone ZooKeeper server, from the jars of a Kafka release.
public final class ZooKeeper implements AutoCloseable {
    private final int port = Ports.free();
    private final Child process;

    /// Starts the server without waiting for it.
    public ZooKeeper(KafkaRelease release, Path directory) throws IOException {
        Path file =
                Files.writeString(
                        Files.createDirectories(directory).resolve("zoo.cfg"),
                        """
                        clientPortAddress=127.0.0.1
                        clientPort=%d
                        dataDir=%s
                        tickTime=500
                        maxSessionTimeout=60000
                        forceSync=no
                        admin.enableServer=false
                        4lw.commands.whitelist=dump
                        """
                                .formatted(port, directory));
        process =
                Child.start(
                        directory,
                        "zookeeper",
                        Map.of(),
                        List.of(
                                release.java().toString(),
                                "-Xmx128m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                release.jars() + "/*",
                                "org.apache.zookeeper.server.ZooKeeperServerMain",
                                file.toString()));
    }

    public String address() {
        return "127.0.0.1:" + port;
    }

    /// Whether a broker is registered. A killed one cannot restart until its session has expired.
    public boolean hasBroker(int id) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write("dump".getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII)
                    .contains("/brokers/ids/" + id + "\n");
        }
    }

    @Override
    public void close() {
        process.close();
    }
}
