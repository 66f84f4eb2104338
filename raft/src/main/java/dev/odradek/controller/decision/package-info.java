/// The input and output of every controller decision. A decision reads a [ClusterView] of the
/// newest state in [ClusterHistory], and returns a [Decision]: the records to append and the
/// response. [PartitionChange] computes the record that changes a partition's leader, ISR or
/// replicas. It is in this package because both the `broker` and the `partition` package use it.
///
/// Not thread-safe: used only on the controller's task queue.
@NullMarked
package dev.odradek.controller.decision;

import org.jspecify.annotations.NullMarked;
