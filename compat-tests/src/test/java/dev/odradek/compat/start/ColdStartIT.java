package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Vitals;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToDoubleFunction;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Measures the time from running `bin/kafka-server-start.sh` on a freshly formatted directory to
/// the first acknowledged record of a stock producer, including topic creation, and the resource
/// usage of the idle node.
///
/// `-Dodradek.compat.starts=5` sets the number of timed starts and enables the assertion on startup
/// time.
class ColdStartIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final int RUNS = Integer.getInteger("odradek.compat.starts", 1);
    private static final double WALL_SECONDS = 1.5;
    private static final double IDLE_RESIDENT_MIB = 250;
    private static final Duration IDLE_PERIOD = Duration.ofSeconds(3);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PREPARE_TIMEOUT = Duration.ofMinutes(5);

    private static final String CPU_COMMAND =
            "awk -v hz=$(getconf CLK_TCK) '{print ($14+$15+$16+$17)/hz}' /proc/$pid/stat";
    private static final String RESIDENT_COMMAND = "awk '/VmRSS/{print $2/1024}' /proc/$pid/status";
    private static final String THREADS_COMMAND = "ps -o nlwp= -p $pid";

    @Test
    void idleNodeUsesLittleMemory() {
        assertThat(start("cold-start-idle").idleResidentMib()).isLessThan(IDLE_RESIDENT_MIB);
    }

    @EnabledIfSystemProperty(named = "odradek.compat.starts", matches = "\\d+")
    @Test
    void firstRecordIsAcknowledgedWithinASecondAndAHalfOfAColdStart() {
        start("cold-start-warm"); // warms up the producer's classes, not the node's
        List<Figures> runs = new ArrayList<>();
        for (int run = 1; run <= RUNS; run++) {
            runs.add(start("cold-start-" + run));
        }

        double wall = median(runs, Figures::wallSeconds);
        double resident = median(runs, Figures::idleResidentMib);
        System.out.printf(
                Locale.ROOT,
                "cold start of %s to the first acknowledged record, median of %d on %d cores:"
                        + " %.3f s wall (from the process, until the callback),"
                        + " %.2f s CPU (%s); idle after %d s: %.1f MiB resident (%s),"
                        + " %.0f threads (%s), %.2f s CPU; runs %s%n",
                KIND,
                RUNS,
                Runtime.getRuntime().availableProcessors(),
                wall,
                median(runs, Figures::cpuSeconds),
                CPU_COMMAND,
                IDLE_PERIOD.toSeconds(),
                resident,
                RESIDENT_COMMAND,
                median(runs, Figures::threads),
                THREADS_COMMAND,
                median(runs, Figures::idleCpuSeconds),
                runs.stream()
                        .map(run -> String.format(Locale.ROOT, "%.3f", run.wallSeconds()))
                        .toList());
        assertThat(wall).isLessThan(WALL_SECONDS);
        assertThat(resident).isLessThan(IDLE_RESIDENT_MIB);
    }

    /// The measurements of one start.
    ///
    /// @param cpuSeconds CPU time until the acknowledgement, including the script's
    /// @param idleCpuSeconds CPU time until the end of the idle period
    private record Figures(
            double wallSeconds,
            double cpuSeconds,
            double idleResidentMib,
            double threads,
            double idleCpuSeconds) {}

    private static Figures start(String name) {
        try (Node node = Node.create(name, Map.of());
                var producer = producer(node.bootstrap())) {
            node.format(KIND);
            long beginning = System.nanoTime();
            Child server = node.launch(KIND);
            acknowledge(producer, server);
            long nanos = System.nanoTime() - beginning;
            var vitals = Vitals.of(server.pid());
            double cpuSeconds = number(vitals, CPU_COMMAND);
            Await.pauseMs(IDLE_PERIOD.toMillis());
            var figures =
                    new Figures(
                            nanos / 1e9,
                            cpuSeconds,
                            number(vitals, RESIDENT_COMMAND),
                            number(vitals, THREADS_COMMAND),
                            number(vitals, CPU_COMMAND));
            node.stop();
            return figures;
        }
    }

    /// Creates a producer that retries quickly, so that it connects as soon as the node listens.
    private static KafkaProducer<byte[], byte[]> producer(String bootstrap) {
        return Clients.of(bootstrap)
                .with("acks", "all")
                .with("linger.ms", "0")
                .with("max.block.ms", START_TIMEOUT.toMillis())
                .withBackoffMs(5, 5)
                .producer();
    }

    private static void acknowledge(KafkaProducer<byte[], byte[]> producer, Child server) {
        try {
            producer.send(new ProducerRecord<>("first", new byte[100]))
                    .get(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError("The record was not acknowledged\n" + server.printed(), e);
        }
    }

    /// Builds the node and its AOT caches, as a user's first start does.
    @BeforeAll
    static void prepare() {
        String script = Home.checkout().resolve("bin/odradek-build.sh").toString();
        try (Child prepare = Child.start(Home.work(), "prepare", Map.of(), List.of(script))) {
            assertThat(prepare.awaitExit(PREPARE_TIMEOUT)).as(prepare.printed()).isZero();
        }
    }

    private static double number(Vitals vitals, String command) {
        return Double.parseDouble(vitals.shell(command));
    }

    private static double median(List<Figures> runs, ToDoubleFunction<Figures> figure) {
        return runs.stream()
                .mapToDouble(figure)
                .sorted()
                .skip(runs.size() / 2)
                .findFirst()
                .orElse(Double.NaN);
    }
}
