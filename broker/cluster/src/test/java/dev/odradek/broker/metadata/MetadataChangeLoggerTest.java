package dev.odradek.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RemoveTopicRecord;
import dev.odradek.wire.metadata.TopicRecord;
import dev.odradek.wire.metadata.UserScramCredentialRecord;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class MetadataChangeLoggerTest {
    private static final int NODE_ID = 1;
    private static final Uuid ORDERS = new Uuid(7, 1);

    private final LinkedBlockingQueue<SubstituteLoggingEvent> lines = new LinkedBlockingQueue<>();
    private final TaskQueue queue =
            new ThreadTasks(
                            Clock.system(),
                            (_, bug) -> {
                                throw new AssertionError(bug);
                            })
                    .queue("test", 10);
    private final MetadataChangeLogger changes =
            new MetadataChangeLogger(
                    NODE_ID,
                    queue,
                    new SubstituteLogger("log", lines, false),
                    new SubstituteLogger("states", lines, false));
    private ClusterImage image = ClusterImage.EMPTY;
    private long offset;

    @AfterEach
    void close() {
        queue.close();
    }

    @Test
    void doesNotLogInitialImage() {
        assertThat(apply(topic(), partition(0, 1))).isEmpty();
    }

    @Test
    void logsTopicCreationExpansionAndDeletion() {
        apply();
        assertThat(
                        apply(
                                topic(),
                                partition(0, 1),
                                partition(1, 2),
                                config(2, "orders", "retention.ms", "5")))
                .containsExactly(
                        "log: Created topic orders with 2 partitions and configs"
                                + " {retention.ms=5}");
        assertThat(apply(partition(2, 1)))
                .containsExactly("log: Increased the partition count of topic orders from 2 to 3");
        assertThat(apply(new RemoveTopicRecord().topicId(ORDERS)))
                .containsExactly("log: Deleted topic orders");
    }

    @Test
    void logsEveryDeletionOfABurst() {
        apply();
        for (int i = 0; i < 30; i++) {
            apply(topic());
            assertThat(apply(new RemoveTopicRecord().topicId(ORDERS)))
                    .containsExactly("log: Deleted topic orders");
        }
    }

    @Test
    void logsNewScramUsersAlsoInInitialImage() {
        var credential = new UserScramCredentialRecord().name("alice").mechanism((byte) 1);

        assertThat(apply(credential))
                .containsExactly(
                        "log: Replayed UserScramCredentialRecord creating new entry for alice"
                                + " with mechanism SCRAM-SHA-256.");
        assertThat(apply(credential.iterations(8_192))).isEmpty();
    }

    @Test
    void logsLeaderAndIsrChangesOfLocalReplicas() {
        apply(topic(), partition(0, 1), partition(1, 2));

        assertThat(apply(change(0).isr(List.of(1)), change(1).isr(List.of(2))))
                .containsExactly("log: orders-0: ISR updated to [1] (was [1, 2])");
        assertThat(apply(change(1).leader(1).isr(List.of(1))))
                .containsExactly(
                        "states: orders-1: leader changed to broker 1 (previous leader: 2), ISR"
                                + " [1]");
        assertThat(apply(change(1).leader(-1)))
                .containsExactly(
                        "states: orders-1: offline with no leader (previous leader: 1), ISR [1]");
        assertThat(apply(change(1).leader(2).isr(List.of(2))))
                .containsExactly(
                        "states: orders-1: leader changed to broker 2 (previous leader: none),"
                                + " ISR [2]");
    }

    @Test
    void logsIdenticalChangesInOneLine() {
        apply(topic());
        apply(IntStream.range(0, 20).mapToObj(id -> partition(id, 2)).toArray(Message[]::new));

        assertThat(
                        apply(
                                IntStream.range(0, 20)
                                        .mapToObj(id -> change(id).leader(1).isr(List.of(1)))
                                        .toArray(Message[]::new)))
                .containsExactly(
                        "states: orders-0, orders-1, orders-2, orders-3, orders-4 and 15 more:"
                                + " leader changed to broker 1 (previous leader: 2), ISR [1]");
    }

    @Test
    void logsConfigChangesWithoutSecrets() {
        apply(topic(), partition(0, 1));

        assertThat(apply(config(2, "orders", "retention.ms", "5")))
                .containsExactly("log: Updated configs of topic orders: {retention.ms=5}");
        assertThat(apply(config(2, "orders", "retention.ms", null)))
                .containsExactly("log: Updated configs of topic orders: {retention.ms=(default)}");
        assertThat(
                        apply(
                                config(4, "", "log.cleaner.threads", "2"),
                                config(4, "", "ssl.keystore.password", "secret"),
                                config(4, "", "listener.name.x.ssl.key.password", "secret")))
                .containsExactly(
                        "log: Updated configs of all brokers:"
                                + " {listener.name.x.ssl.key.password=[hidden],"
                                + " log.cleaner.threads=2, ssl.keystore.password=[hidden]}");
        assertThat(apply(config(4, "1", "log.cleaner.threads", "3\n4")))
                .containsExactly(
                        "log: Updated configs of broker 1: {log.cleaner.threads=3\\u000a4}");
    }

    private static TopicRecord topic() {
        return new TopicRecord().name("orders").topicId(ORDERS);
    }

    private static PartitionRecord partition(int id, int leader) {
        return new PartitionRecord()
                .topicId(ORDERS)
                .partitionId(id)
                .leader(leader)
                .leaderEpoch(3)
                .replicas(List.of(1, 2))
                .isr(List.of(1, 2));
    }

    private static PartitionChangeRecord change(int id) {
        return new PartitionChangeRecord().topicId(ORDERS).partitionId(id);
    }

    /// @param value the new value, or null to restore the default
    private static ConfigRecord config(int type, String name, String key, @Nullable String value) {
        return new ConfigRecord()
                .resourceType((byte) type)
                .resourceName(name)
                .name(key)
                .value(value);
    }

    /// Applies the records and returns the resulting log lines.
    private List<String> apply(Message... records) {
        var delta = new ImageDelta(image);
        for (Message record : records) {
            delta.replay(VersionedRecord.of(record, 0));
        }
        image = delta.apply(new Provenance(offset++, 1, 0));
        changes.onImage(delta, image);
        List<String> logged =
                lines.stream()
                        .map(line -> line.getLoggerName() + ": " + line.getMessage())
                        .toList();
        lines.clear();
        return logged;
    }
}
