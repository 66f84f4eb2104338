package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.RoundTrip;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests `odradek-cluster.sh`, which runs a three-node cluster for evaluation.
@Tag("long")
class ClusterScriptIT {
    private static final int STATUS_NOT_ALL_RUNNING = 3;
    private static final int HTTP_PORT_OFFSET = 9404 - 9091;

    private final Path directory = Home.work().resolve("cluster script");
    private final Path linked = Home.work().resolve("cluster room/link");
    // The script also uses the following ports, and reports an error if one is in use.
    private final int port = Ports.free();
    private final String clients =
            "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(port, port + 1, port + 2);

    @Test
    void startsThreeNodesAndRestartsKilledNode() throws IOException {
        Folders.deleteTree(directory);
        assertThat(succeeds("start")).contains("Three nodes are running on " + clients);
        RoundTrip.check(clients, "first", List.of("one"));

        long pid = Long.parseLong(Files.readString(directory.resolve("node-1/pid")).strip());
        ProcessHandle killed = ProcessHandle.of(pid).orElseThrow();
        killed.destroyForcibly();
        killed.onExit().join();
        Child.Ended status = run("status", directory);
        assertThat(status.status()).isEqualTo(STATUS_NOT_ALL_RUNNING);
        assertThat(status.out())
                .contains("Node 1 is not running", "Node 2 is running", "Node 3 is running");

        Child.Ended another = run("start", directory.resolveSibling("cluster script, another"));
        assertThat(another.status()).isEqualTo(1);
        assertThat(another.out())
                .contains("127.0.0.1:" + (port + 1) + " of node 2 is already in use");

        succeeds("start");
        assertThat(succeeds("start")).contains("already running");
        RoundTrip.check(clients, "first", List.of("one", "two"));
        assertThat(succeeds("stop")).contains("Stopped nodes: 1 2 3");
        assertThat(run("status", directory).status()).isEqualTo(STATUS_NOT_ALL_RUNNING);
    }

    @Test
    void doesNotFormatOverExistingData() throws IOException {
        Folders.deleteTree(directory);
        Path partition = Files.createDirectories(directory.resolve("node-2/data/orders-0"));
        Path segment = Files.createFile(partition.resolve("00000000000000000000.log"));

        assertThat(run("start", directory).status()).isEqualTo(1);

        assertThat(segment).exists();
    }

    @Test
    void offersConsolesAndStartsANodeWhoseHttpPortIsInUse() throws IOException {
        Folders.deleteTree(directory);
        int http = port + HTTP_PORT_OFFSET;
        String started;
        try (var _ = new ServerSocket(http + 1, 1, InetAddress.getLoopbackAddress())) {
            started = succeeds("start");
        }

        String url = "http://127.0.0.1:" + (http + 2) + "/";
        assertThat(started)
                .contains(
                        "Three nodes are running on " + clients,
                        "Console of node 1: http://127.0.0.1:" + http + "/\n",
                        "Node 2 has no console because its HTTP port is in use",
                        "Console of node 3: " + url + "\n");
        URLConnection browser = URI.create(url).toURL().openConnection();
        browser.setRequestProperty("Accept", "text/html");
        try (InputStream page = browser.getInputStream()) {
            assertThat(page).asString(StandardCharsets.UTF_8).contains("<title>Odradek");
        }
        RoundTrip.check(clients, "first", List.of("one"));
        // The node keeps trying to bind the port.
        Await.until(
                "the console of node 2",
                () -> succeeds("status"),
                status -> status.contains("Console of node 2: http://127.0.0.1:" + (http + 1)));

        // Clusters that an earlier version created have no HTTP port.
        succeeds("stop");
        Path properties = directory.resolve("node-1/server.properties");
        Files.writeString(
                properties, Files.readString(properties).replaceAll("odradek.http.port=.*", ""));
        assertThat(succeeds("start"))
                .contains("Node 1 has no console: set odradek.http.port=" + http);
    }

    /// The directory name has a non-ASCII letter and a comma, which `log.dirs` cannot express. Each
    /// node has its own debugger and JMX port, and is stopped through a symbolic link.
    @Test
    void supportsAnyDirectoryNameAndPerNodeDebugPorts() throws IOException {
        Path parent = Home.work().resolve("cluster room");
        Folders.deleteTree(parent);
        Files.createDirectories(parent);
        int debugger = port + 30;
        int jmx = port + 40;

        Child.Ended ended =
                Child.run(
                        parent,
                        Map.of(
                                "ODRADEK_CLUSTER_PORT",
                                Integer.toString(port),
                                "KAFKA_DEBUG",
                                "y",
                                "JAVA_DEBUG_PORT",
                                "127.0.0.1:" + debugger,
                                "KAFKA_OPTS",
                                "-Dcom.sun.management.jmxremote.host=127.0.0.1"
                                        + " -Dcom.sun.management.jmxremote.authenticate=false"
                                        + " -Dcom.sun.management.jmxremote.ssl=false"
                                        + " -Dcom.sun.management.jmxremote.port="
                                        + jmx),
                        List.of(
                                "bash",
                                "-c",
                                """
                                mkdir $'B\\xc3\\xb6hm, 1'
                                ln -s $'B\\xc3\\xb6hm, 1' link
                                "$0" start "$PWD/"$'B\\xc3\\xb6hm, 1'
                                """,
                                script()));

        assertThat(ended.status()).as(String.join("\n", ended.lines())).isZero();
        for (int node = 1; node <= 3; node++) {
            Path folder = linked.resolve("node-" + node);
            assertThat(folder.resolve("data/meta.properties")).exists();
            assertThat(folder.resolve("server.out"))
                    .content()
                    .contains("dt_socket at address: " + (debugger + node - 1) + "\n");
        }
        try (Stream<Path> beside = Files.list(parent)) {
            assertThat(beside.filter(Files::isDirectory)).hasSize(2);
        }
        assertThat(run("stop", linked).out()).contains("Stopped nodes: 1 2 3");
    }

    @AfterEach
    void stop() {
        run("stop", linked);
        run("stop", directory);
    }

    private String succeeds(String command) {
        Child.Ended ended = run(command, directory);
        assertThat(ended.status()).as(String.join("\n", ended.lines())).isZero();
        return ended.out();
    }

    private Child.Ended run(String command, Path cluster) {
        return Child.run(
                Home.work(),
                Map.of("ODRADEK_CLUSTER_PORT", Integer.toString(port)),
                List.of(script(), command, cluster.toString()));
    }

    private static String script() {
        return Home.checkout().resolve("bin/odradek-cluster.sh").toString();
    }
}
