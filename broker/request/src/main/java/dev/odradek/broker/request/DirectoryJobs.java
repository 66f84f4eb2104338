package dev.odradek.broker.request;

import dev.odradek.broker.partition.Partition;
import dev.odradek.log.DirectoryIo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The jobs of one request that may block on a disk. Jobs for different log directories run in
/// parallel, and jobs for the same directory run in order.
public final class DirectoryJobs {
    private final Map<DirectoryIo, List<Runnable>> jobs = new LinkedHashMap<>();
    private final AtomicInteger running = new AtomicInteger();
    private volatile @Nullable Throwable failure;

    public void add(Partition partition, Runnable job) {
        jobs.computeIfAbsent(partition.log().io(), _ -> new ArrayList<>()).add(job);
    }

    /// Runs the jobs.
    ///
    /// @param onEnd called after the last job, on its worker, or immediately if there are no jobs;
    ///   receives the exception of a failed job, or null
    public void start(Consumer<@Nullable Throwable> onEnd) {
        if (jobs.isEmpty()) {
            onEnd.accept(null);
            return;
        }
        running.set(jobs.size());
        jobs.forEach((io, own) -> io.requests().execute(() -> run(own, onEnd)));
    }

    private void run(List<Runnable> own, Consumer<@Nullable Throwable> onEnd) {
        try {
            own.forEach(Runnable::run);
        } catch (RuntimeException | LinkageError | VirtualMachineError bug) {
            failure = bug;
        }
        if (running.decrementAndGet() == 0) {
            onEnd.accept(failure);
        }
    }
}
