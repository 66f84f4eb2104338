package dev.odradek.broker.node;

import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.dispatch.RequestHandler;
import dev.odradek.broker.metadata.MetadataPublisher;
import java.util.List;

/// A component of a node that implements one feature. Its constructor builds it from the
/// [NodeContext] and from other parts. The node then calls each of these methods on all parts, in
/// the order of its list of parts:
///
/// ```
/// subscribers(), handlers() -> [start] -> onStarted() -> stop() -> [network closes] -> close()
/// ```
///
/// A part overrides only the methods that it needs.
public interface NodePart {
    /// Returns the metadata subscribers, in the order in which they apply each image. They run
    /// after those of earlier parts. Called once, before the node starts.
    default List<MetadataPublisher.Subscriber> subscribers() {
        return List.of();
    }

    /// Returns the handlers of the APIs that this part serves. Dispatch, ApiVersions, authorization
    /// and request metrics are derived from them. Called once, before the node starts.
    default List<RequestHandler<?, ?>> handlers() {
        return List.of();
    }

    /// Registers the part's metrics. Called once, on any thread, when metrics are first read.
    default void addMetrics(Metrics metrics) {}

    /// Adds the part's current problems to the report of its node. Called on any thread except an
    /// event loop, every few seconds while a console is open.
    default void addTo(NodeReport.Builder report) {}

    /// Called once the node is serving clients. Not called if startup fails.
    default void onStarted() {}

    /// Stops work that uses the network. Called after the last image was applied, before the
    /// network closes.
    default void stop() {}

    /// Releases the part's queues and pools. Called after the network has closed and before the
    /// logs close, even if startup failed.
    default void close(Shutdown shutdown) {}

    /// Runs shutdown steps that may block on a disk.
    @FunctionalInterface
    interface Shutdown {
        /// Runs a step until it finishes, or until a directory has been stalled for too long.
        ///
        /// @param what the resource that the step closes, for the log
        void step(String what, Runnable step);
    }

    /// Returns a part that only subscribes to the cluster metadata.
    static NodePart subscribing(MetadataPublisher.Subscriber... subscribers) {
        return new NodePart() {
            @Override
            public List<MetadataPublisher.Subscriber> subscribers() {
                return List.of(subscribers);
            }
        };
    }
}
