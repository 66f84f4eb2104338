package dev.odradek.controller.balance.slow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.controller.decision.ClusterHistory;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SlicedScanTest {
    @Test
    void visitsEachPartitionOnceInBoundedSlicesAndSkipsDeletedTopics() {
        var cluster = TestCluster.fresh().brokers(1);
        int partitions = SlicedScan.VISITS_MAX * 3 / 4;
        Uuid first = cluster.create("first", partitions, 1).topicId();
        Uuid second = cluster.create("second", partitions, 1).topicId();
        var state =
                new ClusterHistory.State(
                        cluster.image(), new ClusterHistory().newest().partitions());
        var view = new ClusterView(state, cluster.configs);
        var visited = new ArrayList<PartitionId>();
        var scan =
                new SlicedScan(
                        new LinkedHashSet<>(List.of(first, new Uuid(1, 2), second)),
                        (_, topic, index, _) -> {
                            visited.add(new PartitionId(topic.id(), index));
                            return Optional.empty();
                        });

        assertThat(scan.advance(view)).isEmpty();
        assertThat(visited.size()).isBetween(partitions, SlicedScan.VISITS_MAX);
        assertThat(scan.isDone()).isFalse();
        assertThat(scan.advance(view)).isEmpty();

        assertThat(scan.isDone()).isTrue();
        assertThat(new LinkedHashSet<>(visited).size()).isEqualTo(2 * partitions);
        assertThat(visited.size()).isEqualTo(2 * partitions);
    }
}
