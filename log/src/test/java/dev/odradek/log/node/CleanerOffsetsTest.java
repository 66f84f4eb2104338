package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.compact.CompactionConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Tests that a full disk leaves no cleaner offset that would apply to later records.
final class CleanerOffsetsTest {
    private final SimulatedNode node =
            new SimulatedNode(
                    new SplittableRandom(1), MetadataOrder.JOURNALLED, LogConfig.defaults());

    /// Returns a log that is clean up to offset 2. The next write of that checkpoint fails.
    private PartitionLog cleanedLog() throws IOException {
        node.createDirectory();
        node.boot();
        create(1).appendAsLeader(batch().of("a", "b"), 0, AppendOrigin.CLIENT);
        OffsetCheckpoint.CLEANER.write(
                node.mount, SimulatedNode.DIRECTORY, Map.of(SimulatedNode.ORDERS, 2L));
        node.disk.kill();
        PartitionLog log = Objects.requireNonNull(node.boot());
        node.disk.fail(
                DiskCall.WRITE, path -> path.toString().contains("cleaner"), 1, DiskError.NO_SPACE);
        return log;
    }

    private PartitionLog create(long topicId) {
        return node.directories.create(
                SimulatedNode.ORDERS, new Uuid(1, topicId), LogConfig.defaults());
    }

    private Collection<Long> checkpointed() throws IOException {
        return OffsetCheckpoint.CLEANER.read(node.mount, SimulatedNode.DIRECTORY).values();
    }

    @Test
    void recreatedLogDoesNotInheritTheOffset() throws IOException {
        cleanedLog();
        node.directories.delete(SimulatedNode.ORDERS);
        assertThat(checkpointed()).containsExactly(2L);

        create(2);

        assertThat(checkpointed()).isEmpty();
    }

    @Test
    void repeatedTruncationLowersTheOffset() throws IOException {
        PartitionLog log = cleanedLog();
        assertThatThrownBy(() -> log.truncateTo(0)).isInstanceOf(LogFailureException.class);
        node.tasks.runForMs(1_000);

        log.truncateTo(0);

        assertThat(checkpointed()).containsExactly(0L);
    }

    @Test
    void manyCleaningsAreDurableWithoutARewriteEach() throws IOException {
        node.createDirectory();
        node.boot();
        var compacted =
                LogConfig.defaults().with(new CompactionConfig(true, 0, 0, Long.MAX_VALUE, 0));
        int logs = 200;
        for (int i = 0; i < logs; i++) {
            PartitionLog log =
                    node.directories.create(
                            new TopicPartition("orders", i), new Uuid(1, 1), compacted);
            log.appendAsLeader(batch().of("a"), 0, AppendOrigin.CLIENT);
            log.highWatermark(1);
            log.roll();
            log.maintenance().flush();
        }
        var rewrites = new AtomicInteger();
        node.disk.onCall((call, path) -> {
            if (call == DiskCall.RENAME && path.toString().contains("cleaner-offset")) {
                rewrites.incrementAndGet();
            }
        });

        for (int i = 0; i < logs; i++) {
            assertThat(node.directories.cleaner().cleanOne()).isTrue();
        }

        assertThat(rewrites.get()).isBetween(1, logs / 2);
        node.disk.cutPower();
        node.boot();
        assertThat(checkpointed()).hasSize(logs).containsOnly(1L);
    }
}
