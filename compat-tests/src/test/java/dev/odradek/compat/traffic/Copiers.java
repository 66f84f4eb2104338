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

/// Runs Kafka's `TransactionalMessageCopier`, one process per partition. Each process copies its
/// partition to another topic and commits its offsets in the same transactions. A copier that exits
/// early is restarted and resumes.
public final class Copiers implements AutoCloseable {
    private static final String TOOL = "org.apache.kafka.tools.TransactionalMessageCopier";
    // A restarted copier cannot read its offsets until its predecessor's open transaction has
    // ended.
    private static final String TRANSACTION_TIMEOUT_MS = "5000";

    private final Cluster cluster;
    private final Path directory;
    private final Plan plan;
    private final List<Child> processes = new ArrayList<>();
    private int starts;

    /// The topics to copy between.
    ///
    /// @param output the output topic, also used for the consumer group and the transactional IDs
    /// @param recordsPerTransaction the maximum number of records in a transaction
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

    /// Kills a partition's copier with `kill -9` and restarts it.
    public void killOnce(int partition) {
        processes.get(partition).kill();
        processes.set(partition, launch(partition));
    }

    /// Whether all partitions are copied. Restarts any copier that has failed.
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

    /// Returns the number of processes started so far.
    public int starts() {
        return starts;
    }

    /// Returns the latest output of each copier, for failure messages.
    @Override
    public String toString() {
        return processes.stream().map(Child::printed).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        processes.forEach(Child::close);
    }
}
