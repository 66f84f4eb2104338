package dev.odradek.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Topics;
import dev.odradek.compat.traffic.Traffic;
import dev.odradek.compat.traffic.Writer;
import java.io.IOException;
import java.time.Duration;
import java.util.function.IntUnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three nodes in mode `heal` serve producers with acks=all while every processor is busy. No
/// broker is fenced, no follower is held out, and no leader sends its clients away.
///
/// Use `-Dodradek.frozen.minutes=60` for a longer run, and `-Dodradek.frozen.threads=0` if other
/// programs keep the processors busy.
@Tag("long")
class NoFalseFenceIT {
    private static final Duration LENGTH =
            Duration.ofMinutes(Integer.getInteger("odradek.frozen.minutes", 3));
    private static final int THREADS =
            Integer.getInteger(
                    "odradek.frozen.threads", Runtime.getRuntime().availableProcessors());
    private static final Pattern OTHER_PROTECTIONS =
            Pattern.compile("Follower \\d+ is slow|It may have been replaced");
    private static final String TOPIC = "busy";
    private static final Traffic.Plan PLAN =
            new Traffic.Plan(TOPIC, 6, 2, new Writer.Load(150, 100), 20);

    private final EarlyFenceGauges gauges = new EarlyFenceGauges();
    private volatile boolean isBusy = true;

    @Test
    void fencesNoBrokerWhileAllProcessorsAreBusy() throws IOException {
        try (var cluster =
                Cluster.create(
                        "no-false-fence",
                        Shape.combined(3),
                        id -> gauges.settings(id, "heal"),
                        IntUnaryOperator.identity())) {
            cluster.format().start();
            try (var traffic = Traffic.startWithoutGroups(cluster, PLAN, 1, 30_000)) {
                keepProcessorsBusy(traffic);
                long fences = gauges.fences();
                new Figures(LENGTH.toMinutes() + " min with " + THREADS + " busy threads", "")
                        .row("early fences", fences)
                        .row("longest silence of a broker, ms", gauges.longestSilenceMs())
                        .row("records acknowledged", traffic.acknowledged())
                        .print();
                assertThat(fences).as(cluster::printed).isZero();
                for (Member member : cluster.members()) {
                    assertThat(member.node().process().out().lines())
                            .noneMatch(OTHER_PROTECTIONS.asPredicate());
                }
                traffic.finish();
            }
            assertFencesFrozenBroker(cluster);
        }
    }

    private void keepProcessorsBusy(Traffic traffic) {
        try {
            for (int i = 0; i < THREADS; i++) {
                Thread.ofPlatform().daemon().name("busy-" + i).start(this::spin);
            }
            traffic.pause(LENGTH.toMillis());
        } finally {
            isBusy = false;
        }
    }

    private void spin() {
        while (isBusy) {
            Thread.onSpinWait();
        }
    }

    /// Shows that early fences were enabled in this cluster.
    private void assertFencesFrozenBroker(Cluster cluster) throws IOException {
        int controller = new Topics(cluster.bootstrap()).activeController();
        Member frozen = cluster.member(controller % 3 + 1);
        try (var probe = new PartitionProbe(cluster.member(controller), TOPIC)) {
            frozen.pause();
            probe.awaitOutOfSync(frozen.id());
            frozen.resume();
        }
        assertThat(gauges.fences()).as("early fences after a broker was frozen").isOne();
    }
}
