package dev.odradek.broker.console.health;

import static dev.odradek.metadata.PartitionRegistration.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The node under test is broker 1.
class CatchUpTest {
    private static final Uuid TOPIC = new Uuid(7, 7);
    private static final List<String> ONE_BEHIND = List.of("1 of 1 replicas are not in the ISR");

    private final Set<TopicPartition> offline = new HashSet<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private @Nullable String quorumObstacle;
    private Runnable duringScan = () -> {};
    private final CatchUp catchUp =
            new CatchUp(1, () -> image, this::isOffline, () -> quorumObstacle);

    private boolean isOffline(TopicPartition replica) {
        duringScan.run();
        return offline.contains(replica);
    }

    @BeforeEach
    void register() {
        setFenced(false);
        apply(new TopicRecord().name("t").topicId(TOPIC));
    }

    private void apply(Message record) {
        var delta = new ImageDelta(image);
        delta.replay(VersionedRecord.of(record, 0));
        image = delta.apply(new Provenance(image.provenance().offset() + 1, 1, 0));
        catchUp.onImage(image);
    }

    private void setFenced(boolean isFenced) {
        apply(new RegisterBrokerRecord().brokerId(1).fenced(isFenced));
    }

    private static PartitionRecord partition(int index, Integer... isr) {
        return new PartitionRecord()
                .topicId(TOPIC)
                .partitionId(index)
                .replicas(List.of(1, 2, 3))
                .isr(List.of(isr))
                .leader(isr[0]);
    }

    @Test
    void waitsForOwnReplicasOnly() {
        apply(partition(0, 2, 1));
        apply(partition(1, 2, 3));
        apply(partition(2, 2).replicas(List.of(2, 3)));
        assertThat(catchUp.check()).containsExactly("1 of 2 replicas are not in the ISR");
        assertThat(catchUp.isComplete()).isFalse();

        apply(partition(1, 2, 1));
        assertThat(catchUp.check()).isEmpty();
        assertThat(catchUp.isComplete()).isTrue();
    }

    @Test
    void ignoresLeaderlessAddedAndOfflineReplicas() {
        apply(partition(0, 2).leader(NO_LEADER));
        apply(partition(1, 2, 3).addingReplicas(List.of(1)));
        apply(partition(2, 2, 3));
        offline.add(new TopicPartition("t", 2));

        assertThat(catchUp.check()).isEmpty();
    }

    @Test
    void waitsForReplicaThatReassignmentStillNeeds() {
        apply(partition(0, 2).addingReplicas(List.of(3)).removingReplicas(List.of(1)));

        assertThat(catchUp.check()).isEqualTo(ONE_BEHIND);
    }

    @Test
    void waitsForTheQuorum() {
        quorumObstacle = "behind";
        assertThat(catchUp.check()).containsExactly("behind");

        quorumObstacle = null;
        assertThat(catchUp.check()).isEmpty();
    }

    @Test
    void controllerWithoutMetadataIsNotReportedAsFenced() {
        var controller = new CatchUp(1, () -> ClusterImage.EMPTY, _ -> false, () -> "behind");

        assertThat(controller.check()).containsExactly("behind");
    }

    @Test
    void staysCompleteUntilTheBrokerIsFenced() {
        apply(partition(0, 2, 1));
        assertThat(catchUp.check()).isEmpty();
        apply(partition(0, 2));
        assertThat(catchUp.check()).isEmpty();

        setFenced(true);
        setFenced(false);
        assertThat(catchUp.check()).isEqualTo(ONE_BEHIND);
    }

    @Test
    void checkOfOlderImageDoesNotUndoFencing() {
        apply(partition(0, 2));
        offline.add(new TopicPartition("t", 0));
        duringScan = () -> setFenced(true);

        assertThat(catchUp.check()).containsExactly("the broker is fenced");
        assertThat(catchUp.isComplete()).isFalse();
    }

    @Test
    void scansEachImageOnce() {
        apply(partition(0, 2));
        assertThat(catchUp.check()).isEqualTo(ONE_BEHIND);

        duringScan =
                () -> {
                    throw new AssertionError("scanned again");
                };
        assertThat(catchUp.check()).isEqualTo(ONE_BEHIND);
    }
}
