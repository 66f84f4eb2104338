package dev.odradek.broker.plugin;

import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.table.TieredStorageSettings;
import dev.odradek.broker.node.AdvertisedListeners;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.tier.bucket.BucketSettings;
import dev.odradek.broker.tier.bucket.BucketStores;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.TierBackends;
import dev.odradek.broker.tier.topic.TopicCatalog;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the store and the catalog of a [TierSelection]. Plug-ins receive the settings that Kafka
/// passes, with the same types.
final class ConfiguredBackends implements TierBackends {
    private static final Logger log = LoggerFactory.getLogger(ConfiguredBackends.class);

    /// A plug-in that rejects its settings within this time prevents the start.
    private static final long CONFIGURE_WAIT_MS = 15_000;

    private static final String CLIENT_PREFIX = "remote.log.metadata.common.client.";

    private final Plugins plugins;

    private ConfiguredBackends(Plugins plugins) {
        this.plugins = plugins;
    }

    /// Kept out of [Plugins], whose verification would otherwise load [TierBackends] on every node.
    static TierBackends of(Plugins plugins) {
        var configured = new ConfiguredBackends(plugins);
        return PluginGuard.isEnabled() ? new RehearsedBackends(configured) : configured;
    }

    @Override
    public SegmentStore store(NodeContext node) {
        var selection = new TierSelection(node.config(), plugins);
        TierSelection.Store selected = selection.store();
        SegmentStore store = open(selected, selection.storeSettings(), node);
        log.info("Tiered storage uses {}", selected.description());
        return store;
    }

    private SegmentStore open(
            TierSelection.Store selected, Map<String, String> settings, NodeContext node) {
        ManagerClass plugin = selected.plugin();
        if (plugin != null) {
            int alignmentBytes = selected.hasAivenLayout() ? chunkBytes(settings) : 1;
            return plugins.segmentStore(
                    plugin,
                    context(node, settings),
                    alignmentBytes,
                    BucketSettings.verifiesPluginUploads(settings));
        }
        BucketSettings bucket = BucketSettings.parse(settings);
        SegmentStore store = BucketStores.open(bucket, node.environment());
        bucket.warnings().forEach(log::warn);
        return store;
    }

    /// Aiven's plug-in downloads whole chunks for each call, even if they are not compressed.
    private static int chunkBytes(Map<String, String> settings) {
        try {
            return Math.max(1, Integer.parseInt(settings.getOrDefault("chunk.size", "").trim()));
        } catch (NumberFormatException _) {
            // The plug-in reports the invalid value.
            return 1;
        }
    }

    @Override
    public SegmentCatalog catalog(NodeContext node, ControllerClient controller) {
        var selection = new TierSelection(node.config(), plugins);
        ManagerClass plugin = selection.catalogPlugin();
        if (plugin == null) {
            return TopicCatalog.open(node, controller);
        }
        log.info(
                "Tiered storage keeps its metadata in the plug-in {}", plugin.pluginClass().name());
        Map<String, String> settings = listenerSettings(node);
        settings.putAll(selection.catalogSettings());
        settings.put("cluster.id", node.clusterId());
        settings.put("log.dir", node.config().logDirs().getFirst().toString());
        return plugins.segmentCatalog(plugin, context(node, settings), node.live()::current);
    }

    /// Returns the client settings with which a metadata manager reaches this broker.
    private static Map<String, String> listenerSettings(NodeContext node) {
        String name =
                node.config().get(TieredStorageSettings.REMOTE_LOG_METADATA_MANAGER_LISTENER_NAME);
        List<Listener> named =
                node.config().listeners().advertisedBroker().stream()
                        .filter(listener -> listener.name().equalsIgnoreCase(name))
                        .toList();
        Map<String, String> settings = new HashMap<>();
        for (Listener listener : AdvertisedListeners.resolve(named, node.listeners())) {
            settings.put(CLIENT_PREFIX + "bootstrap.servers", listener.address());
            settings.put(CLIENT_PREFIX + "security.protocol", listener.protocol().name());
        }
        return settings;
    }

    private static ManagerContext context(NodeContext node, Map<String, String> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("broker.id", node.nodeId());
        all.put("node.id", node.nodeId());
        return new ManagerContext(all, node.tasks(), node.clock(), CONFIGURE_WAIT_MS);
    }
}
