package dev.odradek.compat.manual;

import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.kafka.common.Uuid;

/// The three-node cluster of `operating/security.md`, which several other pages continue.
///
/// The nodes keep the host names of the page, so that certificates are verified against them. A
/// hosts file resolves the names to the loopback address.
final class SecurityCluster implements AutoCloseable {
    static final String CERTIFICATES = "Create certificates";
    static final String CONFIGURE = "Configure each node";
    static final String FORMAT = "Format and start";
    static final String ADMINISTRATOR = "Connect as the administrator";
    static final String CLIENTS = "Add a producer and a consumer";
    static final String CHECK = "Check access";
    private static final int NODES = 3;

    private final List<PackagedMachine> hosts = new ArrayList<>();

    /// Follows the whole page.
    ///
    /// @param name the name of the cluster's directory
    /// @param additions `properties` blocks of another page that all nodes need
    /// @return the first machine, on which the client commands ran
    PackagedMachine secure(String name, String... additions) throws IOException {
        Requirement.program("openssl", "openssl");
        Page page =
                Page.read("operating/security.md")
                        .expecting("--create --topic orders", "prints \"Created topic orders\"");
        createMachines(Home.work().resolve(name));
        PackagedMachine first = host(1);
        first.follow(page.blocks(CERTIFICATES));
        for (int id = 1; id <= NODES; id++) {
            PackagedMachine host = host(id);
            String own = "kafka-" + id;
            host.run(page.blocks(CONFIGURE).getFirst().replace("kafka-1", own));
            host.configure(page.blocks(CONFIGURE, "properties").getFirst().replace("kafka-1", own));
            for (String addition : additions) {
                host.configure(addition);
            }
            host.follow(page.blocks(FORMAT));
        }
        hosts.forEach(PackagedMachine::awaitStarted);
        first.write("admin.properties", page.blocks(ADMINISTRATOR, "properties client").getFirst());
        first.follow(page.blocks(ADMINISTRATOR));
        first.follow(page.blocks(CLIENTS));
        first.follow(page.blocks(CHECK));
        return first;
    }

    PackagedMachine host(int id) {
        return hosts.get(id - 1);
    }

    /// Creates the machines with the files that `operating/cluster.md` writes before formatting.
    private void createMachines(Path root) throws IOException {
        Folders.deleteTree(root);
        Files.createDirectories(root);
        var shared = new HashMap<String, String>();
        var voters = new StringJoiner(",");
        for (int id = 1; id <= NODES; id++) {
            String host = "kafka-" + id;
            int broker = Ports.free();
            int controller = Ports.free();
            shared.put(host + ":9092", host + ":" + broker);
            shared.put(host + ":9093", host + ":" + controller);
            voters.add(id + "@" + host + ":" + controller + ":" + Uuid.randomUuid());
            // OpenSSL does not read the hosts file.
            shared.put("-connect " + host + ":9092", "-connect 127.0.0.1:" + broker);
        }
        int httpPort = Ports.free();
        shared.put("9404", String.valueOf(httpPort));
        shared.put("~/kafka-ca", root.resolve("kafka-ca").toString());
        Files.writeString(
                root.resolve(".curlrc"), "resolve = kafka-1:" + httpPort + ":127.0.0.1\n");
        Path hostsFile = root.resolve("hosts");
        Files.writeString(
                hostsFile,
                "127.0.0.1 localhost kafka-1 kafka-2 kafka-3 %s\n"
                        .formatted(InetAddress.getLocalHost().getHostName()));
        var variables =
                Map.of(
                        "KAFKA_OPTS",
                        "-Djdk.net.hosts.file=" + hostsFile,
                        "CURL_HOME",
                        root.toString());
        for (int id = 1; id <= NODES; id++) {
            var host =
                    new PackagedMachine(
                            root.resolve("kafka-" + id),
                            PackagedMachine.replacing(shared),
                            variables);
            hosts.add(host);
            Files.writeString(
                    host.file("cluster.env"),
                    "cluster_id=%s\nvoters=%s\n".formatted(Node.CLUSTER_ID, voters));
            host.configure(
                    """
                    process.roles=broker,controller
                    node.id=%d
                    controller.listener.names=CONTROLLER
                    controller.quorum.bootstrap.servers=kafka-1:9093,kafka-2:9093,kafka-3:9093
                    metadata.log.dir=/etc/odradek/metadata
                    log.dirs=/data/1/logs,/data/2/logs
                    default.replication.factor=3
                    min.insync.replicas=2
                    offsets.topic.num.partitions=3
                    group.initial.rebalance.delay.ms=0
                    """
                            .formatted(id));
        }
    }

    @Override
    public void close() {
        hosts.forEach(PackagedMachine::close);
    }
}
