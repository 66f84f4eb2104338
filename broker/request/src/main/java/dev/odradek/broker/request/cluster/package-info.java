/// Handlers that describe the cluster: brokers, topics and partitions. `DispatchPart` installs the
/// handlers of every `NodePart` in the dispatcher.
@NullMarked
package dev.odradek.broker.request.cluster;

import org.jspecify.annotations.NullMarked;
