package dev.odradek.broker.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.codec.Uuid;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class ClusterCountsTest {
    private static final List<Integer> REPLICAS = List.of(1, 2, 3);

    private static ClusterCounts.Counts counts(List<Integer> isr, List<Integer> adding) {
        var partition =
                new PartitionRegistration(
                        REPLICAS,
                        Collections.nCopies(REPLICAS.size(), Uuid.ZERO),
                        isr,
                        List.of(),
                        adding,
                        isr.isEmpty() ? -1 : 1,
                        LeaderRecoveryState.RECOVERED,
                        0,
                        0,
                        List.of(),
                        List.of());
        return ClusterCounts.of(
                List.of(new TopicImage("t", Uuid.ZERO, TreePMap.singleton(0, partition))));
    }

    private static boolean isUnderReplicated(List<Integer> isr, List<Integer> adding) {
        return counts(isr, adding).underReplicated == 1;
    }

    @Test
    void partitionWithReplicaOutsideIsrIsUnderReplicated() {
        assertThat(isUnderReplicated(REPLICAS, List.of())).isFalse();
        assertThat(isUnderReplicated(List.of(1, 2), List.of())).isTrue();
    }

    @Test
    void addingReplicaDoesNotCountAsUnderReplicated() {
        assertThat(isUnderReplicated(List.of(1, 2), List.of(3))).isFalse();
        assertThat(isUnderReplicated(List.of(1), List.of(3))).isTrue();
    }

    @Test
    void offlinePartitionIsNotAlsoUnderReplicated() {
        assertThat(isUnderReplicated(List.of(), List.of())).isFalse();
    }

    @Test
    void minIsrIsCappedAtTheReplicationFactor() {
        assertThat(counts(List.of(1), List.of()).underMinIsr(_ -> 2)).isOne();
        assertThat(counts(List.of(1, 2), List.of()).underMinIsr(_ -> 2)).isZero();
        assertThat(counts(List.of(1), List.of(2, 3)).underMinIsr(_ -> 2)).isZero();
    }

    @Test
    void addedReplicaInIsrCountsTowardMinIsr() {
        assertThat(counts(List.of(1, 3), List.of(3)).underMinIsr(_ -> 3)).isOne();
    }
}
