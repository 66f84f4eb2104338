/// The cluster metadata on this node. Start with `ClusterMetadata`. `MetadataPublisher` follows the
/// metadata log, passes each new image to the subscribers in order, and then publishes it in
/// `MetadataCache` with one volatile write. Subscribers belong to the parts that they update, such
/// as `broker.replica.local`. `BrokerLifecycle` and `ControllerRegistrar` register the node with
/// the active controller.
///
/// The subpackage `metrics` publishes the metrics of the quorum, the controller and the image.
///
/// Threads: one queue applies changes; any thread may read the image.
@NullMarked
package dev.odradek.broker.metadata;

import org.jspecify.annotations.NullMarked;
