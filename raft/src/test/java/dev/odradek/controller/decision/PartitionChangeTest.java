package dev.odradek.controller.decision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionChangeTest {
    private static final Uuid TOPIC = new Uuid(5, 6);
    private static final Uuid DIRECTORY = new Uuid(7, 8);

    /// Broker 1 is in the ISR, and broker 4 is in the ELR and is being removed. If broker 4 stayed
    /// eligible, no replica could be elected after broker 1 failed, not even the last known leader.
    @Test
    void removedReplicaLeavesElr() {
        var before =
                new PartitionRegistration(
                        List.of(1, 4),
                        List.of(DIRECTORY, DIRECTORY),
                        List.of(1),
                        List.of(4),
                        List.of(),
                        1,
                        LeaderRecoveryState.RECOVERED,
                        3,
                        7,
                        List.of(4),
                        List.of());

        PartitionChangeRecord record = change(before);

        assertThat(record.replicas()).containsExactly(1);
        assertThat(record.eligibleLeaderReplicas()).isEmpty();
    }

    /// A reassignment from 1, 2, 3 to 4, 5, 6 is redirected to 1, 2, 4. The replication factor is
    /// unchanged, so the reassignment completes although broker 2 is down.
    @Test
    void redirectedReassignmentWaitsOnlyForAddedReplicas() {
        var before =
                new PartitionRegistration(
                        List.of(1, 2, 4, 3, 5, 6),
                        Collections.nCopies(6, DIRECTORY),
                        List.of(1, 3, 4),
                        List.of(3, 5, 6),
                        List.of(4, 5, 6),
                        1,
                        LeaderRecoveryState.RECOVERED,
                        3,
                        7,
                        List.of(),
                        List.of());

        PartitionChangeRecord record = change(before);

        assertThat(record.replicas()).containsExactly(1, 2, 4);
        assertThat(record.isr()).containsExactly(1, 4);
    }

    /// Kafka's controller can leave a broker in the ISR that is no longer a replica.
    @Test
    void changesPartitionThatIsAlreadyInconsistent() {
        var before =
                new PartitionRegistration(
                        List.of(1, 2),
                        List.of(DIRECTORY, DIRECTORY),
                        List.of(1, 9),
                        List.of(),
                        List.of(),
                        PartitionRegistration.NO_LEADER,
                        LeaderRecoveryState.RECOVERED,
                        3,
                        7,
                        List.of(),
                        List.of());

        assertThat(change(before).leader()).isEqualTo(1);
    }

    @Test
    void leaderIsInTheIsrWhichSharesNoReplicaWithTheElr() {
        var replicas = List.of(1, 2);
        var consistent = new PartitionMembers(replicas, List.of(1), List.of(2));

        assertThat(consistent.areConsistentWith(1)).isTrue();
        assertThat(consistent.areConsistentWith(2)).isFalse();
        assertThat(new PartitionMembers(replicas, List.of(1), List.of(1)).areConsistentWith(1))
                .isFalse();
        assertThat(new PartitionMembers(replicas, List.of(1, 3), List.of()).areConsistentWith(1))
                .isFalse();
        assertThat(new PartitionMembers(replicas, List.of(1), List.of(3)).areConsistentWith(1))
                .isFalse();
    }

    @Test
    void electsLastKnownLeaderAfterTheElrFeatureWasDisabled() {
        var before =
                new PartitionRegistration(
                        List.of(1, 2),
                        List.of(DIRECTORY, DIRECTORY),
                        List.of(),
                        List.of(),
                        List.of(),
                        PartitionRegistration.NO_LEADER,
                        LeaderRecoveryState.RECOVERED,
                        3,
                        7,
                        List.of(),
                        List.of(2));
        var rules =
                new PartitionChange.Rules(
                        MetadataVersion.LATEST_PRODUCTION, false, 2, _ -> true, _ -> DIRECTORY);

        var change = new PartitionChange(TOPIC, 0, before, rules).record().orElseThrow();

        assertThat(((PartitionChangeRecord) change.message()).leader()).isEqualTo(2);
    }

    @Test
    void withoutElrTheLastIsrMemberOutranksAnOldLastKnownLeader() {
        var before =
                new PartitionRegistration(
                        List.of(1, 2),
                        List.of(DIRECTORY, DIRECTORY),
                        List.of(1),
                        List.of(),
                        List.of(),
                        1,
                        LeaderRecoveryState.RECOVERED,
                        3,
                        7,
                        List.of(),
                        List.of(2));
        var rules =
                new PartitionChange.Rules(
                        MetadataVersion.LATEST_PRODUCTION, false, 2, id -> id == 2, _ -> DIRECTORY);

        var change =
                new PartitionChange(TOPIC, 0, before, rules).isr(List.of()).record().orElseThrow();

        assertThat(((PartitionChangeRecord) change.message()).leader())
                .isEqualTo(PartitionRegistration.NO_LEADER);
    }

    private static PartitionChangeRecord change(PartitionRegistration before) {
        var rules =
                new PartitionChange.Rules(
                        MetadataVersion.LATEST_PRODUCTION, true, 2, _ -> true, _ -> DIRECTORY);
        var change = new PartitionChange(TOPIC, 0, before, rules).record().orElseThrow();
        return (PartitionChangeRecord) change.message();
    }
}
