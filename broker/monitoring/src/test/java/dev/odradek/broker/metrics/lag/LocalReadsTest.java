package dev.odradek.broker.metrics.lag;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.metrics.lag.LagSources.Response;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.wire.TopicPartition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalReadsTest {
    private final List<Runnable> threads = new ArrayList<>();

    @Test
    void partitionsOfOneLogDirectoryShareItsThreads() {
        try (var logs = TestLogs.inMemory()) {
            var partitions = new Partitions();
            var reads = new LocalReads(partitions, new ColdReads(new HeldPool(), 1, logs.clock()));
            var responses = new ArrayList<Response>();
            Path directory = logs.logs.paths().getFirst();
            var source = new ReadSource(ReadSource.Kind.DIRECTORY, directory, -1, false);

            for (int index = 0; index < 3; index++) {
                partitions.add(logs.led(index));
                var id = new TopicPartition(TestLogs.TOPIC, index);
                var route =
                        new PartitionRoute(id, TestLogs.TOPIC_ID, 1, 0, false, false, directory);
                reads.read(
                        source, List.of(new RecordRead(route, List.of(0L), 100)), responses::add);
            }

            assertThat(threads).hasSize(1);
            threads.getFirst().run();
            assertThat(responses).hasSize(3);
        }
    }

    private final class HeldPool implements WorkerPool {
        @Override
        public String name() {
            return "cold-read";
        }

        @Override
        public void execute(Runnable task) {
            threads.add(task);
        }

        @Override
        public void close() {}
    }
}
