package dev.odradek.compat.traffic;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Kafka's `TransactionalMessageCopier`, a process for each partition of a topic: it copies the
/// partition to another topic, and commits its offsets in the transactions of the copies. One that
/// ended too early is started again, and goes on.
public final class Copiers implements AutoCloseable {
    private static final String TOOL = "org.apache.kafka.tools.TransactionalMessageCopier";
    // Who starts again reads no offsets before the transaction is over that its predecessor left.
    private static final String TRANSACTION_TIMEOUT_MS = "5000";

    private final Cluster cluster;
    private final Path directory;
    private final Plan plan;
    private final List<Child> processes = new ArrayList<>();
    private int starts;

    /// What to copy.
    ///
    /// @param output also the name of the consumer group and of the producers
    /// @param recordsPerTransaction at most
    public record Plan(String input, String output, int partitions, int recordsPerTransaction) {}

    private Copiers(Cluster cluster, Plan plan) {
        this.cluster = cluster;
        this.plan = plan;
        this.directory = cluster.member(1).node().directory().resolveSibling(plan.output());
        for (int partition = 0; partition < plan.partitions(); partition++) {
            processes.add(launch(partition));
        }
    }

    public static Copiers start(Cluster cluster, Plan plan) {
        return new Copiers(cluster, plan);
    }

    private Child launch(int partition) {
        starts++;
        List<String> arguments =
                List.of(
                        "--broker-list",
                        cluster.bootstrap(),
                        "--input-topic",
                        plan.input(),
                        "--input-partition",
                        Integer.toString(partition),
                        "--output-topic",
                        plan.output(),
                        "--consumer-group",
                        plan.output(),
                        "--transactional-id",
                        plan.output() + "-" + partition,
                        "--transaction-size",
                        Integer.toString(plan.recordsPerTransaction()),
                        "--transaction-timeout",
                        TRANSACTION_TIMEOUT_MS,
                        "--enable-random-aborts",
                        "--use-group-metadata");
        return Child.start(
                directory,
                "copier-" + partition + "-" + starts,
                Map.of(),
                Node.kafkaTool(TOOL, arguments));
    }

    /// `kill -9` of the copier of a partition, and a new start.
    public void killOnce(int partition) {
        processes.get(partition).kill();
        processes.set(partition, launch(partition));
    }

    /// Whether all partitions are copied; starts copiers again that ended before.
    public boolean areDone() {
        boolean done = true;
        for (int partition = 0; partition < plan.partitions(); partition++) {
            Child process = processes.get(partition);
            if (process.isAlive()) {
                done = false;
            } else if (process.awaitExit(Duration.ZERO) != 0) {
                done = false;
                processes.set(partition, launch(partition));
            }
        }
        return done;
    }

    /// How many processes it took.
    public int starts() {
        return starts;
    }

    /// What each printed last, for a failing test's message.
    @Override
    public String toString() {
        return processes.stream().map(Child::printed).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        processes.forEach(Child::close);
    }
}
