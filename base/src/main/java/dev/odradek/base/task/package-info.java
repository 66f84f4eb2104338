/// Task execution: single-writer queues with timers, and named pools for blocking work. Production
/// uses platform threads; a simulation runs the same tasks on one thread in virtual time.
///
/// Each queue runs on its own thread; each pool has a configured number of threads.
@NullMarked
package dev.odradek.base.task;

import org.jspecify.annotations.NullMarked;
