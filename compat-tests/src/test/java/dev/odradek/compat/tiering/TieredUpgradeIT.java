package dev.odradek.compat.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Registry;
import dev.odradek.compat.store.S3Proxy;
import dev.odradek.compat.traffic.Bulk;
import dev.odradek.compat.traffic.BulkCheck;
import dev.odradek.compat.traffic.ClusterAdmin;
import dev.odradek.compat.traffic.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Upgrades a loaded cluster from the last release, and goes back, while segments are tiered, the
/// balancer moves replicas, and schemas are registered. The property names the directory in which
/// `.ci/released` has built it.
@EnabledIfSystemProperty(named = "odradek.released", matches = ".+")
class TieredUpgradeIT {
    private static final String RELEASE = "9a2e8aa0";
    private static final int PARTITIONS = 12;

    /// Bytes per second at which the moves outlast all restarts.
    private static final long SLOW = 128 << 10;

    private static final long FAST = 16 << 20;

    private final RegisteredSchemas schemas = new RegisteredSchemas();

    @Test
    void recordsSurviveAnUpgradeAndTheWayBack() throws InterruptedException {
        Path released = Home.released(RELEASE);
        try (var store = S3Proxy.start("tiered-upgrade-store");
                var cluster =
                        TieredCluster.start(
                                "tiered-upgrade",
                                store,
                                store.settings(),
                                released,
                                TieredUpgradeIT::settings,
                                Kind.ODRADEK);
                var admin = new ClusterAdmin(cluster.bootstrap())) {
            Bulk up = replaceDuringMoves(cluster, admin, Home.checkout(), "skewed-up");
            cluster.traffic().checkReadableFromStart();
            Bulk back = replaceDuringMoves(cluster, admin, released, "skewed-back");

            for (Bulk each : List.of(up, back)) {
                assertThat(BulkCheck.verify(cluster.bootstrap(), each)).isEqualTo(each.records());
            }
            cluster.finish(RELEASE + " to this build and back")
                    .row("schemas", schemas.count())
                    .print();
        }
    }

    private static Map<String, String> settings(int id) {
        var settings = new HashMap<>(Registry.ENABLED);
        settings.put("broker.rack", id == 3 ? "b" : "a");
        return settings;
    }

    /// Fills a topic in one rack, and replaces all nodes while the balancer spreads it over both.
    /// Moves for evenness would start only after five minutes.
    private Bulk replaceDuringMoves(
            TieredCluster cluster, ClusterAdmin admin, Path home, String topic) {
        var bulk = new Bulk(topic, PARTITIONS, 6_000, 10_000, 0);
        schemas.addAndVerify(cluster.members());
        admin.enableBalancer("advise", SLOW);
        admin.create(topic, PARTITIONS, List.of(List.of(1, 2), List.of(2, 1)));
        new Topics(cluster.bootstrap()).awaitInSync(topic, Duration.ofMinutes(1));
        bulk.write(cluster.bootstrap(), 1);
        admin.setBalancer("mode", "balance");
        awaitMove(admin);

        cluster.replaceAll(stopped -> {
            schemas.addAndVerify(
                    cluster.members().stream().filter(each -> each.id() != stopped.id()).toList());
            stopped.node().odradekHome(home);
        });

        awaitMove(admin);
        admin.setBalancer("bytes.per.second", FAST);
        var _ =
                admin.awaitPlacement(
                        topic + " to span both racks",
                        _ -> admin.sizes(3, topic).size() == PARTITIONS);
        schemas.addAndVerify(cluster.members());
        return bulk;
    }

    private static void awaitMove(ClusterAdmin admin) {
        Await.until("the balancer to move a replica", () -> !admin.reassignments().isEmpty());
    }
}
