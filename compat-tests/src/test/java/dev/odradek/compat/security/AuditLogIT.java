package dev.odradek.compat.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The audit log of real processes, under the stock Admin client.
class AuditLogIT {
    private static final String CREATED =
            "Request CREATE_TOPICS by User:ANONYMOUS from 127.0.0.1 (client ID \"creator\"";
    private static final String DELETED =
            "Request DELETE_TOPICS by User:ANONYMOUS from 127.0.0.1 (client ID \"deleter\"";

    /// The configuration names only Kafka's loggers, and is edited so that Log4j reads it.
    @Test
    void followsLoggingConfigurationWrittenForKafka() throws Exception {
        try (Node node = Node.create("audit-log", Map.of())) {
            Path file = node.directory().resolve("log4j2.yaml");
            String defaults = Files.readString(Home.checkout().resolve("config/log4j2.yaml"));
            Files.writeString(file, defaults.replace("server.log", "custom.log"));
            node.format(Kind.ODRADEK)
                    .environment("KAFKA_LOG4J_OPTS", "-Dlog4j2.configurationFile=file:" + file)
                    .start(Kind.ODRADEK);

            createAndDelete(Clients.of(node.bootstrap()));
            node.stop();

            assertLogged(node, "custom.log", ")");
        }
    }

    @Test
    @Tag("long")
    void controllerLogsClientsOfKafkaBrokerAndItsOwn() throws Exception {
        try (var cluster =
                Cluster.create("audit-controller", Shape.apart(1, 1), Map.of())
                        .of(Kind.ODRADEK, Kind.KAFKA)) {
            cluster.format().start();

            createAndDelete(Clients.of(cluster.bootstrap()));
            try (Admin direct =
                    Clients.ofControllers(cluster.bootstrapControllers())
                            .with("client.id", "direct")
                            .admin()) {
                direct.unregisterBroker(2).all().get();
            }
            Node controller = cluster.member(1).stop().node();

            assertLogged(controller, "server.log", ", forwarded by User:ANONYMOUS from 127.0.0.1)");
            assertThat(controller.logs().resolve("server.log"))
                    .content()
                    .contains("(client ID \"direct\") succeeded: [{\"broker\":2}]");
        }
    }

    @Test
    @Tag("long")
    void brokerLogsWhatItForwardsToKafkaController() throws Exception {
        try (var cluster =
                Cluster.create("audit-broker", Shape.apart(1, 1), Map.of())
                        .of(Kind.KAFKA, Kind.ODRADEK)) {
            cluster.format().start();

            createAndDelete(Clients.of(cluster.bootstrap()));

            assertLogged(cluster.member(2).stop().node(), "server.log", ")");
        }
    }

    private static void createAndDelete(Clients clients) throws Exception {
        try (Admin creator = clients.with("client.id", "creator").admin();
                Admin deleter = clients.with("client.id", "deleter").admin()) {
            creator.createTopics(List.of(new NewTopic("orders", 2, (short) 1))).all().get();
            deleter.deleteTopics(List.of("orders")).all().get();
        }
    }

    /// @param end the rest of the text about the sender
    private static void assertLogged(Node node, String file, String end) {
        assertThat(node.logs().resolve(file))
                .content()
                .containsOnlyOnce(
                        CREATED
                                + end
                                + " succeeded: [{\"topic\":\"orders\",\"partitions\":2,\"replicationFactor\":1}]")
                .containsOnlyOnce(DELETED + end + " succeeded: [{\"topic\":\"orders\"}]");
    }
}
