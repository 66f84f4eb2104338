package dev.odradek.compat.replacement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Changes;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Traffic;
import dev.odradek.compat.traffic.Transactor;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Three nodes of Apache Kafka 3.9, started with the JVM options that Kafka's documentation
/// recommends, are replaced one by one with the same options. One goes back to Kafka and is
/// replaced again; then all features are upgraded. Producers with `acks=all`, a consumer group, a
/// transactional producer and an admin client run throughout, and nothing may be lost.
///
/// `-Dodradek.compat.all=true` adds dynamic voters. `-Dodradek.older.kafka=<libs>` names the jars
/// of another release.
class OlderClusterReplacementIT {
    private static final long SEED = Long.getLong("seed", 1);

    /// From "Java Version" in Kafka's operations guide, with a smaller heap.
    private static final List<String> DOCUMENTED_JVM_OPTIONS =
            List.of(
                    "-Xmx512m",
                    "-Xms512m",
                    "-XX:MetaspaceSize=96m",
                    "-XX:+UseG1GC",
                    "-XX:MaxGCPauseMillis=20",
                    "-XX:InitiatingHeapOccupancyPercent=35",
                    "-XX:G1HeapRegionSize=16M",
                    "-XX:MinMetaspaceFreeRatio=50",
                    "-XX:MaxMetaspaceFreeRatio=80",
                    "-XX:+ExplicitGCInvokesConcurrent");

    static List<Shape.Voters> voters() {
        return Boolean.getBoolean("odradek.compat.all")
                ? List.of(Shape.Voters.STATIC, Shape.Voters.DYNAMIC)
                : List.of(Shape.Voters.STATIC);
    }

    @ParameterizedTest
    @MethodSource("voters")
    void replacesEveryNodeUnderLoadWithoutLoss(Shape.Voters voters)
            throws InterruptedException, ExecutionException {
        try (var cluster = olderCluster(voters)) {
            cluster.format().start();
            var plan = Traffic.Plan.usual("replaced").at(150);
            try (var traffic = Traffic.startWithClassicGroup(cluster, plan, SEED);
                    var transactor = Transactor.start(cluster.bootstrap(), "transactional");
                    var changes = Changes.start(cluster.bootstrap(), Duration.ofSeconds(10))) {
                var load = new Load(new Topics(cluster.bootstrap()), traffic, transactor);
                load.awaitProgress("on Kafka alone");

                // The active controller is replaced last, so that Odradek brokers run under Kafka's
                // controller.
                int active = load.topics().activeController();
                List<Member> order =
                        cluster.members().stream()
                                .sorted(Comparator.comparing(member -> member.id() == active))
                                .toList();
                for (Member member : order) {
                    load.replace(member, Kind.ODRADEK);
                }
                // Then a Kafka broker runs under Odradek's controller.
                load.replace(order.getLast(), Kind.KAFKA);
                load.replace(order.getLast(), Kind.ODRADEK);

                upgradeFeatures(cluster);
                load.awaitProgress("after the upgrade");

                var figures =
                        new Figures("an older cluster replaced", voters + " voters")
                                .row("topics created, configs changed", changes.finish())
                                .row("transactions committed", transactor.finish());
                traffic.finish().addTo(figures).print();
            }
        }
    }

    /// The clients that run throughout.
    private record Load(Topics topics, Traffic traffic, Transactor transactor) {
        void replace(Member member, Kind successor) {
            member.stop();
            // Three replicas, one of them on the stopped broker.
            topics.create("without-process-" + member.pid(), 1, Map.of());
            awaitProgress("while " + member + " is stopped");
            member.become(successor).start();
            traffic.awaitInSync();
            traffic.electPreferredLeaders();
            awaitProgress("after " + member + " took over");
        }

        void awaitProgress(String when) {
            traffic.awaitFlow();
            transactor.awaitCommit();
            traffic.check(when);
        }
    }

    private static Cluster olderCluster(Shape.Voters voters) {

        // Compiling less saves most of the processor time of a short-lived Kafka node.
        List<String> kafkaOptions =
                Stream.concat(DOCUMENTED_JVM_OPTIONS.stream(), Stream.of("-XX:TieredStopAtLevel=1"))
                        .toList();
        var settings = Map.of("log.cleaner.dedupe.buffer.size", "8000000");
        var cluster = Cluster.create("older", Shape.combined(3).with(voters), settings);
        for (Member member : cluster.members()) {
            dev.odradek.compat.harness.KafkaRelease.LAST_OF_3
                    .installOn(member.node())
                    .kafkaJvm(kafkaOptions)
                    .environment("KAFKA_HEAP_OPTS", String.join(" ", DOCUMENTED_JVM_OPTIONS));
        }
        return cluster.of(Kind.KAFKA);
    }

    /// Raises every feature but `kraft.version` to the highest level.
    private static void upgradeFeatures(Cluster cluster)
            throws InterruptedException, ExecutionException {
        try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            var updates = new HashMap<String, FeatureUpdate>();
            var features = admin.describeFeatures().featureMetadata().get();
            features.supportedFeatures()
                    .forEach((name, range) ->
                            updates.put(
                                    name,
                                    new FeatureUpdate(
                                            range.maxVersion(),
                                            FeatureUpdate.UpgradeType.UPGRADE)));
            updates.remove("kraft.version");
            assertThat(features.finalizedFeatures()).doesNotContainKey("transaction.version");
            assertThat(updates).containsKeys("metadata.version", "transaction.version");
            admin.updateFeatures(updates).all().get();
        }
    }
}
