package dev.odradek.broker.replica.local;

import static dev.odradek.broker.replica.local.ThreeDirectories.BROKER;
import static dev.odradek.broker.replica.local.ThreeDirectories.TOPIC;
import static dev.odradek.broker.replica.local.ThreeDirectories.TOPIC_ID;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The local replica of a leaderless partition was on a disk that has been replaced.
class MissingLogsTest {
    private static final Uuid REPLACED = new Uuid(500, 500);
    private static final Uuid OF_OTHER_REPLICA = new Uuid(600, 600);

    private final ThreeDirectories node = new ThreeDirectories();

    enum OtherBroker {
        HAS_ITS_LOG,
        HAS_A_NEW_DISK,
        FENCED,
        UNREGISTERED
    }

    @ParameterizedTest
    @EnumSource
    void uncleanElectionPrefersAnyReplicaThatStillHasALog(OtherBroker other) {
        var delta = new ImageDelta(node.image);
        if (other != OtherBroker.UNREGISTERED) {
            Uuid online =
                    other == OtherBroker.HAS_A_NEW_DISK ? new Uuid(700, 700) : OF_OTHER_REPLICA;
            delta.replay(
                    VersionedRecord.of(
                            new RegisterBrokerRecord()
                                    .brokerId(2)
                                    .fenced(other == OtherBroker.FENCED)
                                    .logDirs(List.of(online)),
                            3));
        }
        delta.replay(
                VersionedRecord.of(
                        new PartitionRecord()
                                .topicId(TOPIC_ID)
                                .partitionId(0)
                                .leader(PartitionRegistration.NO_LEADER)
                                .replicas(List.of(BROKER, 2))
                                .directories(List.of(REPLACED, OF_OTHER_REPLICA))
                                .isr(List.of(BROKER)),
                        1));
        ClusterImage image = delta.apply(Provenance.NONE);

        boolean waits =
                new MissingLogs(BROKER, node.logs)
                        .mustWait(
                                new TopicPartition(TOPIC, 0),
                                requireNonNull(image.topics().partition(TOPIC, 0)),
                                /* isNew= */ false,
                                image,
                                /* isCurrent= */ true,
                                () -> true);

        assertThat(waits).isEqualTo(other == OtherBroker.HAS_ITS_LOG);
    }
}
