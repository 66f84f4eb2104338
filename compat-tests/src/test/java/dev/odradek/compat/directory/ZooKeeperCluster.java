package dev.odradek.compat.directory;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.MetadataLog;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.ZooKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/// ZooKeeper, a broker and a controller of Kafka 3.9, with one method for each step of the
/// migration to KRaft (KIP-866).
final class ZooKeeperCluster implements AutoCloseable {
    private static final KafkaRelease KAFKA = KafkaRelease.LAST_OF_3;
    private static final Duration START_TIMEOUT = Duration.ofMinutes(4);

    final Node broker = KAFKA.installOn(Node.create("zookeeper-broker", Map.of()));
    final Node controller = KAFKA.installOn(Node.create("zookeeper-controller", Map.of()));

    private final ZooKeeper zooKeeper;

    /// Starts ZooKeeper.
    ZooKeeperCluster() throws IOException {
        zooKeeper = new ZooKeeper(KAFKA, controller.directory().resolve("zookeeper"));
    }

    /// Starts the broker in ZooKeeper mode.
    void startZooKeeperBroker(String protocolVersion) throws IOException {
        startZooKeeperBroker(protocolVersion, "");
    }

    private void startZooKeeperBroker(String protocolVersion, String more) throws IOException {
        String mode = "broker.id=1\ninter.broker.protocol.version=" + protocolVersion + "\n";
        configure(broker, brokerSettings(broker) + zooKeeperSettings() + mode + more);
        broker.launch(Kind.KAFKA)
                .awaitOutput("the start", out -> out.contains("id=1] started"), START_TIMEOUT);
    }

    /// Starts the controller and the broker in migration mode, and waits until the metadata has
    /// been copied.
    void startMigration() throws IOException {
        configure(controller, controllerSettings() + migrationSettings() + zooKeeperSettings());
        controller.format(Kind.KAFKA, List.of("-t", clusterId())).start(Kind.KAFKA);
        startZooKeeperBroker("3.9", migrationSettings() + quorumSettings());
        awaitMigrationState(1);
    }

    /// Gives a broker the settings of KRaft mode. It keeps its `zookeeper.connect`, as many do.
    void configureKraftBroker(Node node, int id) throws IOException {
        String mode = "process.roles=broker\nnode.id=" + id + "\n";
        configure(node, brokerSettings(node) + quorumSettings() + zooKeeperSettings() + mode);
    }

    /// Removes the migration settings from the controller.
    void configureKraftController() throws IOException {
        configure(controller, controllerSettings());
    }

    /// Starts the controller without the migration settings, and stops ZooKeeper.
    void finalizeMigration() throws IOException {
        configureKraftController();
        controller.start(Kind.KAFKA);
        awaitMigrationState(3);
        zooKeeper.close();
    }

    /// Returns the ID that ZooKeeper mode gave the cluster.
    String clusterId() throws IOException {
        var properties = new Properties();
        try (var in = Files.newInputStream(broker.dataDirectory().resolve("meta.properties"))) {
            properties.load(in);
        }
        return properties.getProperty("cluster.id");
    }

    private void awaitMigrationState(int state) {
        var log = new MetadataLog(controller.dataDirectory().resolve("__cluster_metadata-0"));
        String wanted = "\"zkMigrationState\":" + state;
        Await.until(wanted, () -> log.records().stream().anyMatch(r -> r.contains(wanted)));
    }

    private String zooKeeperSettings() {
        return "zookeeper.connect=" + zooKeeper.address() + "\npassword.encoder.secret=secret\n";
    }

    private static String migrationSettings() {
        return "zookeeper.metadata.migration.enable=true\n";
    }

    private String quorumSettings() {
        return """
        controller.quorum.voters=100@%s
        controller.listener.names=CONTROLLER
        listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
        """
                .formatted(controller.bootstrap());
    }

    private String controllerSettings() {
        return quorumSettings()
                + """
                process.roles=controller
                node.id=100
                listeners=CONTROLLER://%s
                inter.broker.listener.name=PLAINTEXT
                """
                        .formatted(controller.bootstrap());
    }

    private static String brokerSettings(Node node) {
        return """
        listeners=PLAINTEXT://%s
        offsets.topic.replication.factor=1
        offsets.topic.num.partitions=2
        group.initial.rebalance.delay.ms=0
        """
                .formatted(node.bootstrap());
    }

    private static void configure(Node node, String settings) throws IOException {
        Files.writeString(
                node.propertiesFile(), settings + "log.dirs=" + node.dataDirectory() + "\n");
    }

    @Override
    public void close() {
        broker.close();
        controller.close();
        zooKeeper.close();
    }
}
