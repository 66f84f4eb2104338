package dev.odradek.broker.tier.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.RemoteLookups;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.tier.store.MemoryCatalog;
import dev.odradek.broker.tier.store.MemoryStore;
import dev.odradek.broker.tier.store.StoreHealth;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyShutdownTest {
    /// Redpanda issue 8331: calls that hang in the store, and ignore interrupts, do not delay a
    /// stop.
    @Test
    void stopsPromptlyWhileCallsHang(@TempDir Path directory) throws Exception {
        var hanging = new CountDownLatch(2);
        var never = new CompletableFuture<Void>();
        var store = new MemoryStore();
        store.intercept(_ -> {
            hanging.countDown();
            never.join();
        });
        List<Throwable> bugs = new CopyOnWriteArrayList<>();
        try (var logs = new TestLogs(directory)) {
            Partition partition = logs.tiered(0, RemoteLookups.NONE);
            partition.append(TestLogs.batch("a"), AppendOrigin.CLIENT, false);
            partition.log().roll();
            var partitions = new Partitions();
            partitions.add(partition);
            var tasks = new ThreadTasks(logs.clock(), (_, bug) -> bugs.add(bug));
            var properties = new HashMap<>(CopyFixture.PROPERTIES);
            properties.put("log.dirs", directory.toString());
            BrokerConfig config = BrokerConfig.of(properties);
            var manager =
                    new CopyManager(
                            new CopyManager.Broker(
                                    new NodeEnvironment(
                                            logs.clock(), tasks, logs.handles, new Random(1)),
                                    () -> config,
                                    partitions,
                                    new BrokerMeters(logs.clock()),
                                    CompletableFuture::new),
                            new CopyManager.Remote(
                                    store, new MemoryCatalog(), new StoreHealth(logs.clock())));
            var delta = new ImageDelta(ClusterImage.EMPTY);
            CopyFixture.topicRecords(1).forEach(each -> delta.replay(VersionedRecord.of(each, 0)));
            manager.onImage(delta, delta.apply(Provenance.NONE));
            manager.start(List.of());
            assertThat(hanging.await(60, TimeUnit.SECONDS))
                    .as("a copy and the probe hang")
                    .isTrue();

            long beginNanos = System.nanoTime();
            manager.stop();
            manager.close((_, step) -> step.run());

            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos))
                    .isLessThan(WorkerPool.CLOSE_TIMEOUT_MS);
            partition.log().maintenance().flush();
            assertThat(partition.log().failure()).isNull();
            assertThat(bugs).isEmpty();
        } finally {
            never.complete(null);
        }
    }
}
