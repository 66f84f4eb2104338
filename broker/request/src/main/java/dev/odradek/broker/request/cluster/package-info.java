/// Handlers that describe the cluster: API versions, brokers, topics and partitions.
@NullMarked
package dev.odradek.broker.request.cluster;

import org.jspecify.annotations.NullMarked;
