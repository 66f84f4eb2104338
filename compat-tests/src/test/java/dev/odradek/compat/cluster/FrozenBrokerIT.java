package dev.odradek.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Traffic;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Freezes a broker with SIGSTOP, and prints the time until another broker's metadata shows new
/// leaders, and the longest pause of a Java producer with `request.timeout.ms=1000`. No
/// acknowledged record is lost, and the broker rejoins after SIGCONT.
///
/// Each case has its own cluster, because a fence delays later ones. The machine must be quiet,
/// because a controller that has been stalled starts to count the silence again.
@Tag("alone")
@Tag("long")
class FrozenBrokerIT {
    private static final String TOPIC = "frozen";
    private static final int REQUEST_TIMEOUT_MS = 1_000;
    private static final Duration REJOIN_TIMEOUT = Duration.ofMinutes(2);

    /// The earliest fence without the balancer: the session timeout less a heartbeat interval.
    private static final long SESSION_MS_MIN = 9_000 - 2_000;

    /// Two heartbeat intervals, in which the brokers learn who may be fenced early.
    private static final long WARM_UP_MS = 4_000;

    private static final Figures FIGURES =
            new Figures("frozen broker, ms", "mode", "new leaders", "producer pause");

    private final EarlyFenceGauges gauges = new EarlyFenceGauges();

    enum Case {
        LEADER(Shape.combined(3), 2_000),
        IDLE_LEADER(Shape.combined(3), 2_000),
        ONLY_FOLLOWER(Shape.combined(3), 2_000),
        IDLE_ONLY_FOLLOWER(Shape.combined(3), 2_000),
        BROKER_ONLY_NODE(Shape.apart(1, 3), 2_000),
        ACTIVE_CONTROLLER(Shape.combined(3), 4_000);

        final Shape shape;
        final long goalMs;

        Case(Shape shape, long goalMs) {
            this.shape = shape;
            this.goalMs = goalMs;
        }

        boolean isIdle() {
            return this == IDLE_LEADER || this == IDLE_ONLY_FOLLOWER;
        }

        boolean leadsNothing() {
            return this == ONLY_FOLLOWER || this == IDLE_ONLY_FOLLOWER;
        }
    }

    @AfterAll
    static void printFigures() {
        FIGURES.print();
    }

    @ParameterizedTest
    @EnumSource
    void fencesFrozenBrokerEarly(Case frozen) throws IOException {
        try (Cluster cluster = create(frozen.shape, "heal").format().start()) {
            assertThat(run(cluster, frozen, "heal"))
                    .as(cluster::printed)
                    .isLessThanOrEqualTo(frozen.goalMs);
            assertThat(gauges.fences()).isOne();
            Await.until("the false alarm is counted", () -> gauges.falseAlarms() == 1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "ONLY_FOLLOWER", "ACTIVE_CONTROLLER"})
    void waitsForSessionTimeoutWhenOff(Case frozen) throws IOException {
        try (Cluster cluster = create(frozen.shape, "off").format().start()) {
            assertThat(run(cluster, frozen, "off")).isGreaterThan(SESSION_MS_MIN);
            assertThat(gauges.fences()).isZero();
        }
    }

    @Test
    void kafkaBrokerKeepsSessionTimeout() throws IOException {
        try (Cluster cluster = create(Case.BROKER_ONLY_NODE.shape, "heal")) {
            cluster.brokers().getFirst().become(Kind.KAFKA);
            cluster.format().start();
            assertThat(run(cluster, Case.BROKER_ONLY_NODE, "heal, Kafka broker"))
                    .isGreaterThan(SESSION_MS_MIN);
        }
    }

    private Cluster create(Shape shape, String mode) {
        return Cluster.create(
                "frozen-broker", shape, id -> settings(id, mode), IntUnaryOperator.identity());
    }

    /// Leaders must not remove the broker by themselves, because the ISRs show when it is fenced.
    private Map<String, String> settings(int nodeId, String mode) {
        var settings = new HashMap<>(gauges.settings(nodeId, mode));
        settings.put("odradek.slow.follower.ms", "0");
        return settings;
    }

    /// Returns the time from the freeze until the broker is in no ISR, in milliseconds.
    private static long run(Cluster cluster, Case frozen, String mode) throws IOException {
        var topics = new Topics(cluster.bootstrap());
        int controller = topics.activeController();
        Member victim =
                cluster.brokers().stream()
                        .filter(each ->
                                (each.id() == controller) == (frozen == Case.ACTIVE_CONTROLLER))
                        .findFirst()
                        .orElseThrow();
        if (frozen.isIdle()) {
            topics.create(TOPIC, 6, Map.of());
            prepare(topics, victim, frozen);
            long fencedMs = freeze(cluster, victim);
            thaw(topics, victim);
            FIGURES.row(frozen.toString(), mode, fencedMs);
            return fencedMs;
        }
        try (var traffic =
                Traffic.startWithoutGroups(
                        cluster, Traffic.Plan.usual(TOPIC), 1, REQUEST_TIMEOUT_MS)) {
            prepare(topics, victim, frozen);
            long from = System.nanoTime();
            long fencedMs = freeze(cluster, victim);
            traffic.awaitFlow();
            long until = System.nanoTime();
            thaw(topics, victim);
            double pauseMs = traffic.finish().silences().longestOfOneMs(from, until);
            FIGURES.row(frozen.toString(), mode, fencedMs, Math.round(pauseMs));
            return fencedMs;
        }
    }

    private static void prepare(Topics topics, Member victim, Case frozen) {
        if (frozen.leadsNothing()) {
            topics.moveLeadersFrom(TOPIC, victim.id());
        }
        Await.until(
                "the leaders are in place",
                () -> topics.leaders(TOPIC).size() == (frozen.leadsNothing() ? 2 : 3));
        Await.pauseMs(WARM_UP_MS);
    }

    private static long freeze(Cluster cluster, Member victim) throws IOException {
        List<Member> others =
                cluster.brokers().stream().filter(each -> each.id() != victim.id()).toList();
        try (var first = new PartitionProbe(others.getFirst(), TOPIC);
                var last = new PartitionProbe(others.getLast(), TOPIC)) {
            assertThat(first.partitions())
                    .allMatch(each -> each.inSyncReplicaIds.contains(victim.id()));
            long from = System.nanoTime();
            victim.pause();
            first.awaitOutOfSync(victim.id());
            last.awaitOutOfSync(victim.id());
            long elapsedMs = Duration.ofNanos(System.nanoTime() - from).toMillis();
            assertThat(first.partitions()).allMatch(each -> each.leaderId.isPresent());
            return elapsedMs;
        }
    }

    private static void thaw(Topics topics, Member victim) {
        victim.resume();
        topics.awaitInSync(TOPIC, REJOIN_TIMEOUT);
    }
}
