/// The life cycle of topics. [TopicControl] creates topics and partitions, on the brokers that
/// [ReplicaPlacer] chooses; [TopicDeletion] deletes topics.
///
/// Threads: the controller's queue.
@NullMarked
package dev.odradek.controller.topic;

import org.jspecify.annotations.NullMarked;
