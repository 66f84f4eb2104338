package dev.odradek.broker.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.codec.Uuid;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterCountsTest {
    private static final List<Integer> REPLICAS = List.of(1, 2, 3);

    private static boolean isUnderReplicated(List<Integer> isr, List<Integer> adding) {
        return ClusterCounts.isUnderReplicated(
                new PartitionRegistration(
                        REPLICAS,
                        Collections.nCopies(REPLICAS.size(), Uuid.ZERO),
                        isr,
                        List.of(),
                        adding,
                        1,
                        LeaderRecoveryState.RECOVERED,
                        0,
                        0,
                        List.of(),
                        List.of()));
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
}
