package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.wire.ErrorCode.NOT_LEADER_OR_FOLLOWER;
import static dev.odradek.wire.ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.AppendOutcome;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.wire.message.ListOffsetsRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A request can find a partition just before a reassignment deletes its log.
class RemovedReplicaTest {
    @Test
    void searchAndDeletionReportNoStorageError(@TempDir Path path) {
        try (var logs = new TestLogs(path)) {
            Partition partition = logs.led(0);
            assertThat(partition.append(batch("a"), AppendOrigin.CLIENT, true))
                    .isInstanceOf(AppendOutcome.Appended.class);

            partition.close(UNKNOWN_TOPIC_OR_PARTITION);
            logs.logs.delete(partition.topicPartition());

            assertThat(OffsetSearch.start(partition, 0, new ListOffsetsRequest()))
                    .isCompletedWithValue(new OffsetQuery.Failed(UNKNOWN_TOPIC_OR_PARTITION));
            assertThat(partition.deleteRecordsBefore(1, _ -> {})).isEqualTo(NOT_LEADER_OR_FOLLOWER);
        }
    }
}
