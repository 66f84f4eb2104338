package dev.odradek.compat.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.DiskFaults;
import dev.odradek.compat.harness.Requirement;
import java.time.Duration;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Three nodes with the default heap suffer all production faults at once: stalled directories,
/// slow flushes, a slow follower, slow TLS consumers and bursts of large requests, beside frequent
/// rolls, retention and many lightly loaded partitions. No acknowledged record is lost, duplicated
/// or reordered, and no node exits or logs a bug.
///
/// The short form has two rounds of faults. `-Dodradek.soak.minutes=60` is the long form, with a
/// round every 30 seconds; from 15 minutes on, it also asserts that memory, threads and open files
/// stay flat. `-Dseed=` selects the schedule of faults.
@EnabledOnOs(OS.LINUX)
@Tag("long")
class SoakIT {
    private static final Duration LENGTH =
            Duration.ofMinutes(Integer.getInteger("odradek.soak.minutes", 0));
    private static final boolean LONG = LENGTH.isPositive();
    private static final long SEED = Long.getLong("seed", 1);

    private static final Duration FLAT_FROM = Duration.ofMinutes(15);
    private static final Duration ROUND = Duration.ofSeconds(LONG ? 30 : 0);
    private static final Duration FAILURE_TIMEOUT = Duration.ofSeconds(LONG ? 30 : 15);
    private static final Duration SHORT_STALL_MAX = Duration.ofSeconds(LONG ? 14 : 3);
    private static final int LIGHT_PARTITIONS = LONG ? 300 : 30;
    private static final int SLOW_CONSUMERS = LONG ? 300 : 60;
    private static final int ROUNDS_MIN = 2;
    private static final int ROUNDS_PER_SAMPLE = 2;
    private static final int ROUNDS_PER_FAILURE = 10;

    private final Random random = new Random(SEED);

    @Test
    void losesNothingAndStaysFlatUnderAllFaults() throws Exception {
        Requirement.program(DiskFaults.COMPILER, "gcc libc6-dev");
        System.out.println("Soak test with -Dseed=" + SEED);
        try (var cluster = new SoakCluster(FAILURE_TIMEOUT)) {
            cluster.start();
            try (var traffic = new VerifiedTraffic(cluster, LIGHT_PARTITIONS, SEED);
                    var bursts = new Bursts(cluster);
                    var consumers = new SlowConsumers(cluster, SLOW_CONSUMERS, SEED)) {
                var footprints = new Footprints(cluster);
                soak(cluster, traffic, bursts, consumers, footprints);
                consumers.finish();
                traffic.finish();
                cluster.check();
                footprints.figures().print();
                if (LENGTH.compareTo(FLAT_FROM) >= 0) {
                    assertThat(traffic.deleted()).as("records deleted by retention").isPositive();
                    assertThat(footprints.grown()).as("resources that have grown").isEmpty();
                }
            }
        }
    }

    private void soak(
            SoakCluster cluster,
            VerifiedTraffic traffic,
            Bursts bursts,
            SlowConsumers consumers,
            Footprints footprints) {
        long start = System.nanoTime();
        double cpuAtStart = cluster.cpuSeconds();
        for (int number = 1; number <= ROUNDS_MIN || since(start).compareTo(LENGTH) < 0; number++) {
            long roundStart = System.nanoTime();
            FaultRound round = nextRound(number);
            System.out.println("Round " + number + ": " + round);
            round.inject(cluster, bursts::start);
            bursts.awaitAcknowledged();
            traffic.awaitAcknowledged();
            cluster.awaitHealed();
            cluster.check();
            consumers.check();
            Await.pauseMs(ROUND.minus(since(roundStart)).toMillis());
            if (number % ROUNDS_PER_SAMPLE == 0) {
                System.out.printf(
                        Locale.ROOT,
                        "After %d s: %d records, %d large records, %d slow responses, %.2f cores; %s%n",
                        since(start).toSeconds(),
                        traffic.acknowledged(),
                        bursts.sent(),
                        consumers.responses(),
                        (cluster.cpuSeconds() - cpuAtStart) / since(start).toSeconds(),
                        footprints.sample());
            }
        }
    }

    /// A directory fails in the second round, and occasionally after that.
    private FaultRound nextRound(int number) {
        boolean fails =
                number == ROUNDS_MIN
                        || (number > ROUNDS_MIN && random.nextInt(ROUNDS_PER_FAILURE) == 0);
        return fails
                ? FaultRound.withFailure(random)
                : FaultRound.withShortStall(random, SHORT_STALL_MAX);
    }

    private static Duration since(long nanoTime) {
        return Duration.ofNanos(System.nanoTime() - nanoTime);
    }
}
