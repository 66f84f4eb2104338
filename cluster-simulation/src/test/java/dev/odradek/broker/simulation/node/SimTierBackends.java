package dev.odradek.broker.simulation.node;

import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.tier.bucket.BucketSettings;
import dev.odradek.broker.tier.bucket.BucketStores;
import dev.odradek.broker.tier.bucket.ObjectStore;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.TierBackends;
import dev.odradek.broker.tier.topic.TopicCatalog;
import java.util.Map;
import java.util.TreeMap;

/// The built-in store and catalog of one process, with a simulated bucket in the place of S3.
record SimTierBackends(ObjectStore objects) implements TierBackends {
    private static final String PREFIX = "rsm.config.";

    @Override
    public SegmentStore store(NodeContext node) {
        Map<String, String> values = new TreeMap<>();
        node.config()
                .fileValues()
                .forEach((name, value) -> {
                    if (name.startsWith(PREFIX)) {
                        values.put(name.substring(PREFIX.length()), value);
                    }
                });
        return BucketStores.over(objects, BucketSettings.parse(values), node.environment());
    }

    @Override
    public SegmentCatalog catalog(NodeContext node, ControllerClient controller) {
        return TopicCatalog.open(node, controller);
    }
}
