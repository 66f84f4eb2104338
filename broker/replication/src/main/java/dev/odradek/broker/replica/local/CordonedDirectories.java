package dev.odradek.broker.replica.local;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.function.Consumer;

/// Keeps new logs out of the directories in `cordoned.log.dirs` (KIP-1066). The setting has no
/// effect until the cluster's `metadata.version` supports it.
@OwnedBy("the metadata queue")
public final class CordonedDirectories implements MetadataPublisher.Subscriber {
    private final LiveConfig config;
    private final LogDirectories logs;
    private final Consumer<List<Uuid>> onChange;
    private boolean supported;

    /// @param onChange receives the IDs of the currently cordoned directories
    public CordonedDirectories(
            LiveConfig config, LogDirectories logs, Consumer<List<Uuid>> onChange) {
        this.config = config;
        this.logs = logs;
        this.onChange = onChange;
        config.onChange(this::apply);
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        boolean now = image.features().metadataVersionOrMinimum().isCordonedLogDirsSupported();
        if (now != supported) {
            supported = now;
            apply(config.current());
        }
    }

    private void apply(BrokerConfig settings) {
        logs.cordon(supported ? settings.cordonedLogDirs() : List.of());
        onChange.accept(logs.cordonedIds());
    }
}
