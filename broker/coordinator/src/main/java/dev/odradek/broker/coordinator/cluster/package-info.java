/// Connects the coordinators to the cluster: elects them from partition leadership, creates their
/// internal topics, and supplies their logs, topic metadata and producer IDs.
@NullMarked
package dev.odradek.broker.coordinator.cluster;

import org.jspecify.annotations.NullMarked;
