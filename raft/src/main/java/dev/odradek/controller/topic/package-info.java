/// The lifecycle of topics. [TopicControl] creates topics and partitions, on the brokers that
/// [ReplicaPlacer] chooses; [TopicDeletion] deletes topics.
///
/// Not thread-safe: used only on the controller's task queue.
@NullMarked
package dev.odradek.controller.topic;

import org.jspecify.annotations.NullMarked;
