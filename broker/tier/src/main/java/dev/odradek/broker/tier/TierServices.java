package dev.odradek.broker.tier;

import dev.odradek.base.measure.Histogram;
import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.node.ControllerClient;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.tier.lookup.TierLookups;
import dev.odradek.broker.tier.read.RemoteReads;
import dev.odradek.broker.tier.restore.LogRestorer;
import dev.odradek.broker.tier.store.SegmentCatalog;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreHealth;
import dev.odradek.broker.tier.store.TierBackends;

/// The components of tiered storage that partitions depend on, and that are therefore created
/// before replication. [TierPart] starts and closes them.
public final class TierServices {
    private final SegmentStore store;
    private final SegmentCatalog catalog;
    private final StoreHealth health;
    private final RemoteReads reads;
    private final LogRestorer restorer;
    private final RemoteTier remote;

    public TierServices(NodeContext node, TierBackends backends, ControllerClient controller) {
        this.store = backends.store(node);
        try {
            this.catalog = backends.catalog(node, controller);
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
        this.health = new StoreHealth(node.clock());
        this.reads =
                new RemoteReads(
                        node.tasks(), node.clock(), node.live()::current, store, catalog, health);
        var lookups =
                new TierLookups(
                        store,
                        catalog,
                        reads.pool(),
                        reads.indexes(),
                        health,
                        node.environment().disk(),
                        TierLookups.Settings.of(node.live()));
        this.restorer = new LogRestorer(store, catalog, node.tasks());
        this.remote =
                new RemoteTier(
                        new CatalogStatus(catalog, health), lookups, reads.reader(), restorer);
    }

    /// Returns the view of tiered storage that partitions have.
    public RemoteTier remote() {
        return remote;
    }

    SegmentStore store() {
        return store;
    }

    SegmentCatalog catalog() {
        return catalog;
    }

    StoreHealth health() {
        return health;
    }

    Histogram fetchThrottleTimesMs() {
        return reads.throttleTimesMs();
    }

    void addMetrics(Metrics metrics) {
        reads.addMetrics(metrics);
        // The error meters miss a store that fails before any copy is due, as after a start with
        // wrong credentials.
        metrics.gauge(
                "odradek.server:type=RemoteStorage,name=Failing",
                () -> health.failure() == null ? 0 : 1);
    }

    /// Stops the calls to the store, and then closes the catalog and the store.
    void close() {
        reads.close();
        restorer.close();
        catalog.close();
        store.close();
    }
}
