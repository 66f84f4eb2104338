package dev.odradek.broker;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.config.table.ShareGroupSettings;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.broker.partition.DirectoryPools;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.share.ShareContext;
import dev.odradek.broker.share.ShareFetchService;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ConfigsImage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What serves the members of share groups, and the thread that takes records back from them.
final class ShareFetchSetup implements AutoCloseable {
    private static final int QUEUE_CAPACITY = 10_000;

    private final ShareFetchService service;
    private final TaskQueue timers;

    private ShareFetchSetup(ShareFetchService service, TaskQueue timers) {
        this.service = service;
        this.timers = timers;
    }

    /// @param workers look for the offsets where groups begin
    /// @param states the share coordinators
    static ShareFetchSetup open(
            SharedParts shared,
            PartitionLookup lookup,
            FetchService.Limits limits,
            DirectoryPools workers,
            ShareStates states) {
        NodeEnvironment environment = shared.environment();
        TaskQueue timers = environment.tasks().queue("share-group-locks", QUEUE_CAPACITY);
        var context =
                new ShareContext(
                        environment.clock(),
                        timers,
                        workers,
                        states,
                        new GroupConfigs(shared.live(), shared.metadata().cluster()));
        return new ShareFetchSetup(
                new ShareFetchService(
                        lookup,
                        context,
                        shared.coldReads(),
                        limits,
                        shared.config().get(ShareGroupSettings.GROUP_SHARE_MAX_SHARE_SESSIONS)),
                timers);
    }

    /// What holds for each group, worked out once for as long as no setting changes.
    private static final class GroupConfigs implements Function<String, ShareFetchConfig> {
        private static final int GROUPS_MAX = 1_000;

        private final LiveConfig live;
        private final MetadataCache cluster;
        private volatile @Nullable Known last;

        private record Known(
                BrokerConfig broker,
                ConfigsImage image,
                BoundedCache<String, ShareFetchConfig> groups) {}

        GroupConfigs(LiveConfig live, MetadataCache cluster) {
            this.live = live;
            this.cluster = cluster;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // a change makes another object
        public ShareFetchConfig apply(String groupId) {
            BrokerConfig broker = live.current();
            ConfigsImage image = cluster.image().configs();
            Known known = last;
            if (known == null || known.broker() != broker || known.image() != image) {
                known = new Known(broker, image, new BoundedCache<>(GROUPS_MAX));
                last = known;
            }
            ShareFetchConfig config = known.groups().get(groupId);
            if (config == null) {
                config = ShareFetchConfig.of(broker, image.of(ConfigResource.group(groupId)));
                known.groups().putIfAbsent(groupId, config);
            }
            return config;
        }
    }

    ShareFetchService service() {
        return service;
    }

    @Override
    public void close() {
        timers.close();
    }
}
