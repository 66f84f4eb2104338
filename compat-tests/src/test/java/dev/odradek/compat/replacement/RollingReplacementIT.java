package dev.odradek.compat.replacement;

import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.SaslLogin;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Changes;
import dev.odradek.compat.traffic.Kills;
import dev.odradek.compat.traffic.Traffic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A live cluster of three Apache Kafka nodes is replaced node by node and then switched back, with
/// only a stop and a start on each node's existing directory and properties. Stock clients run
/// throughout: producers, a reader, a classic consumer group, and an admin client that creates
/// topics and changes configs. If Apache Kafka is the implementation under test, every node is
/// replaced by Kafka again.
///
/// Enabled only for long runs, because [ReplacingPageIT] does the same without kills.
/// `-Dodradek.mixed.minutes=10` runs for at least that long, with 20 kills of each kind and at
/// least 1,000 acknowledged records per second. Use `-Dseed=` to repeat the same kills.
@EnabledIfSystemProperty(named = "odradek.mixed.minutes", matches = "[1-9][0-9]*")
class RollingReplacementIT {
    private static final int MINUTES = Integer.getInteger("odradek.mixed.minutes", 0);
    private static final int KILLS = Integer.getInteger("odradek.mixed.kills", 20);
    private static final long SEED = Long.getLong("seed", 1);
    private static final Kind OTHER = Kind.underTest() == Kind.KAFKA ? Kind.KAFKA : Kind.ODRADEK;
    private static final int STAGES = 6;
    private static final SaslLogin BROKERS =
            new SaslLogin("SCRAM-SHA-512", "broker", "broker-secret");
    private static final SaslLogin VOTERS = new SaslLogin("PLAIN", "voter", "voter-secret");

    private final Random random = new Random(SEED);

    @ParameterizedTest
    @EnumSource(Shape.Voters.class)
    void replacesLiveClusterAndRollsBack(Shape.Voters voters) {
        replaceAndBack(voters + " voters", voters, Map.of(), List.of());
    }

    /// Nodes authenticate to each other over TLS, and an authorizer enforces ACLs.
    @Test
    void replacesSecuredClusterAndRollsBack() {
        replaceAndBack("secured", Shape.Voters.DYNAMIC, secured(), BROKERS.addScram());
    }

    private static Map<String, String> secured() {
        var settings =
                new TreeMap<>(
                        Certificates.make(Home.work().resolve("rolling-certificates"), "node")
                                .settings("node"));
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,BROKERS:SASL_SSL,CONTROLLER:SASL_SSL");
        settings.put("ssl.client.auth", "required");
        settings.put("sasl.enabled.mechanisms", BROKERS.mechanism());
        settings.put("sasl.mechanism.inter.broker.protocol", BROKERS.mechanism());
        settings.put(
                BROKERS.setting("BROKERS"),
                BROKERS.jaas(Map.of("username", BROKERS.user(), "password", BROKERS.password())));
        settings.put("listener.name.controller.sasl.enabled.mechanisms", VOTERS.mechanism());
        settings.put("sasl.mechanism.controller.protocol", VOTERS.mechanism());
        settings.put(
                VOTERS.setting("CONTROLLER"),
                VOTERS.jaas(
                        Map.of(
                                "username",
                                VOTERS.user(),
                                "password",
                                VOTERS.password(),
                                "user_" + VOTERS.user(),
                                VOTERS.password())));
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ANONYMOUS;User:broker;User:voter");
        return settings;
    }

    private void replaceAndBack(
            String what, Shape.Voters voters, Map<String, String> settings, List<String> users) {
        System.out.println("rolling replacement, " + what + ", with -Dseed=" + SEED);
        try (var cluster =
                Cluster.create("rolling", Shape.combined(3).with(voters), settings)
                        .of(Kind.KAFKA)) {
            cluster.format(users.toArray(String[]::new)).start();
            var plan = Traffic.Plan.usual("rolling").at(600);
            try (var traffic = Traffic.start(cluster, plan, SEED);
                    var changes = Changes.start(cluster.bootstrap(), Duration.ofSeconds(1))) {
                var kills = new Kills(cluster, traffic, random);
                replaceAll(cluster, OTHER, traffic, kills);
                replaceAll(cluster, Kind.KAFKA, traffic, kills);
                int changeCount = changes.finish();
                Traffic.Outcome outcome = traffic.finish();
                outcome.addTo(
                                new Figures(
                                                "replaced node by node, " + what,
                                                "KAFKA, " + OTHER + ", KAFKA")
                                        .row("kills", kills.toString())
                                        .row("topics created, configs changed", changeCount))
                        .print();
                outcome.assertRateAtLeast(1_000);
            }
        }
    }

    private static void replaceAll(Cluster cluster, Kind by, Traffic traffic, Kills kills) {
        for (Member member : cluster.members()) {
            member.stop().become(by).start();
            traffic.awaitInSync();
            traffic.electPreferredLeaders();
            traffic.check("after " + member + " took over");
            kills.run(Math.ceilDiv(KILLS, STAGES), Duration.ofMinutes(MINUTES).dividedBy(STAGES));
        }
    }
}
