package dev.odradek.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.Feature;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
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
        for (int offset = 0; offset < 100; offset++) {
            publisher.onCommitted(
                    new CommittedBatch(
                            offset, offset, 1, 0, List.of(VersionedRecord.of(change(), 0)), 100));
            tasks.runDue();

            ClusterImage image = cluster.image();
            int shareVersion = image.features().level(Feature.SHARE_VERSION);
            for (String group : GROUPS) {
                var stored = image.configs().of(ConfigResource.group(group));
                assertThat(configs.apply(group))
                        .isEqualTo(ShareFetchConfig.of(broker, stored, shareVersion));
            }
        }
    }

    private Message change() {
        return switch (random.nextInt(3)) {
            case 0 -> override("share.record.lock.duration.ms", "2000" + random.nextInt(10));
            case 1 -> override("errors.deadletterqueue.topic.name", "dlq.t");
            default ->
                    new FeatureLevelRecord()
                            .name(Feature.SHARE_VERSION.featureName())
                            .featureLevel((short) (1 + random.nextInt(2)));
        };
    }

    private ConfigRecord override(String name, String value) {
        return new ConfigRecord()
                .resourceType(ConfigResource.Type.GROUP.code())
                .resourceName(GROUPS.get(random.nextInt(GROUPS.size())))
                .name(name)
                .value(random.nextInt(4) == 0 ? null : value);
    }
}
