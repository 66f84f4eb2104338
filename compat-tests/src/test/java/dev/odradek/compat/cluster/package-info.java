/// Clusters of Odradek nodes: the controller quorum, broker registration, failover and network
/// faults.
@NullMarked
package dev.odradek.compat.cluster;

import org.jspecify.annotations.NullMarked;
