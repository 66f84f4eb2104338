package dev.odradek.compat.harness;

import dev.odradek.compat.harness.Node.Kind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// A cluster of Odradek or Kafka processes on this machine. Client, inter-broker and controller
/// traffic each use a separate listener.
public final class Cluster implements AutoCloseable {
    private static final String ODRADEK_HEAP = "-Xms64m -Xmx384m -XX:MaxDirectMemorySize=384m";
    private static final int MAX_REPLICAS = 3;

    private final Shape shape;
    private final List<Member> members = new ArrayList<>();
    private final List<String> voters = new ArrayList<>();

    private Cluster(Shape shape) {
        this.shape = shape;
    }

    /// Creates a cluster with empty directories under the work directory.
    ///
    /// @param name the name of the cluster's directory; files from an earlier run are deleted
    /// @param overrides settings for all nodes, which add to or replace the defaults
    public static Cluster create(String name, Shape shape, Map<String, String> overrides) {
        return create(name, shape, _ -> overrides, port -> port);
    }

    /// Creates a cluster with per-node settings.
    ///
    /// @param overrides the settings for a node ID; a broker gets a listener for each name that
    ///   they add to `listener.security.protocol.map`
    /// @param advertisedPort maps the port of an inter-broker or controller listener to the port
    ///   that is advertised to other nodes
    public static Cluster create(
            String name,
            Shape shape,
            IntFunction<Map<String, String>> overrides,
            IntUnaryOperator advertisedPort) {
        Path directory = Home.work().resolve(name);
        Folders.deleteTree(directory);
        var cluster = new Cluster(shape);
        List<NodePorts> ports =
                shape.roles().stream().map(_ -> NodePorts.free(advertisedPort)).toList();
        for (int id = 1; id <= ports.size(); id++) {
            if (shape.roles().get(id - 1).isController()) {
                String voter = id + "@127.0.0.1:" + ports.get(id - 1).advertisedControllers();
                cluster.voters.add(
                        switch (shape.voters()) {
                            case STATIC, JOINING -> voter;
                            case DYNAMIC -> voter + ":" + directoryId();
                        });
            }
        }
        for (int id = 1; id <= ports.size(); id++) {
            NodePorts own = ports.get(id - 1);
            Shape.Role role = shape.roles().get(id - 1);
            Path home = directory.resolve("node-" + id);
            var properties = cluster.properties(id, role, own, ports);
            properties.put("log.dirs", home.resolve("data").toString());
            Map<String, String> settings = overrides.apply(id);
            if (role.isBroker()) {
                String extraListeners =
                        Node.extraListeners(settings.getOrDefault(Node.PROTOCOLS, ""));
                properties.merge("listeners", extraListeners, String::concat);
                properties.merge("advertised.listeners", extraListeners, String::concat);
            }
            properties.putAll(settings);
            Node node =
                    Node.with(home, own.clients(), properties)
                            .environment("KAFKA_HEAP_OPTS", ODRADEK_HEAP);
            cluster.members.add(new Member(id, role, node, own.controllers()));
        }
        return cluster;
    }

    /// The ports of one node.
    ///
    /// @param brokers the port that the inter-broker listener binds to
    /// @param advertisedBrokers the port that the inter-broker listener advertises
    private record NodePorts(
            int clients,
            int brokers,
            int advertisedBrokers,
            int controllers,
            int advertisedControllers) {
        static NodePorts free(IntUnaryOperator advertisedPort) {
            int brokers = Ports.free();
            int controllers = Ports.free();
            return new NodePorts(
                    Ports.free(),
                    brokers,
                    advertisedPort.applyAsInt(brokers),
                    controllers,
                    advertisedPort.applyAsInt(controllers));
        }
    }

    private Map<String, String> properties(
            int id, Shape.Role role, NodePorts own, List<NodePorts> allPorts) {
        var listeners = new ArrayList<String>();
        var advertised = new ArrayList<String>();
        if (role.isBroker()) {
            listeners.add("PLAINTEXT://127.0.0.1:" + own.clients());
            listeners.add("BROKERS://127.0.0.1:" + own.brokers());
            advertised.add("PLAINTEXT://127.0.0.1:" + own.clients());
            advertised.add("BROKERS://127.0.0.1:" + own.advertisedBrokers());
        }
        if (role.isController()) {
            listeners.add("CONTROLLER://127.0.0.1:" + own.controllers());
            // Kafka before 3.9 rejects this entry, which static voters need only behind a relay.
            if (shape.voters() != Shape.Voters.STATIC
                    || own.advertisedControllers() != own.controllers()) {
                advertised.add("CONTROLLER://127.0.0.1:" + own.advertisedControllers());
            }
        }
        String replicas = Integer.toString(Math.min(MAX_REPLICAS, shape.brokers()));
        String minIsr = Integer.toString(Math.min(2, shape.brokers()));
        var properties = new TreeMap<String, String>();
        properties.put("process.roles", role.setting());
        properties.put("node.id", Integer.toString(id));
        switch (shape.voters()) {
            case STATIC -> properties.put("controller.quorum.voters", String.join(",", voters));
            case DYNAMIC, JOINING ->
                    properties.put(
                            "controller.quorum.bootstrap.servers", controllerAddresses(allPorts));
        }
        if (shape.voters() == Shape.Voters.JOINING && role.isController()) {
            properties.put("controller.quorum.auto.join.enable", "true");
        }
        properties.put("listeners", String.join(",", listeners));
        if (!advertised.isEmpty()) {
            properties.put("advertised.listeners", String.join(",", advertised));
        }
        if (role.isBroker()) {
            properties.put("inter.broker.listener.name", "BROKERS");
        }
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT");
        properties.put("auto.create.topics.enable", "false");
        properties.put("default.replication.factor", replicas);
        properties.put("min.insync.replicas", minIsr);
        properties.put("offsets.topic.replication.factor", replicas);
        properties.put("offsets.topic.num.partitions", "4");
        properties.put("transaction.state.log.replication.factor", replicas);
        properties.put("transaction.state.log.min.isr", minIsr);
        properties.put("transaction.state.log.num.partitions", "4");
        properties.put("share.coordinator.state.topic.replication.factor", replicas);
        properties.put("share.coordinator.state.topic.min.isr", minIsr);
        properties.put("group.initial.rebalance.delay.ms", "0");
        return properties;
    }

    private String controllerAddresses(List<NodePorts> allPorts) {
        var controllerAddresses = new ArrayList<String>();
        for (int id = 1; id <= allPorts.size(); id++) {
            if (shape.roles().get(id - 1).isController()) {
                controllerAddresses.add(
                        "127.0.0.1:" + allPorts.get(id - 1).advertisedControllers());
            }
        }
        return String.join(",", controllerAddresses);
    }

    /// Returns a random ID in Kafka's format. It never starts with a dash, which would be parsed as
    /// an option.
    private static String directoryId() {
        while (true) {
            UUID id = UUID.randomUUID();
            byte[] bytes =
                    ByteBuffer.allocate(2 * Long.BYTES)
                            .putLong(id.getMostSignificantBits())
                            .putLong(id.getLeastSignificantBits())
                            .array();
            String text = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
            if (!text.startsWith("-")) {
                return text;
            }
        }
    }

    /// Sets the implementation of each node, in order of node ID. A single kind applies to all
    /// nodes.
    public Cluster of(Kind... kinds) {
        for (Member member : members) {
            member.become(kinds.length == 1 ? kinds[0] : kinds[member.id() - 1]);
        }
        return this;
    }

    /// Formats the directories of each node with the storage tool of its kind.
    ///
    /// @param more additional arguments
    public Cluster format(String... more) {
        for (Member member : members) {
            var arguments = new ArrayList<String>(quorum(member));
            arguments.addAll(List.of(more));
            member.node().format(member.kind(), arguments);
        }
        return this;
    }

    private List<String> quorum(Member member) {
        return switch (shape.voters()) {
            case STATIC -> List.of();
            case DYNAMIC ->
                    member.role().isController()
                            ? List.of("--initial-controllers", String.join(",", voters))
                            : List.of();
            case JOINING -> List.of(member.id() == 1 ? "--standalone" : "--no-initial-controllers");
        };
    }

    /// Starts all nodes concurrently and waits until all have started.
    public Cluster start() {
        members.forEach(Member::launch);
        members.forEach(member -> member.node().awaitStarted());
        return this;
    }

    /// Returns all nodes in order of node ID.
    public List<Member> members() {
        return List.copyOf(members);
    }

    public Member member(int id) {
        return members.get(id - 1);
    }

    /// Returns the nodes that have the broker role.
    public List<Member> brokers() {
        return members.stream().filter(member -> member.role().isBroker()).toList();
    }

    /// Returns the bootstrap addresses of the brokers.
    public String bootstrap() {
        return addresses(Shape.Role::isBroker, false);
    }

    /// Returns the bootstrap addresses of the controllers.
    public String bootstrapControllers() {
        return addresses(Shape.Role::isController, true);
    }

    private String addresses(Predicate<Shape.Role> roleFilter, boolean controllers) {
        return members.stream()
                .filter(member -> roleFilter.test(member.role()))
                .map(member -> controllers ? member.controllerAddress() : member.node().bootstrap())
                .collect(Collectors.joining(","));
    }

    /// Returns the recent output of all nodes, for failure messages.
    public String printed() {
        return members.stream()
                .map(member -> "=== " + member + "\n" + member.node().printed())
                .collect(Collectors.joining("\n"));
    }

    /// Kills all running nodes. Output and data are kept until the next run.
    @Override
    public void close() {
        members.forEach(member -> member.node().close());
    }
}
