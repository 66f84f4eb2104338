package dev.odradek.compat.tiering;

import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.SaslLogin;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.StockTool;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Brokers reach each other's partitions of `__remote_log_metadata` in a cluster with an
/// authorizer. That topic has one partition and one replica, so one of the two brokers is always
/// its client.
@Tag("long")
class CatalogSecurityIT {
    private static final String TOPIC = "events";
    private static final String CLIENT = "rlmm.config.remote.log.metadata.common.client.";
    private static final SaslLogin BROKER = new SaslLogin("PLAIN", "broker", "broker-secret");
    private static final SaslLogin CATALOG = new SaslLogin("PLAIN", "catalog", "catalog-secret");

    /// Test clients and controllers are anonymous super users.
    private static Map<String, String> settings(String name) throws IOException {
        Path bucket = Home.work().resolve(name + "-bucket");
        Folders.deleteTree(bucket);
        var settings =
                LostCluster.settings(
                        Map.of(
                                "rsm.config.storage.root",
                                Files.createDirectories(bucket).toString()));
        settings.put("rlmm.config.remote.log.metadata.topic.num.partitions", "1");
        settings.put("rlmm.config.remote.log.metadata.topic.replication.factor", "1");
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ANONYMOUS");
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,BROKERS:SASL_PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        settings.put(
                BROKER.setting("BROKERS"),
                BROKER.jaas(
                        Map.of(
                                "username",
                                BROKER.user(),
                                "password",
                                BROKER.password(),
                                "user_broker",
                                BROKER.password())));
        return settings;
    }

    private static void allow(Cluster cluster, String... acl) {
        var arguments =
                new ArrayList<>(List.of("--bootstrap-server", cluster.bootstrap(), "--add"));
        arguments.addAll(List.of(acl));
        StockTool.run("acls", arguments.toArray(String[]::new)).succeeded();
    }

    /// Each broker leads one of the two partitions.
    private static void checkBothBrokersCopy(Cluster cluster) {
        StockTool.run(
                        "topics",
                        "--bootstrap-server",
                        cluster.bootstrap(),
                        "--create",
                        "--topic",
                        TOPIC,
                        "--replica-assignment",
                        "1,2",
                        "--config",
                        "remote.storage.enable=true",
                        "--config",
                        "internal.segment.bytes=1024",
                        "--config",
                        "retention.ms=-1")
                .succeeded();
        for (int partition = 0; partition < 2; partition++) {
            LostCluster.write(cluster.bootstrap(), TOPIC, partition, "key", 3);
            LostCluster.awaitCopied(new Topics(cluster.bootstrap()), TOPIC, partition, 1);
        }
    }

    @Test
    void clusterActionSufficesOnTheInterBrokerListener() throws IOException {
        try (var cluster =
                Cluster.create(
                        "catalog-cluster-action",
                        Shape.combined(2),
                        settings("catalog-cluster-action"))) {
            cluster.of(Kind.ODRADEK).format().start();
            allow(
                    cluster,
                    "--allow-principal",
                    "User:broker",
                    "--operation",
                    "ClusterAction",
                    "--cluster");

            checkBothBrokersCopy(cluster);
        }
    }

    /// The listener is named, or else found through the bootstrap servers.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void clientSettingsSelectTheListenerAndThePrincipal(boolean namesListener) throws IOException {
        String name = "catalog-client-" + namesListener;
        var certificates = Certificates.make(Home.work().resolve(name + "-certificates"), "node");
        Map<String, String> settings = settings(name);
        settings.merge("listener.security.protocol.map", ",METADATA:SASL_SSL", String::concat);
        certificates
                .settings("node")
                .forEach((key, value) -> settings.put("listener.name.metadata." + key, value));
        settings.put(
                CATALOG.setting("METADATA"),
                CATALOG.jaas(Map.of("user_catalog", CATALOG.password())));
        var client = new TreeMap<>(CATALOG.settings());
        client.putAll(certificates.trust());
        client.put("security.protocol", "SASL_SSL");
        client.forEach((key, value) -> settings.put(CLIENT + key, value));

        try (var cluster = Cluster.create(name, Shape.combined(2), settings)) {
            String line =
                    namesListener
                            ? "remote.log.metadata.manager.listener.name=METADATA"
                            : CLIENT
                                    + "bootstrap.servers="
                                    + cluster.member(1).node().bootstrap("METADATA");
            for (Member member : cluster.members()) {
                Files.writeString(
                        member.node().propertiesFile(),
                        "\n" + line + "\n",
                        StandardOpenOption.APPEND);
            }
            cluster.of(Kind.ODRADEK).format().start();
            allow(
                    cluster,
                    "--allow-principal",
                    "User:catalog",
                    "--operation",
                    "Read",
                    "--operation",
                    "Write",
                    "--topic",
                    "__remote_log_metadata");

            checkBothBrokersCopy(cluster);
        }
    }
}
