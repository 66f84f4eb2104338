package dev.odradek.broker.tier;

import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.node.NodePart;

/// Tiered storage on a broker.
public final class TierPart implements NodePart {
    private final TierServices services;

    public TierPart(TierServices services) {
        this.services = services;
    }

    @Override
    public void addMetrics(Metrics metrics) {
        services.addMetrics(metrics);
    }

    @Override
    public void onStarted() {
        services.catalog().start(_ -> {});
    }

    @Override
    public void close(Shutdown shutdown) {
        services.close();
    }
}
