package dev.odradek.compat.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Browser;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.NumberedTopic;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Shape;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests every page in a browser with an offline partition, a stuck reassignment and a stuck
/// consumer, and then without a quorum. The steps are in `console/outage.mjs`.
@Tag("long")
class ConsoleOutageIT {
    private final int port = Ports.free();

    @Test
    void outageLooksLikeOne() throws Exception {
        Browser.require();
        try (Cluster cluster =
                Cluster.create("console-outage", Shape.combined(3), this::settings, each -> each)) {
            cluster.of(Node.Kind.ODRADEK).format().start();
            String bootstrap = cluster.member(1).node().bootstrap();
            try (Admin admin = Clients.of(bootstrap).admin();
                    var consumer = consumer(bootstrap)) {
                var orders =
                        new NewTopic(
                                        "orders",
                                        Map.of(
                                                0,
                                                List.of(1, 2),
                                                1,
                                                List.of(1, 3),
                                                2,
                                                List.of(3, 1)))
                                .configs(Map.of("min.insync.replicas", "2"));
                admin.createTopics(List.of(orders, new NewTopic("heavy", Map.of(0, List.of(1)))))
                        .all()
                        .get();
                reassignToNode3(admin, new TopicPartition("orders", 2));
                new NumberedTopic(bootstrap, "orders", 3, 100).write();
                consumer.subscribe(List.of("orders"));
                assertThat(consumer.poll(Duration.ofMinutes(1))).isNotEmpty();

                cluster.member(3).stop();
                reassignToNode3(admin, new TopicPartition("heavy", 0));
                Browser.run("degraded", "http://127.0.0.1:" + port);

                cluster.member(2).kill();
                Browser.run("leaderless", "http://127.0.0.1:" + port);
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            }
        }
    }

    private Map<String, String> settings(int node) {
        return Map.of(
                "odradek.http.port",
                Integer.toString(node == 1 ? port : -1),
                "odradek.balancer.mode",
                "advise");
    }

    private static void reassignToNode3(Admin admin, TopicPartition partition) throws Exception {
        admin.alterPartitionReassignments(
                        Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(3)))))
                .all()
                .get();
    }

    private static KafkaConsumer<byte[], byte[]> consumer(String bootstrap) {
        return Clients.of(bootstrap)
                .with("group.id", "billing")
                .with("enable.auto.commit", false)
                .with("auto.offset.reset", "earliest")
                .consumer();
    }
}
