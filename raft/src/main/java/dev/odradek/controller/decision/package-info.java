/// The input and output of every controller decision. A decision reads a [ClusterView] of the
/// newest state in [ClusterHistory], and returns a [Decision]: the records to append and the
/// response. [PartitionChange] computes the record for a change of a partition's leader, ISR or
/// replicas, which decisions on both brokers and partitions need.
///
/// Threads: the controller's queue.
@NullMarked
package dev.odradek.controller.decision;

import org.jspecify.annotations.NullMarked;
