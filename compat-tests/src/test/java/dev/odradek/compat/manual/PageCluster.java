package dev.odradek.compat.manual;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/// The cluster that `docs/operating/cluster.md` sets up, built with the commands of that page. The
/// runbooks assume its layout.
final class PageCluster implements AutoCloseable {
    static final String GENERATE = "Generate the IDs";
    static final String FORMAT = "Format and start";

    private static final String CONFIGURE = "Configure the nodes";
    private static final String BROKERS = "kafka-1:9092,kafka-2:9092,kafka-3:9092";
    private static final Pattern ADDRESS = Pattern.compile("kafka-\\d:(9092|9093|9404)");

    private final Page page;
    private final Path directory;
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<Integer, PackagedMachine> machines = new TreeMap<>();

    /// @param name also the directory's name; files of an earlier run are deleted
    PageCluster(String name) throws IOException {
        page = Page.read("operating/cluster.md");
        directory = Home.work().resolve(name);
        Folders.deleteTree(directory);
    }

    /// Returns the settings of the page for a node, with the lines of `changes` in place of those
    /// that have the same key.
    String properties(int id, String changes) {
        String own =
                page.blocks(CONFIGURE, "properties")
                        .getFirst()
                        .replace("node.id=1", "node.id=" + id)
                        .replace("://kafka-1:", "://kafka-" + id + ":");
        var lines = new TreeMap<String, String>();
        (own + changes).lines().forEach(line -> lines.put(line.split("=", 2)[0], line));
        return String.join("\n", lines.values()) + "\n";
    }

    /// Returns the machine `kafka-<id>`, which is created on first use.
    PackagedMachine machine(int id) throws IOException {
        PackagedMachine machine = machines.get(id);
        if (machine == null) {
            machine =
                    new PackagedMachine(directory.resolve("kafka-" + id), this::localize, Map.of());
            machines.put(id, machine);
        }
        return machine;
    }

    /// Returns the three machines of the page.
    List<PackagedMachine> machines() throws IOException {
        return List.of(machine(1), machine(2), machine(3));
    }

    /// Follows the page until all three nodes have started.
    ///
    /// @param settings additional lines of `server.properties`
    /// @param formatOptions additional options of `kafka-storage.sh format`
    void setUp(String settings, String formatOptions) throws IOException {
        machine(1).follow(page.blocks(GENERATE));
        String ids = Files.readString(machine(1).file("cluster.env"));
        for (int id = 1; id <= 3; id++) {
            machine(id).write("server.properties", properties(id, settings));
            Files.writeString(machine(id).file("cluster.env"), ids);
            for (String block : page.blocks(FORMAT)) {
                machine(id).run(block.replace(" format ", " format " + formatOptions + " "));
            }
        }
        machines().forEach(PackagedMachine::awaitStarted);
    }

    String bootstrap() {
        return localize(BROKERS);
    }

    /// Returns a new client, which has no cached metadata of nodes that were stopped.
    Admin admin() {
        return Clients.of(bootstrap()).admin();
    }

    void create(NewTopic topic) throws ExecutionException, InterruptedException {
        try (Admin admin = admin()) {
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    List<TopicPartitionInfo> partitions(String topic)
            throws ExecutionException, InterruptedException {
        try (Admin admin = admin()) {
            var topics = admin.describeTopics(List.of(topic)).allTopicNames().get();
            return topics.values().iterator().next().partitions();
        }
    }

    List<Integer> voters() throws ExecutionException, InterruptedException {
        try (Admin admin = admin()) {
            return admin.describeMetadataQuorum().quorumInfo().get().voters().stream()
                    .map(QuorumInfo.ReplicaState::replicaId)
                    .sorted()
                    .toList();
        }
    }

    /// Waits until the ISR of every partition of the topic consists of these brokers.
    void awaitIsr(String topic, Integer... brokers) {
        Await.until(
                "the ISR of " + topic + " is " + List.of(brokers),
                () ->
                        partitions(topic).stream()
                                .allMatch(each -> ids(each.isr()).equals(List.of(brokers))));
    }

    static List<Integer> ids(Collection<Node> nodes) {
        return nodes.stream().map(Node::id).sorted().toList();
    }

    private String localize(String text) {
        return ADDRESS.matcher(text).replaceAll(address -> "127.0.0.1:" + port(address.group()));
    }

    /// Returns the local port that stands for an address of the manual, such as `kafka-1:9404`.
    int port(String address) {
        return ports.computeIfAbsent(address, _ -> Ports.free());
    }

    @Override
    public void close() {
        machines.values().forEach(PackagedMachine::close);
    }
}
