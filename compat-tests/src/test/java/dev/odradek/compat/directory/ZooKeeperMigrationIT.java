package dev.odradek.compat.directory;

import static dev.odradek.compat.directory.ClusterView.get;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.RoundTrip;
import dev.odradek.compat.harness.StockTool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Migrates a cluster of Kafka 3.9 from ZooKeeper to KRaft. Odradek must refuse to start at every
/// step but the last, and then take over both nodes and give them back.
@Tag("long")
class ZooKeeperMigrationIT {
    private static final String IN_PROGRESS = "the migration from ZooKeeper is still in progress";
    private static final String TOPIC = "orders";
    private static final String OLD_FORMAT = "old-format";
    private static final String FIRST_SEGMENT = "00000000000000000000.log";

    @Test
    void takesOverOnlyAfterTheMigrationIsFinalized() throws Exception {
        try (var cluster = new ZooKeeperCluster()) {
            Node broker = cluster.broker;
            Node controller = cluster.controller;
            // This protocol version has no topic IDs, and still writes old message formats.
            cluster.startZooKeeperBroker("2.7");
            fill(broker);
            broker.stop();
            assertRefuses(broker, "this broker runs in ZooKeeper mode");
            cluster.configureKraftBroker(broker, 1);
            assertRefuses(broker, "belongs to a broker in ZooKeeper mode");

            cluster.startZooKeeperBroker("3.9");
            RoundTrip.check(broker.bootstrap(), TOPIC, List.of("old", "zookeeper"));
            broker.stop();
            cluster.startMigration();
            broker.stop();
            cluster.configureKraftBroker(broker, 1);
            broker.start(Kind.KAFKA).stop();
            assertRefuses(broker, IN_PROGRESS);
            assertNewBrokerRefuses(cluster);
            controller.stop();
            cluster.configureKraftController();
            assertRefuses(controller, IN_PROGRESS);

            cluster.finalizeMigration();
            broker.start(Kind.KAFKA);
            SortedMap<String, String> migrated = ClusterView.of(broker.bootstrap());
            // Kafka 4.0 removed this config, and the value of an unknown config is never shown.
            migrated.replaceAll((line, value) ->
                    line.endsWith(" message.format.version")
                            ? value.replace("0.10.2", "null")
                            : value);
            broker.stop();
            controller.stop();
            addLogWithoutTopicId(broker);

            controller.start(Kind.ODRADEK);
            broker.start(Kind.ODRADEK);
            assertThat(ClusterView.of(broker.bootstrap()))
                    .containsExactlyInAnyOrderEntriesOf(migrated);
            try (Admin admin = admin(broker)) {
                assertThat(get(admin.describeUserScramCredentials().users()))
                        .containsExactly("alice");
            }
            RoundTrip.check(broker.bootstrap(), TOPIC, List.of("old", "zookeeper", "odradek"));
            assertThat(broker.dataDirectory()).isDirectoryContaining("glob:**/deleted-0.*-stray");

            broker.stop();
            controller.stop().start(Kind.KAFKA);
            broker.start(Kind.KAFKA);
            RoundTrip.check(
                    broker.bootstrap(), TOPIC, List.of("old", "zookeeper", "odradek", "back"));
        }
    }

    /// Adds records and committed offsets, a topic in message format 1, a user, and a password that
    /// ZooKeeper stores encrypted.
    private static void fill(Node broker) throws Exception {
        RoundTrip.check(broker.bootstrap(), TOPIC, List.of("old"));
        try (Admin admin = admin(broker)) {
            var topic =
                    new NewTopic(OLD_FORMAT, 1, (short) 1)
                            .configs(Map.of("message.format.version", "0.10.2"));
            get(admin.createTopics(List.of(topic)).all());
            var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
            get(
                    admin.alterUserScramCredentials(
                                    List.of(
                                            new UserScramCredentialUpsertion(
                                                    "alice", scram, "secret")))
                            .all());
            var password = new ConfigEntry("listener.name.plaintext.ssl.key.password", "secret");
            get(
                    admin.incrementalAlterConfigs(
                                    Map.of(
                                            new ConfigResource(ConfigResource.Type.BROKER, "1"),
                                            List.of(
                                                    new AlterConfigOp(
                                                            password, AlterConfigOp.OpType.SET))))
                            .all());
        }
        var clients =
                Clients.of(broker.bootstrap())
                        .with("enable.idempotence", "false")
                        .with("compression.type", "gzip");
        try (var producer = clients.textProducer()) {
            producer.send(new ProducerRecord<>(OLD_FORMAT, "key", "value")).get();
        }
        Path segment = broker.dataDirectory().resolve(OLD_FORMAT + "-0").resolve(FIRST_SEGMENT);
        assertThat(StockTool.run("dump-log", "--files", segment.toString()).succeeded())
                .contains("magic: 1");
    }

    /// Adds the log of a topic that was deleted in ZooKeeper mode before it got a topic ID.
    private static void addLogWithoutTopicId(Node broker) throws IOException {
        Path log = Files.createDirectory(broker.dataDirectory().resolve("deleted-0"));
        Path segment = broker.dataDirectory().resolve(OLD_FORMAT + "-0").resolve(FIRST_SEGMENT);
        Files.copy(segment, log.resolve(FIRST_SEGMENT));
    }

    private static void assertNewBrokerRefuses(ZooKeeperCluster cluster) throws IOException {
        try (Node added = Node.create("zookeeper-added", Map.of())) {
            cluster.configureKraftBroker(added, 2);
            assertRefuses(
                    added.format(Kind.ODRADEK, List.of("-t", cluster.clusterId())), IN_PROGRESS);
        }
        assertThat(cluster.controller.process().out())
                .contains("broker 1 to unfence has been granted")
                .doesNotContain("broker 2 to unfence has been granted");
    }

    private static void assertRefuses(Node node, String reason) {
        Child process = node.launch(Kind.ODRADEK);
        assertThat(process.awaitExit(Duration.ofMinutes(2))).as(process.printed()).isEqualTo(1);
        assertThat(process.output()).contains(reason);
    }

    private static Admin admin(Node node) {
        return Clients.of(node.bootstrap()).admin();
    }
}
