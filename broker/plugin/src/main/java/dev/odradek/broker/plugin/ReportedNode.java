package dev.odradek.broker.plugin;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;

/// A node as reporters of metrics see it.
///
/// @param timer does nothing but to wake up; closed before the plug-ins
/// @param tasks has threads for classes of the user's
public record ReportedNode(
        String clusterId, Metrics metrics, Clock clock, TaskQueue timer, Tasks tasks) {}
