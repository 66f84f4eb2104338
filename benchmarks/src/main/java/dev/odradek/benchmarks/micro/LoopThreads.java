package dev.odradek.benchmarks.micro;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The executor for JMH's benchmark threads. They are of the same type as event loop threads,
/// because Netty keeps buffer caches only for those. JMH instantiates this class by name; see
/// [PartBenchmark].
public final class LoopThreads extends ThreadPoolExecutor {
    /// @param threads the number of threads that JMH needs
    /// @param prefix the prefix of the thread names
    public LoopThreads(int threads, String prefix) {
        super(
                threads,
                threads,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory(prefix, true));
    }
}
