package dev.odradek.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.MetadataLog;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Traffic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Two live processes with one `node.id`, each with a directory and ports of its own: the
/// controller refuses the second for as long as the first lives, and then gives it the first one's
/// place.
@Tag("long")
class DuplicateBrokerIdIT {
    private static final int BROKER_ID = 3;
    private static final int SESSION_MS = 6_000;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    // Each kind has words of its own for the same answer.
    private static final Pattern REFUSED =
            Pattern.compile(
                    "DUPLICATE_BROKER_REGISTRATION|Broker id "
                            + BROKER_ID
                            + " is registered by another process");
    private static final Pattern REGISTRATION =
            Pattern.compile("\"REGISTER_BROKER_RECORD\".*\"brokerId\":" + BROKER_ID + ",");

    @Test
    @Timeout(240)
    void theSecondWaitsUntilTheFirstIsDead() {
        try (var cluster =
                Cluster.create(
                                "duplicate-broker-id",
                                Shape.apart(1, 3),
                                DuplicateBrokerIdIT::settings,
                                port -> port)
                        .of(Node.Kind.underTest())) {
            cluster.format();
            List<Member> atFirst = cluster.members().subList(0, BROKER_ID);
            atFirst.forEach(Member::launch);
            atFirst.forEach(member -> member.node().awaitStarted());
            Member controller = cluster.member(1);
            Member first = cluster.member(BROKER_ID);
            Member second = cluster.member(BROKER_ID + 1);
            try (var traffic = Traffic.start(cluster, Traffic.Plan.usual("shared"), 1)) {
                List<String> registered = registrations(controller);
                assertThat(registered).hasSize(1);

                Child refused = second.launch().node().process();
                refused.awaitOutput("a refusal", out -> REFUSED.matcher(out).find(), PATIENCE);
                // A session that the first one's heartbeats did not renew would end meanwhile.
                traffic.pause(SESSION_MS + 1_000);
                traffic.awaitFlow();
                assertThat(registrations(controller)).isEqualTo(registered);
                assertThat(refused.isAlive()).as("the second still tries").isTrue();

                first.kill();
                second.node().awaitStarted();
                // Both replicas must be in sync for that, and the second is one of them.
                traffic.awaitFlow();
                traffic.awaitInSync();
                assertThat(registrations(controller)).hasSize(2).containsAll(registered);
                traffic.finish();
            }
        }
    }

    private static Map<String, String> settings(int member) {
        var settings =
                new HashMap<>(
                        Map.of(
                                "broker.session.timeout.ms", Integer.toString(SESSION_MS),
                                "broker.heartbeat.interval.ms", "500",
                                "default.replication.factor", "2",
                                "offsets.topic.replication.factor", "2"));
        if (member > BROKER_ID) {
            settings.put("node.id", Integer.toString(BROKER_ID));
        }
        return settings;
    }

    /// Every registration of the id that the controller wrote into its log, with its epoch.
    private static List<String> registrations(Member controller) {
        return MetadataLog.of(controller).records().stream()
                .filter(REGISTRATION.asPredicate())
                .toList();
    }
}
