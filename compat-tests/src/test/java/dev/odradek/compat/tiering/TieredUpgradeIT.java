package dev.odradek.compat.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Member;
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
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Upgrades a loaded cluster from a release, and goes back, while segments are tiered, the balancer
/// moves replicas, and schemas are registered. The property names the directory in which
/// `.ci/released` has built it.
@EnabledIfSystemProperty(named = "odradek.released", matches = ".+")
class TieredUpgradeIT {
    private static final int PARTITIONS = 12;

    /// Bytes per second at which the moves outlast all restarts.
    private static final long SLOW = 128 << 10;

    private static final long FAST = 16 << 20;

    @ParameterizedTest
    @ValueSource(strings = {"9a2e8aa0", "380e5f86d", "7460f4400"})
    void recordsAndSchemasSurviveAnUpgradeAndTheWayBack(String release)
            throws InterruptedException {
        var schemas = new RegisteredSchemas();
        upgradeAndGoBack(release, Registry.ENABLED, schemas::addAndVerify)
                .row("schemas", schemas.count())
                .print();
    }

    @Test
    void recordsSurviveAnUpgradeFromTheFirstReleaseWithTiering() throws InterruptedException {
        upgradeAndGoBack("f928a4b0", Map.of(), _ -> {}).print();
    }

    /// @param check receives the running nodes before, during and after each rolling restart
    private static Figures upgradeAndGoBack(
            String release, Map<String, String> features, Consumer<List<Member>> check)
            throws InterruptedException {
        Path released = Home.released(release);
        try (var store = S3Proxy.start("tiered-upgrade-store-" + release);
                var cluster =
                        TieredCluster.start(
                                "tiered-upgrade-" + release,
                                store,
                                store.settings(),
                                released,
                                id -> settings(id, features),
                                Kind.ODRADEK);
                var admin = new ClusterAdmin(cluster.bootstrap())) {
            Bulk up = replaceDuringMoves(cluster, admin, Home.checkout(), "skewed-up", check);
            cluster.traffic().checkReadableFromStart();
            Bulk back = replaceDuringMoves(cluster, admin, released, "skewed-back", check);

            for (Bulk each : List.of(up, back)) {
                assertThat(BulkCheck.verify(cluster.bootstrap(), each)).isEqualTo(each.records());
            }
            return cluster.finish(release + " to this build and back");
        }
    }

    private static Map<String, String> settings(int id, Map<String, String> features) {
        var settings = new HashMap<>(features);
        settings.put("broker.rack", id == 3 ? "b" : "a");
        return settings;
    }

    /// Fills a topic in one rack, and replaces all nodes while the balancer spreads it over both.
    /// Moves for evenness would start only after five minutes.
    private static Bulk replaceDuringMoves(
            TieredCluster cluster,
            ClusterAdmin admin,
            Path home,
            String topic,
            Consumer<List<Member>> check) {
        var bulk = new Bulk(topic, PARTITIONS, 6_000, 10_000, 0);
        check.accept(cluster.members());
        admin.enableBalancer("advise", SLOW);
        admin.create(topic, PARTITIONS, List.of(List.of(1, 2), List.of(2, 1)));
        new Topics(cluster.bootstrap()).awaitInSync(topic, Duration.ofMinutes(1));
        bulk.write(cluster.bootstrap(), 1);
        admin.setBalancer("mode", "balance");
        awaitMove(admin);

        cluster.replaceAll(stopped -> {
            check.accept(
                    cluster.members().stream().filter(each -> each.id() != stopped.id()).toList());
            stopped.node().odradekHome(home);
        });

        awaitMove(admin);
        admin.setBalancer("bytes.per.second", FAST);
        var _ =
                admin.awaitPlacement(
                        topic + " to span both racks",
                        _ -> admin.sizes(3, topic).size() == PARTITIONS);
        check.accept(cluster.members());
        return bulk;
    }

    private static void awaitMove(ClusterAdmin admin) {
        Await.until("the balancer to move a replica", () -> !admin.reassignments().isEmpty());
    }
}
