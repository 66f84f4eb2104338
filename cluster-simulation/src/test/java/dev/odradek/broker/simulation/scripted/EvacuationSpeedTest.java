package dev.odradek.broker.simulation.scripted;

import static dev.odradek.metadata.MetadataVersion.LATEST_PRODUCTION;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.metadata.PartitionRegistration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares the virtual time that it takes to empty a broker with the shortest time in which the
/// pace lets the target with the most to copy finish.
@Tag("extended")
public class EvacuationSpeedTest {
    private static final String TOPIC = "moved";
    private static final int EMPTIED = 4;
    private static final int BATCHES = 30;
    private static final long BYTES_PER_SECOND = 8_000;
    private static final double TOLERANCE = 1.1;

    private final List<List<Integer>> replicas = new ArrayList<>();

    /// Adds partitions with a replica on [#EMPTIED] and on two brokers that take turns to lead.
    private void add(int partitions, int one, int other) {
        for (int i = 0; i < partitions; i++) {
            replicas.add(i % 2 == 0 ? List.of(one, other, EMPTIED) : List.of(other, one, EMPTIED));
        }
    }

    @Test
    public void drainKeepsAllTargetsBusy() {
        add(6, 1, 2);
        add(6, 2, 3);
        add(6, 3, 1);
        checkSpeed(EvacuationSpeedTest::drain);
    }

    @Test
    void drainKeepsTheTargetWithTheMostToCopyBusy() {
        add(4, 1, 2);
        add(5, 2, 3);
        add(10, 3, 1);
        checkSpeed(EvacuationSpeedTest::drain);
    }

    @Test
    void rebuildKeepsAllTargetsBusy() {
        add(8, 1, 2);
        add(8, 2, 3);
        add(8, 3, 1);
        checkSpeed(world -> world.broker(EMPTIED - 1).stop());
    }

    private void checkSpeed(Consumer<DemotionWorld> cause) {
        var plan = new ClusterPlan(3, true, 4, 3, 2, false, 30_000);
        var settings = Map.of("odradek.balancer.dead.ms", "5000", "replica.fetch.max.bytes", "512");

        try (var world = new DemotionWorld(1, plan, LATEST_PRODUCTION, settings)) {
            world.createFilledTopic(TOPIC, replicas, BATCHES);
            long idealMs = mostMissingBytes(world) * 1_000 / BYTES_PER_SECOND;
            world.checkPace(BYTES_PER_SECOND);
            // The brokers report the sizes meanwhile.
            world.runFor(10_000);

            cause.accept(world);

            world.await("a move starts", 30_000, () -> isReassigning(world));
            world.await(
                    "the broker is empty", (long) (idealMs * TOLERANCE), () -> isEmptied(world));
        }
    }

    private static void drain(DemotionWorld world) {
        world.admin.alterCluster(Map.of("odradek.balancer.drain", Integer.toString(EMPTIED)));
    }

    private static boolean isReassigning(DemotionWorld world) {
        return world.partitions(TOPIC).stream().anyMatch(PartitionRegistration::isReassigning);
    }

    private static boolean isEmptied(DemotionWorld world) {
        return world.partitions(TOPIC).stream()
                .map(PartitionRegistration::replicas)
                .noneMatch(ids -> ids.contains(EMPTIED));
    }

    /// Each remaining broker ends up with a replica of every partition.
    private long mostMissingBytes(DemotionWorld world) {
        long partitionBytes =
                world.broker(0).partitions().stream()
                        .filter(each -> each.topicPartition().topic().equals(TOPIC))
                        .map(Partition::log)
                        .findFirst()
                        .orElseThrow()
                        .sizeBytes();
        return IntStream.range(1, EMPTIED)
                        .mapToLong(id -> replicas.stream().filter(ids -> !ids.contains(id)).count())
                        .max()
                        .orElseThrow()
                * partitionBytes;
    }
}
