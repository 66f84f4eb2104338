package dev.odradek.compat.console;

import dev.odradek.compat.harness.Browser;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Ports;
import dev.odradek.compat.harness.Shape;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests the figures that the console shows for a broker that runs Apache Kafka, and is later
/// frozen. The steps are in `console/usage.mjs`.
@Tag("long")
class ConsoleUsageIT {
    private final int port = Ports.free();

    static List<KafkaRelease> releases() {
        return List.of(KafkaRelease.ALL.getFirst(), KafkaRelease.REFERENCE);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void showsFiguresOfKafkaBroker(KafkaRelease release) throws Exception {
        Browser.require();
        var shape = new Shape(List.of(Shape.Role.COMBINED, Shape.Role.BROKER), Shape.Voters.STATIC);
        var settings =
                Map.of("odradek.http.port", Integer.toString(port), "min.insync.replicas", "1");
        try (var cluster = Cluster.create("console-usage", shape, settings).of(Kind.KAFKA)) {
            cluster.members().forEach(member -> release.installOn(member.node()));
            cluster.format().member(1).become(Kind.ODRADEK);
            cluster.start();
            try (Admin admin = Clients.of(cluster.bootstrap()).admin()) {
                admin.createTopics(
                                List.of(
                                        new NewTopic(
                                                "orders", Map.of(0, List.of(1), 1, List.of(2)))))
                        .all()
                        .get();
            }

            Browser.run("kafka", "http://127.0.0.1:" + port);
            cluster.member(2).pause();
            try {
                Browser.run("frozen", "http://127.0.0.1:" + port);
            } finally {
                cluster.member(2).resume();
            }
        }
    }
}
