package dev.odradek.controller.balance;

import dev.odradek.balance.report.LoadField;
import dev.odradek.controller.TestCluster;
import dev.odradek.wire.PrivateTag;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;

/// Prints the CPU time of the tasks on the controller's queue while the balancer drains 4 of 100
/// brokers. Usage: `java ... BalancerQueueMeasurement [topics of 100 partitions]`. The longest task
/// is the first batch of moves, which loads classes.
final class BalancerQueueMeasurement {
    private static final int BROKERS = 100;
    private static final int PLANS = 8;
    private static final int MOVES_PER_PLAN = 50;

    private final TestBalancer balancer = TestBalancer.withoutLeaderRebalance();
    private final TestCluster cluster = balancer.cluster;
    private final ArrayDeque<Runnable> plans = new ArrayDeque<>();
    private final List<Long> timesNs = new ArrayList<>();

    private BalancerQueueMeasurement() {}

    public static void main(String[] arguments) {
        new BalancerQueueMeasurement()
                .run(arguments.length > 0 ? Integer.parseInt(arguments[0]) : 10_000);
    }

    @SuppressWarnings("SystemOut")
    private void run(int topics) {
        balancer.heldPlans = plans;
        cluster.brokers(IntStream.rangeClosed(1, BROKERS).toArray());
        for (int i = 0; i < topics; i++) {
            cluster.create("topic-" + i, 100, 3);
            cluster.log.records.clear();
        }
        cluster.balancer("mode", "heal");
        for (long ms = 0; ms <= PlanSchedule.FIGURES_WAIT_MS; ms += 1_000) {
            passASecond();
        }
        cluster.balancer("drain", "1,2,3,4");
        for (int plan = 0; plan < PLANS; plan++) {
            while (plans.isEmpty()) {
                passASecond();
            }
            plans.remove().run();
            for (int ms = 0; ms < 7_000; ms++) {
                time(() -> cluster.tasks.runForMs(1));
            }
            passASecond();
            balancer.status().running().stream().limit(MOVES_PER_PLAN).forEach(this::finish);
        }
        timesNs.sort(null);
        System.out.println(
                String.format(
                        Locale.ROOT,
                        "%d tasks: median %.1f ms, p99 %.1f ms, longest %.1f ms; %s",
                        timesNs.size(),
                        timesNs.get(timesNs.size() / 2) / 1e6,
                        timesNs.get(timesNs.size() * 99 / 100) / 1e6,
                        timesNs.getLast() / 1e6,
                        balancer.status().counters()));
    }

    /// Times the leader's request together with the election and the moves that follow it.
    private void finish(BalancerStatus.Running move) {
        var id = move.partition();
        var partition = Objects.requireNonNull(cluster.image().topics().partition(id));
        time(() -> cluster.expandIsr(id.topicId(), id.partition(), partition));
    }

    private void passASecond() {
        cluster.advance(1_000);
        // An empty field marks a broker as one that paces reassignments.
        var field = List.of(PrivateTag.LOAD.field(LoadField.request(List.of())));
        for (int id = 1; id <= BROKERS; id++) {
            cluster.heartbeat(id, request -> request.unknownTaggedFields(field));
        }
    }

    private void time(Runnable work) {
        var threads = ManagementFactory.getThreadMXBean();
        long steps = cluster.tasks.steps();
        long startNs = threads.getCurrentThreadCpuTime();
        work.run();
        if (cluster.tasks.steps() > steps) {
            timesNs.add(threads.getCurrentThreadCpuTime() - startNs);
        }
    }
}
