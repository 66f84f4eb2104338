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

/// Two live processes have the same `node.id`, each with its own directory and ports. The
/// controller rejects the second while the first is alive, and registers it afterwards.
@Tag("long")
class DuplicateBrokerIdIT {
    private static final int BROKER_ID = 3;
    private static final int SESSION_MS = 6_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    // Both Odradek and Apache Kafka log the name of the error.
    private static final Pattern REJECTED = Pattern.compile("DUPLICATE_BROKER_REGISTRATION");
    private static final Pattern REGISTRATION =
            Pattern.compile("\"REGISTER_BROKER_RECORD\".*\"brokerId\":" + BROKER_ID + ",");

    @Test
    @Timeout(240)
    void duplicateBrokerRegistersOnlyAfterFirstDies() {
        try (var cluster =
                Cluster.create(
                                "duplicate-broker-id",
                                Shape.apart(1, 3),
                                DuplicateBrokerIdIT::settings,
                                port -> port)
                        .of(Node.Kind.underTest())) {
            cluster.format();
            List<Member> initial = cluster.members().subList(0, BROKER_ID);
            initial.forEach(Member::launch);
            initial.forEach(member -> member.node().awaitStarted());
            Member controller = cluster.member(1);
            Member first = cluster.member(BROKER_ID);
            Member second = cluster.member(BROKER_ID + 1);
            try (var traffic = Traffic.start(cluster, Traffic.Plan.usual("shared"), 1)) {
                List<String> registered = registrations(controller);
                assertThat(registered).hasSize(1);

                Child rejected = second.launch().node().process();
                rejected.awaitOutput(
                        "a rejected registration", out -> REJECTED.matcher(out).find(), TIMEOUT);
                // The session would expire during this pause if the first broker's heartbeats did
                // not renew it.
                traffic.pause(SESSION_MS + 1_000);
                traffic.awaitFlow();
                assertThat(registrations(controller)).isEqualTo(registered);
                assertThat(rejected.isAlive()).as("the second broker is still retrying").isTrue();

                first.kill();
                second.node().awaitStarted();
                // Traffic flows only if both replicas are in sync, and the second broker is one of
                // them.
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

    /// Returns every registration record of the broker ID in the controller's log, including its
    /// epoch.
    private static List<String> registrations(Member controller) {
        return MetadataLog.of(controller).records().stream()
                .filter(REGISTRATION.asPredicate())
                .toList();
    }
}
