package dev.odradek.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.metadata.ConfigRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class GroupConfigsTest {
    private static final List<String> GROUPS = List.of("a", "b");

    private final Random random = new Random(1);
    private final SimTasks tasks = new SimTasks(new SimClock(), random);
    private final MetadataCache cluster = new MetadataCache();
    private final MetadataPublisher publisher =
            new MetadataPublisher(tasks.queue("metadata", 10), cluster, () -> 1);
    private final BrokerConfig broker =
            BrokerConfig.of(QuickStart.properties(Path.of("data"), List.of()));
    private final GroupConfigs configs = new GroupConfigs(new LiveConfig(broker), cluster);

    @Test
    void cachedSettingsFollowChanges() {
        for (int offset = 0; offset < 20; offset++) {
            var change =
                    new ConfigRecord()
                            .resourceType(ConfigResource.Type.GROUP.code())
                            .resourceName(GROUPS.get(random.nextInt(GROUPS.size())))
                            .name("share.record.lock.duration.ms")
                            .value(random.nextInt(4) == 0 ? null : String.valueOf(20_000 + offset));
            publisher.onCommitted(
                    new CommittedBatch(
                            offset, offset, 1, 0, List.of(VersionedRecord.of(change, 0)), 100));
            tasks.runDue();

            for (String group : GROUPS) {
                var stored = cluster.image().configs().of(ConfigResource.group(group));
                assertThat(configs.apply(group)).isEqualTo(ShareFetchConfig.of(broker, stored, 0));
            }
        }
    }
}
