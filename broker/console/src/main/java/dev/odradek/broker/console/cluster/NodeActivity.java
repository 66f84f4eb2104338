package dev.odradek.broker.console.cluster;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.metadata.ClusterImage;

/// Distinguishes an active node from an idle one: records flow, clients connect or disconnect, or
/// the cluster changes. Requests alone do not count, because nodes exchange requests constantly.
@OwnedBy("the monitor of ChangeWatcher")
public final class NodeActivity {
    private final ConsoleNode node;
    private ClusterImage image = ClusterImage.EMPTY;
    private int controllerId;
    private boolean hasLostController;
    private long bytes;
    private long connections;

    public NodeActivity(ConsoleNode node) {
        this.node = node;
    }

    /// Returns whether there was activity since the last call.
    @SuppressWarnings("ReferenceEquality") // an unchanged topics image is the same object
    public boolean hasChanged() {
        ClusterImage imageNow = node.image();
        int controllerIdNow = node.controllerId();
        boolean hasLostControllerNow = node.hasLostController();
        long bytesNow =
                node.meters().traffic(Traffic.BYTES_IN).count()
                        + node.meters().traffic(Traffic.BYTES_OUT).count();
        long connectionsNow = node.connectionCount();
        boolean hasChanged =
                bytesNow != bytes
                        || connectionsNow != connections
                        || controllerIdNow != controllerId
                        || hasLostControllerNow != hasLostController
                        || imageNow.topics() != image.topics()
                        || !imageNow.brokers().equals(image.brokers())
                        || !imageNow.controllers().equals(image.controllers());
        image = imageNow;
        controllerId = controllerIdNow;
        hasLostController = hasLostControllerNow;
        bytes = bytesNow;
        connections = connectionsNow;
        return hasChanged;
    }
}
