package dev.odradek.compat.manual;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;

/// The cluster that `docs/operating/cluster.md` sets up, optionally with the security of
/// `security.md`, built with the commands of those pages. The runbooks assume its layout.
final class PageCluster implements AutoCloseable {
    static final String GENERATE = "Generate the IDs";
    static final String FORMAT = "Format and start";
    static final String AUTHORITY = "Create a CA";
    static final String CERTIFICATES = "Issue certificates";
    static final String SECURE = "Configure each node";
    static final String ADMINISTRATOR = "Connect as the administrator";

    private static final String CONFIGURE = "Configure the nodes";
    private static final String RESTART = "Restart one node at a time";
    private static final String BROKERS = "kafka-1:9092,kafka-2:9092,kafka-3:9092";

    private final Page page = Page.read("operating/cluster.md");
    private final Page security = Page.read("operating/security.md");
    private final PageNetwork network;
    private final boolean isSecured;
    private final Map<Integer, PackagedMachine> machines = new TreeMap<>();
    private String settings = "";

    /// @param name also the directory's name; files of an earlier run are deleted
    private PageCluster(String name, boolean isSecured, boolean keepsHostNames) throws IOException {
        Path directory = Home.work().resolve(name);
        Folders.deleteTree(directory);
        this.network = new PageNetwork(directory, keepsHostNames);
        this.isSecured = isSecured;
    }

    static PageCluster plaintext(String name) throws IOException {
        return new PageCluster(name, false, false);
    }

    static PageCluster secured(String name) throws IOException {
        return new PageCluster(name, true, false);
    }

    /// Returns a secured cluster that only programs on its machines can reach.
    static PageCluster securedWithHostNames(String name) throws IOException {
        return new PageCluster(name, true, true);
    }

    /// Returns the machine `kafka-<id>`, which is created on first use.
    PackagedMachine machine(int id) throws IOException {
        PackagedMachine machine = machines.get(id);
        if (machine == null) {
            machine = network.newMachine("kafka-" + id);
            machines.put(id, machine);
        }
        return machine;
    }

    /// Returns the three machines of the page.
    List<PackagedMachine> machines() throws IOException {
        return List.of(machine(1), machine(2), machine(3));
    }

    /// Follows the pages until all three nodes have started.
    ///
    /// @param settings additional lines of `server.properties`
    /// @param formatOptions additional options of `kafka-storage.sh format`
    void setUp(String settings, String formatOptions) throws IOException {
        this.settings = settings;
        machine(1).follow(page.blocks(GENERATE));
        String ids = Files.readString(machine(1).file("cluster.env"));
        for (int id = 1; id <= 3; id++) {
            Files.writeString(prepare(id).file("cluster.env"), ids);
            for (String block : (isSecured ? security : page).blocks(FORMAT)) {
                machine(id).run(block.replace(" format ", " format " + formatOptions + " "));
            }
        }
        machines().forEach(PackagedMachine::awaitStarted);
    }

    /// Writes the files in `/etc/odradek` of a new machine.
    PackagedMachine prepare(int id) throws IOException {
        configure(id, page.blocks(CONFIGURE, "properties").getFirst());
        machine(id).write("admin.properties", "");
        if (isSecured) {
            installCertificate(id);
            configure(id, securitySettings());
            writeCredentials(id);
        }
        machine(id).configure(settings);
        return machine(id);
    }

    /// Sets properties that a page shows for node 1.
    void configure(int id, String block) throws IOException {
        machine(id)
                .configure(
                        block.replace("node.id=1", "node.id=" + id)
                                .replace("://kafka-1:", "://kafka-" + id + ":"));
    }

    /// Issues and installs a certificate, and creates the CA on first use.
    void installCertificate(int id) throws IOException {
        Requirement.program("openssl", "openssl");
        String host = "kafka-" + id;
        if (!Files.exists(Path.of(network.localize("~/kafka-ca")))) {
            machine(id).follow(security.blocks(AUTHORITY));
        }
        machine(id)
                .run(
                        security.blocks(CERTIFICATES)
                                .getFirst()
                                .replace("kafka-1 kafka-2 kafka-3", host));
        machine(id).run(security.blocks(SECURE).getFirst().replace("kafka-1", host));
    }

    String securitySettings() {
        return security.blocks(SECURE, "properties").getFirst();
    }

    void writeCredentials(int id) throws IOException {
        machine(id)
                .write(
                        "admin.properties",
                        security.blocks(ADMINISTRATOR, "properties client").getFirst());
    }

    /// Sets properties on each machine, and restarts it as `upgrading.md` says. `$admin` must be
    /// set.
    void restartWith(String block) throws IOException {
        List<String> restart = Page.read("operating/upgrading.md").blocks(RESTART);
        for (int id = 1; id <= 3; id++) {
            configure(id, block);
            machine(id).follow(restart);
        }
    }

    /// Kills a node, and deletes all disks of its machine.
    void destroy(int id) throws IOException {
        PackagedMachine machine = machine(id);
        machine.kill();
        machine.close();
        machines.remove(id);
        Folders.deleteTree(machine.file(""));
    }

    /// Returns the administrator's clients.
    Clients clients() throws IOException {
        return clients(BROKERS);
    }

    /// @param brokers addresses of the manual
    Clients clients(String brokers) throws IOException {
        return Clients.of(network.localize(brokers)).with(machine(1).read("admin.properties"));
    }

    /// Returns a new client, which has no cached metadata of nodes that were stopped.
    Admin admin() throws IOException {
        return clients().admin();
    }

    void create(NewTopic topic) throws ExecutionException, InterruptedException, IOException {
        try (Admin admin = admin()) {
            admin.createTopics(List.of(topic)).all().get();
        }
    }

    List<TopicPartitionInfo> partitions(String topic)
            throws ExecutionException, InterruptedException, IOException {
        try (Admin admin = admin()) {
            var topics = admin.describeTopics(List.of(topic)).allTopicNames().get();
            return topics.values().iterator().next().partitions();
        }
    }

    List<Integer> voters() throws ExecutionException, InterruptedException, IOException {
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

    @Override
    public void close() {
        machines.values().forEach(PackagedMachine::close);
    }
}
