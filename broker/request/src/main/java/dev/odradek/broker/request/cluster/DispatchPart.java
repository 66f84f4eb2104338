package dev.odradek.broker.request.cluster;

import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.dispatch.ApiVersionsHandler;
import dev.odradek.broker.dispatch.FeatureView;
import dev.odradek.broker.dispatch.LargeResponses;
import dev.odradek.broker.dispatch.LegacyAdapters;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.dispatch.RequestQuotas;
import dev.odradek.broker.forward.ControllerHandlers;
import dev.odradek.broker.node.ControllerChannels;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeRegistrations;
import dev.odradek.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds the forwarding and ApiVersions handlers to those of every other [NodePart], and installs
/// them all in the node's dispatcher.
public final class DispatchPart implements NodePart {
    private final NodeContext node;
    private final ControllerChannels controller;
    private final LargeResponses largeResponses;
    private final @Nullable LegacyAdapters legacy;

    /// @param legacy null to reject the legacy request versions
    public DispatchPart(
            NodeContext node, ControllerChannels controller, @Nullable LegacyAdapters legacy) {
        this.legacy = legacy;
        this.node = node;
        this.controller = controller;
        this.largeResponses =
                new LargeResponses(
                        node.tasks(), node.threads(ThreadCounts::handlerWork), node.clock());
    }

    /// Adds a forwarding handler for each controller API that is missing from `partHandlers`, and
    /// the ApiVersions handler, which advertises the resulting set of APIs.
    public List<RequestHandler<?, ?>> complete(List<RequestHandler<?, ?>> partHandlers) {
        List<RequestHandler<?, ?>> handlers = new ArrayList<>(partHandlers);
        handlers.addAll(
                ControllerHandlers.of(
                        partHandlers, controller.awaitingApplied(), controller.active()));
        handlers.add(
                new ApiVersionsHandler(
                        handlers, legacy, this::features, node.clusterId(), node.nodeId()));
        return handlers;
    }

    private FeatureView features() {
        List<FeatureView.Supported> supported = new ArrayList<>();
        node.registrations()
                .supportedFeatures()
                .forEach((name, range) ->
                        supported.add(new FeatureView.Supported(name, range.min(), range.max())));
        ClusterImage image = node.image();
        if (image.features().metadataVersion().isEmpty()) {
            return new FeatureView(supported, List.of(), FeatureView.UNKNOWN_EPOCH);
        }
        List<FeatureView.Finalized> finalized = new ArrayList<>();
        image.features()
                .finalizedLevels()
                .forEach((name, level) -> finalized.add(new FeatureView.Finalized(name, level)));
        // kraft.version is stored by the quorum, not in the metadata image.
        short kraftVersion = node.metadata().quorum().kraftVersion();
        finalized.add(new FeatureView.Finalized(NodeRegistrations.KRAFT_VERSION, kraftVersion));
        return new FeatureView(supported, finalized, image.provenance().offset());
    }

    /// Installs the handlers. Must be called once, before the first connection is served.
    public void install(List<RequestHandler<?, ?>> handlers, RequestQuotas quotas) {
        node.dispatcher().install(handlers, quotas, largeResponses, legacy);
    }

    @Override
    public void close(Shutdown shutdown) {
        largeResponses.close();
    }
}
