package dev.odradek.broker.plugin;

import dev.odradek.base.measure.Metrics;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;

/// The parts of a node that metrics reporters need.
///
/// @param timer used only for scheduling; closed before the plug-ins
/// @param tasks creates the threads on which plug-ins run
public record ReportedNode(
        String clusterId, Metrics metrics, Clock clock, TaskQueue timer, Tasks tasks) {}
