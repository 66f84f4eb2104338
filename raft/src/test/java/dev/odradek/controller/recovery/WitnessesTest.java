package dev.odradek.controller.recovery;

import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests a partition on the brokers 1 to 3 with `min.insync.replicas` 2, unless stated otherwise.
class WitnessesTest {
    private final Witnesses witnesses = new Witnesses();
    private TestCluster cluster = TestCluster.fresh();
    private PartitionId id = new PartitionId(Uuid.ZERO, 0);

    private void create(Integer... replicas) {
        id =
                new PartitionId(
                        cluster.brokers(1, 2, 3)
                                .create(assigned("t", assignment(0, replicas)))
                                .topicId(),
                        0);
        cluster.alterConfig(ConfigResource.Type.TOPIC, "t", "min.insync.replicas", 0, "2");
    }

    private void shrinkIsr(Integer... isr) {
        cluster.expandIsr(id.topicId(), 0, cluster.partition("t", 0), List.of(isr));
    }

    private void restartUncleanly(int broker) {
        witnesses.onUncleanRestart(cluster.view(), broker, _ -> true);
        cluster.restartFenced(broker, -1);
    }

    @Test
    void remembersTheLastSetThatHadTheMinimumSize() {
        create(1, 2, 3);

        restartUncleanly(3);
        assertThat(witnesses.of(id)).containsExactlyInAnyOrder(1, 2, 3);
        restartUncleanly(2);
        restartUncleanly(1);

        assertThat(witnesses.of(id)).containsExactlyInAnyOrder(1, 2);
        assertThat(witnesses.isInDoubt(id)).isFalse();
    }

    @Test
    void ignoresLaggingReplicasAndIntactLogs() {
        create(1, 2, 3);
        shrinkIsr(1, 2);

        witnesses.onUncleanRestart(cluster.view(), 1, _ -> false);
        restartUncleanly(3);

        assertThat(witnesses.isEmpty()).isTrue();
    }

    @Test
    void ignoresPartitionWithOneReplica() {
        create(1);

        restartUncleanly(1);

        assertThat(witnesses.isEmpty()).isTrue();
    }

    @Test
    void withoutElrOnlyTheLastIsrMemberIsInDoubt() {
        cluster = TestCluster.at(MetadataVersion.V3_9_IV0);
        create(1, 2);

        restartUncleanly(2);
        assertThat(witnesses.isInDoubt(id)).isFalse();
        restartUncleanly(1);

        assertThat(witnesses.isInDoubt(id)).isTrue();
        assertThat(witnesses.of(id)).containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource({"1, , true", "3, , false", "1, 2, false"})
    void forgetsThemUnlessTheNewIsrIsASmallerSubset(
            int leader, @Nullable Integer follower, boolean remembers) {
        create(1, 2, 3);
        shrinkIsr(1, 2);
        restartUncleanly(2);

        witnesses.onLed(id, follower == null ? List.of(leader) : List.of(leader, follower));

        assertThat(witnesses.of(id)).isEqualTo(remembers ? Set.of(1, 2) : null);
    }
}
