package dev.odradek.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.RoundTrip;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.Shape.Role;
import dev.odradek.compat.traffic.ClusterAdmin;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Two of three machines are lost with all their disks. `odradek-health.sh` shows that, and
/// `odradek-recover.sh` lets the third continue.
@Tag("long")
class LostMajorityIT {
    @ParameterizedTest
    @EnumSource(names = {"STATIC", "DYNAMIC"})
    void survivorLeadsWhatItHasAndKafkaCanTakeOver(Shape.Voters voters) throws Exception {
        var shape = new Shape(List.of(Role.COMBINED, Role.COMBINED, Role.COMBINED), voters);
        try (Cluster cluster =
                Cluster.create(
                        "lost-majority-" + voters,
                        shape,
                        _ ->
                                Map.of(
                                        "broker.session.timeout.ms",
                                        "60000",
                                        "min.insync.replicas",
                                        "1"),
                        port -> port)) {
            cluster.of(Kind.ODRADEK).format().start();
            Node survivor = cluster.member(1).node();
            var admin = new ClusterAdmin(cluster.bootstrap());
            admin.create("orders", 1, List.of(List.of(2, 3, 1)), Map.of());
            admin.create("gone", 1, List.of(List.of(2, 3)), Map.of());
            admin.close();
            RoundTrip.check(cluster.bootstrap(), "orders", List.of("one"));
            Await.until("a healthy cluster", () -> health(survivor), ended -> ended.status() == 0);
            assertThat(recover(survivor, "--yes").err()).contains("is locked by another process");

            for (int id : List.of(2, 3)) {
                cluster.member(id).kill();
                Folders.deleteTree(cluster.member(id).node().dataDirectory());
            }
            Child.Ended outage =
                    Await.until(
                            "a lost quorum",
                            () -> health(survivor),
                            ended -> ended.out().contains("no active controller"));
            assertThat(outage.status()).isEqualTo(2);
            assertThat(outage.out())
                    .contains("Runbook: docs/operating/runbook-alerts.md#a-node-is-down");
            survivor.kill();

            assertThat(recover(survivor).err()).contains("Nothing was changed");
            assertThat(recover(survivor, "--dry-run").out())
                    .contains("(--lost-brokers): none", "OFFLINE until a fenced broker returns");
            Child.Ended recovered = recover(survivor, "--yes", "--lost-brokers", "2", "3");
            assertThat(recovered.status()).as(recovered.err()).isZero();
            assertThat(recovered.out())
                    .contains(
                            "(--lost-brokers): 2, 3",
                            "OFFLINE, because all replicas are lost\n  gone: 0");
            assertThat(recover(survivor, "--yes").err()).contains("already the only voter");

            survivor.start(Kind.ODRADEK);
            RoundTrip.check(survivor.bootstrap(), "orders", List.of("one", "two"));
            String reason = "gone-0: no replica is known to have all records";
            assertThat(health(survivor).out()).contains(reason, "request an unclean election");
            assertThat(survivor.process().out()).contains("No leader for " + reason);
            survivor.stop();

            survivor.start(Kind.KAFKA);
            RoundTrip.check(survivor.bootstrap(), "orders", List.of("one", "two", "three"));
        }
    }

    private static Child.Ended health(Node node) {
        return run(node, "odradek-health.sh", List.of("--bootstrap-server", node.bootstrap()));
    }

    private static Child.Ended recover(Node node, String... options) {
        return run(
                node,
                "odradek-recover.sh",
                Stream.concat(Stream.of(node.propertiesFile().toString()), Stream.of(options))
                        .toList());
    }

    private static Child.Ended run(Node node, String script, List<String> arguments) {
        var command =
                new ArrayList<>(
                        List.of(
                                "bash",
                                "-c",
                                "exec \"$0\" \"$@\" </dev/null",
                                Home.checkout().resolve("bin/" + script).toString()));
        command.addAll(arguments);
        return Child.run(
                node.directory().resolve(script),
                Map.of("LOG_DIR", node.logs().toString()),
                command);
    }
}
