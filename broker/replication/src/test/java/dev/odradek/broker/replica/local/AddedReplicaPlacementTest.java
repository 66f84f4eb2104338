package dev.odradek.broker.replica.local;

import static dev.odradek.broker.replica.local.ThreeDirectories.A;
import static dev.odradek.broker.replica.local.ThreeDirectories.B;
import static dev.odradek.broker.replica.local.ThreeDirectories.BROKER;
import static dev.odradek.broker.replica.local.ThreeDirectories.C;
import static dev.odradek.broker.replica.local.ThreeDirectories.CAPACITY_BYTES;
import static dev.odradek.broker.replica.local.ThreeDirectories.TOPIC;
import static dev.odradek.broker.replica.local.ThreeDirectories.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partitions;
import dev.odradek.log.LogConfig;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.metadata.PartitionRecord;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AddedReplicaPlacementTest {
    private final ThreeDirectories node = new ThreeDirectories();

    private void fill(Path directory, int percent) {
        node.disk.volume(directory).addForeignBytes(CAPACITY_BYTES / 100 * percent);
    }

    /// Adds replicas to this broker, and returns their directories.
    private List<Path> add(int replicas, BalancerMode mode) {
        ImageDelta delta =
                node.publish(
                        IntStream.range(0, replicas)
                                .mapToObj(AddedReplicaPlacementTest::addingPartition)
                                .toArray(Message[]::new));
        var settings = new BalancerSettings(mode, new TreeSet<>(), _ -> false, 1, 80, 1, 0);
        new AddedReplicaPlacement(BROKER, node.logs, new Partitions(), () -> settings)
                .onImage(delta, node.image);
        return IntStream.range(0, replicas)
                .mapToObj(index -> new TopicPartition(TOPIC, index))
                .map(id -> node.logs.create(id, TOPIC_ID, LogConfig.defaults()))
                .map(log -> Objects.requireNonNull(log.directory().getParent()))
                .toList();
    }

    private static PartitionRecord addingPartition(int index) {
        return new PartitionRecord()
                .topicId(TOPIC_ID)
                .partitionId(index)
                .leader(2)
                .isr(List.of(2))
                .replicas(List.of(2, BROKER))
                .addingReplicas(List.of(BROKER));
    }

    /// Cruise Control issue 1590: a rebalance filled one directory of a broker.
    @Test
    void spreadsReplicasInProportionToRoom() {
        fill(A, 85);
        fill(B, 60);
        fill(C, 40);

        List<Path> directories = add(9, BalancerMode.HEAL);

        assertThat(directories).doesNotContain(A);
        assertThat(Collections.frequency(directories, B)).isEqualTo(3);
    }

    @Test
    void prefersLeastFullDirectoryIfAllExceedTheBound() {
        fill(A, 99);
        fill(B, 82);
        fill(C, 95);

        assertThat(add(3, BalancerMode.HEAL)).containsOnly(B);
    }

    @Test
    void avoidsCordonedDirectoryAndYieldsToOperator() {
        fill(A, 85);
        fill(B, 60);
        node.logs.cordon(List.of(C));
        node.logs.moves().prefer(new TopicPartition(TOPIC, 1), A.toString());

        assertThat(add(3, BalancerMode.HEAL)).containsExactly(B, A, B);
    }

    @Test
    void placesByCountUnlessTheBalancerActs() {
        fill(A, 85);

        assertThat(add(3, BalancerMode.ADVISE)).containsExactly(A, B, C);
    }
}
