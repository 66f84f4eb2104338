package dev.odradek.base.task;

import java.util.function.IntSupplier;

/// Creates task queues and worker pools. Apart from the broker's outermost layer, all code gets its
/// threads from here.
public interface Tasks {
    /// Creates a queue with a dedicated thread.
    ///
    /// @param capacity the number of queued tasks at which [TaskQueue#offer] rejects more; at least
    ///   1
    TaskQueue queue(String name, int capacity);

    /// Like [#queue(String, int)], but also measures how busy the queue is.
    ///
    /// @param load receives the measurements, if tasks run in real time
    default TaskQueue queue(String name, int capacity, QueueLoad load) {
        return queue(name, capacity);
    }

    /// Creates a pool of at most `threads` threads, which must be at least 1.
    WorkerPool pool(String name, int threads);

    /// Like [#pool(String, int)], with a limit that may change. A higher limit applies from the
    /// next submitted task on, and surplus threads exit after their current task. By default, the
    /// pool keeps its initial limit, which suits pools without real threads.
    ///
    /// @param threads called for each task, on any thread
    default WorkerPool pool(String name, IntSupplier threads) {
        return pool(name, threads.getAsInt());
    }

    /// The number of processors to size pools for. The default is fixed, so that simulations and
    /// tests behave the same on every machine.
    default int processors() {
        return 2;
    }
}
