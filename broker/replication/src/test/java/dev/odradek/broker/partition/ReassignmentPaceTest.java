package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A reassignment is adding broker 2 to a partition of broker 1.
class ReassignmentPaceTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    @AutoClose private final TestLogs logs = TestLogs.inMemory(tasks);
    private final Partition partition = logs.partition(0);
    private final ReassignmentPace pace = new ReassignmentPace(clock, _ -> false);

    @Test
    void replicaStaysPacedWithoutTheBalancerUntilItHasJoinedTheIsr() {
        publish(BalancerMode.HEAL, BROKER);
        ReassignmentPace.Replica paced = pace.find(partition, 2);
        assertThat(paced).isNotNull();

        publish(BalancerMode.OFF, BROKER);
        assertThat(pace.find(partition, 2)).isSameAs(paced);

        publish(BalancerMode.OFF, BROKER, 2);
        assertThat(pace.isActive()).isFalse();
    }

    @Test
    void releasedReplicaIsNotPaced() {
        publish(BalancerMode.HEAL, BROKER);
        pace.find(partition, 2);

        pace.setReleased(partition, 2, true);

        assertThat(pace.isReleased(partition, 2)).isTrue();
        assertThat(pace.find(partition, 2)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"14999, true", "15000, false"})
    void writesDuringAnOutageDoNotRaiseThePace(long silentMs, boolean isRaised) {
        publish(BalancerMode.HEAL, BROKER);
        ReassignmentPace.Replica paced = requireNonNull(pace.find(partition, 2));
        paced.onLeaderAt(0, 1);
        tasks.runForMs(silentMs);
        int before = pace.transferBytesMax();

        paced.onLeaderAt(1L << 30, 1);

        assertThat(pace.transferBytesMax() > before).isEqualTo(isRaised);
    }

    private void publish(BalancerMode mode, Integer... isr) {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        delta.replay(VersionedRecord.of(new TopicRecord().name(TOPIC).topicId(TOPIC_ID), 0));
        delta.replay(
                VersionedRecord.of(
                        new PartitionRecord()
                                .topicId(TOPIC_ID)
                                .partitionId(0)
                                .leader(BROKER)
                                .leaderEpoch(0)
                                .partitionEpoch(0)
                                .replicas(List.of(BROKER, 2))
                                .addingReplicas(List.of(2))
                                .isr(List.of(isr)),
                        0));
        ClusterImage image = delta.apply(Provenance.NONE);
        pace.onImage(
                image, new BalancerSettings(mode, new TreeSet<>(), _ -> false, 1, 80, 1 << 20, 0));
        partition.apply(requireNonNull(image.topics().partition(TOPIC, 0)));
    }
}
