package dev.odradek.compat.mirror;

import static dev.odradek.compat.harness.Shape.Role.BROKER;
import static dev.odradek.compat.harness.Shape.Role.COMBINED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.junit.jupiter.api.Test;

/// Shows that a real controller behaves as `MirrorCreatorTest` assumes.
class MirrorReplicationIT {
    @Test
    void usesEveryRegisteredBrokerAndReportsThatTheyAreTooFew() throws Exception {
        var settings = new HashMap<>(Kills.SHORT_SESSIONS);
        settings.put("default.replication.factor", "1");
        var three = new Shape(List.of(COMBINED, BROKER, BROKER), Shape.Voters.STATIC);
        var two = new Shape(List.of(COMBINED, BROKER), Shape.Voters.STATIC);
        try (var source = Cluster.create("mirror-replication-source", three, Map.of());
                var target = Cluster.create("mirror-replication-target", two, settings);
                Admin admin = Clients.of(target.member(1).node().bootstrap()).admin();
                var operator =
                        new Operator(
                                source.member(1).node().directory(),
                                Clients.of(source.bootstrap()),
                                Clients.of(target.bootstrap()))) {
            target.of(Kind.ODRADEK).format().start().member(2).kill();
            source.of(Kind.ODRADEK).format("-t", SourceCluster.ID).start();
            new Topics(source.bootstrap()).create("orders", 1, Map.of());
            for (var member : source.members()) {
                Await.until(
                        "the topic",
                        () -> new Topics(member.node().bootstrap()).names().contains("orders"));
            }
            Await.until(
                    "broker 2 to be fenced",
                    () -> admin.describeCluster().nodes().get().size() == 1);

            operator.follow(Operator.COPY);
            operator.awaitCopierOutput(
                    "Mirror orders has replication factor 2 and min.insync.replicas=1");

            assertThat(operator.copierOutput())
                    .contains(
                            "because the target has only 2 brokers",
                            "Brokers [2] of the target are down");
            Await.until("the mirror", () -> admin.listTopics().names().get().contains("orders"));
            assertThat(admin.describeTopics(List.of("orders")).allTopicNames().get().values())
                    .flatMap(TopicDescription::partitions)
                    .singleElement()
                    .satisfies(partition -> assertThat(partition.replicas()).hasSize(2));
        }
    }
}
