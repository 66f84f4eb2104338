package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.producer.AppendOrigin;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Restores an earlier checkpoint of a log that begins with a message without a leader epoch.
final class OutdatedLegacyEpochsTest {
    /// Without any epoch, a follower would keep records that its leader does not have.
    @Test
    void readsTheEpochsAfterMessagesInAnOldFormat(@TempDir Path path) throws IOException {
        try (var node = new TestNode(path)) {
            PartitionLog log = node.start();
            var message = new SimpleRecord(1, new byte[1]);
            log.appendAsFollower(
                    Unpooled.wrappedBuffer(
                            MemoryRecords.withRecords((byte) 1, 0, Compression.NONE, message)
                                    .buffer()));
            for (int epoch : List.of(7, 8, 8)) {
                log.appendAsLeader(batch().at(1).of("value"), epoch, AppendOrigin.CLIENT);
            }
            node.stop();
            Files.delete(path.resolve(".odradek-manifest"));
            EpochCheckpoint.write(node.disk, node.partitionPath(), List.of(new EpochEntry(7, 1)));

            assertThat(node.start().epochs().entries())
                    .containsExactly(new EpochEntry(7, 1), new EpochEntry(8, 2));
        }
    }
}
