package dev.odradek.broker.share;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.MetadataCache;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ConfigsImage;
import dev.odradek.metadata.Feature;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The settings of each share group, cached until a setting or `share.version` changes.
final class GroupConfigs implements Function<String, ShareFetchConfig> {
    private static final int GROUPS_MAX = 1_000;

    private final LiveConfig live;
    private final MetadataCache cluster;
    private volatile @Nullable Cache last;

    private record Cache(
            BrokerConfig broker,
            ConfigsImage image,
            int shareVersion,
            BoundedCache<String, ShareFetchConfig> groups) {}

    GroupConfigs(LiveConfig live, MetadataCache cluster) {
        this.live = live;
        this.cluster = cluster;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A change replaces the object.
    public ShareFetchConfig apply(String groupId) {
        BrokerConfig broker = live.current();
        ClusterImage current = cluster.image();
        ConfigsImage image = current.configs();
        int shareVersion = current.features().level(Feature.SHARE_VERSION);
        Cache cache = last;
        if (cache == null
                || cache.broker() != broker
                || cache.image().byResource() != image.byResource()
                || cache.shareVersion() != shareVersion) {
            cache = new Cache(broker, image, shareVersion, new BoundedCache<>(GROUPS_MAX));
            last = cache;
        }
        ShareFetchConfig config = cache.groups().get(groupId);
        if (config == null) {
            config =
                    ShareFetchConfig.of(
                            broker, image.of(ConfigResource.group(groupId)), shareVersion);
            cache.groups().putIfAbsent(groupId, config);
        }
        return config;
    }
}
