package dev.odradek.broker.simulation.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.simulation.node.ClusterNode;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Shows that a node creates as many threads as its settings name.
class ThreadSettingsTest extends SettingsFixture {
    /// The highest number of threads by pool, and by queue name without its number.
    private final Map<String, Integer> threads = new TreeMap<>();

    @Override
    void prepare(ClusterNode node) {
        new ScriptedBucket().connect(node);
        node.wrapTasks(tasks ->
                new Tasks() {
                    @Override
                    public TaskQueue queue(String name, int capacity) {
                        threads.merge(name.replaceFirst("-\\d+$", ""), 1, Integer::sum);
                        return tasks.queue(name, capacity);
                    }

                    @Override
                    public WorkerPool pool(String name, int count) {
                        threads.merge(name, count, Math::max);
                        return tasks.pool(name, count);
                    }
                });
    }

    @ParameterizedTest
    @CsvSource({
        "num.io.threads=7, request-worker",
        "num.recovery.threads.per.data.dir=7, log-recovery",
        "group.coordinator.threads=7, group-coordinator",
        "group.coordinator.background.threads=7, group-coordinator-background",
        "share.coordinator.threads=7, share-coordinator",
        "remote.log.reader.threads=7, remote-log-reader",
        "remote.log.manager.copier.thread.pool.size=7, remote-log-copier",
        "remote.log.manager.expiration.thread.pool.size=7, remote-log-deleter",
        "remote.log.manager.copier.thread.pool.size=1 remote.log.manager.thread.pool.size=6, remote-log-disk"
    })
    void createsConfiguredThreads(String settings, String name) {
        start("remote.log.storage.system.enable=true " + settings);
        createTopic("other", 8, 1);
        threads.clear();
        restart(1);
        coordinator(CoordinatorType.GROUP);
        coordinator(CoordinatorType.SHARE);
        assertThat(threads).containsEntry(name, 7);
    }
}
