package dev.odradek.broker.replica;

import static dev.odradek.broker.replica.SimBroker.A;
import static dev.odradek.broker.replica.SimBroker.B;
import static dev.odradek.broker.replica.SimBroker.BROKER;
import static dev.odradek.broker.replica.SimBroker.FAILURE_TIMEOUT_MS;
import static dev.odradek.broker.replica.SimBroker.TOPIC;
import static dev.odradek.broker.replica.SimBroker.TOPIC_ID;
import static dev.odradek.broker.replica.SimBroker.change;
import static dev.odradek.broker.replica.SimBroker.directories;
import static dev.odradek.broker.replica.SimBroker.id;
import static dev.odradek.broker.replica.SimBroker.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Tests a broker in which a log directory fails.
class LogDirFailureHandlerTest {
    private static final Uuid RECREATED = new Uuid(21, 22);

    @AutoClose private final SimBroker broker = new SimBroker();

    @Test
    void continuesWithoutTheReplicasOfTheFailedDirectory() {
        broker.start();
        broker.publish(
                partition(2, BROKER, 2),
                partition(BROKER, BROKER).partitionId(1).directories(directories(id(B))));
        Partition lost = broker.replica();
        assertThat(lost.isClosed()).isFalse();

        broker.fail(A);
        broker.tasks.runForMs(2 * FAILURE_TIMEOUT_MS);

        assertThat(lost.isClosed()).isTrue();
        assertThat(broker.replication.lookup().find(TOPIC_ID, TOPIC, 0, true))
                .isEqualTo(new PartitionLookup.NotHosted(ErrorCode.KAFKA_STORAGE_ERROR));
        assertThat(broker.replication.replication().fetchers().lags()).isEmpty();
        assertThat(broker.find(1)).isNotNull();
        assertThat(broker.controller.heartbeats.getLast().offlineLogDirs()).containsExactly(id(A));
        assertThat(broker.exits).isEmpty();
    }

    @Test
    void exitsWhenTheLastDirectoryFails() {
        broker.start();

        broker.fail(A);
        broker.fail(B);

        assertThat(broker.exits)
                .singleElement()
                .asString()
                .startsWith("all log directories have failed, the last being /b");
    }

    @Test
    void exitsWhenTheDirectoryOfTheMetadataLogFails() {
        broker.settings.put("metadata.log.dir", A.toString());
        broker.start();

        broker.fail(A);

        assertThat(broker.exits)
                .singleElement()
                .asString()
                .startsWith("the metadata directory /a has failed");
    }

    @Test
    void exitsAfterTheTimeoutIfTheControllerCannotBeNotified() {
        broker.start(MetadataVersion.V3_6_IV2);
        broker.fail(A);
        broker.tasks.runForMs(FAILURE_TIMEOUT_MS - 1);
        assertThat(broker.exits).isEmpty();

        broker.tasks.runForMs(1);

        assertThat(broker.exits)
                .singleElement()
                .asString()
                .contains("notifying the controller that log directory /a has failed");
    }

    @Test
    void createsNewReplicasInTheRemainingDirectory() {
        broker.start();
        broker.fail(A);

        broker.publish(unassigned());

        assertThat(broker.replica().log().io().path()).isEqualTo(B);
    }

    /// The partition would be in two directories once the failed one is repaired.
    @Test
    void doesNotRecreateALostReplicaThatIsRemovedAndAddedAgain() {
        loseReplica();
        broker.publish(change().replicas(List.of(2)).directories(List.of(DirectoryId.UNASSIGNED)));

        broker.publish(
                change().replicas(List.of(BROKER, 2))
                        .directories(directories(DirectoryId.UNASSIGNED)));

        assertThat(broker.find(0)).isNull();
    }

    @Test
    void createsTheReplicaOfANewTopicWithTheNameOfALostOne() {
        loseReplica();
        broker.publish(new RemoveTopicRecord().topicId(TOPIC_ID));

        broker.publish(
                new TopicRecord().name(TOPIC).topicId(RECREATED), unassigned().topicId(RECREATED));

        assertThat(broker.replica().topicId()).isEqualTo(RECREATED);
    }

    private void loseReplica() {
        broker.start();
        broker.publish(partition(2, 2));
        broker.fail(A);
    }

    private static PartitionRecord unassigned() {
        return partition(2, 2).directories(directories(DirectoryId.UNASSIGNED));
    }
}
