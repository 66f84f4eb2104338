package dev.odradek.groups.streams;

/// The tasks of one subtopology.
///
/// @param isStateful whether the tasks have state, which standby tasks replicate
public record SubtopologyTasks(int taskCount, boolean isStateful) {}
