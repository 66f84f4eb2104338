/// The on-disk log of one partition. [dev.odradek.log.PartitionLog] appends, reads and truncates.
/// The owner of the logs supplies their dependencies in a [dev.odradek.log.LogEnvironment].
///
/// Changes to a log take its lock; reads do not. Blocking background work runs on the worker
/// threads that the `LogEnvironment` supplies.
@NullMarked
package dev.odradek.log;

import org.jspecify.annotations.NullMarked;
