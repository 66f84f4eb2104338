/// Changes to existing partitions. [PartitionControl] handles ISR changes, leader elections and
/// directory assignments; [ReassignmentControl] starts, cancels and lists reassignments.
/// [ReplicaAssignments] validates manual replica lists, including those of new topics.
///
/// Not thread-safe: used only on the controller's task queue.
@NullMarked
package dev.odradek.controller.partition;

import org.jspecify.annotations.NullMarked;
