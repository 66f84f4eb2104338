/// The cluster metadata on this node. Start with `ClusterMetadata`. `MetadataPublisher` follows the
/// metadata log, passes each new image to the subscribers in order, and then publishes it in
/// `MetadataCache` with one volatile write. Each subscriber lives in the package that it updates,
/// such as `broker.replica.local`. `BrokerLifecycle` and `ControllerRegistrar` register the node
/// with the active controller.
///
/// The subpackage `metrics` publishes the metrics of the quorum, the controller and the image.
///
/// Changes are applied on a single task queue, the metadata queue. Any thread may read the image.
@NullMarked
package dev.odradek.broker.metadata;

import org.jspecify.annotations.NullMarked;
