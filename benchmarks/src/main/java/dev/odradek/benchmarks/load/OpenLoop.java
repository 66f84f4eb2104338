package dev.odradek.benchmarks.load;

import com.sun.management.ThreadMXBean;
import dev.odradek.compat.harness.RealtimeThread;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/// Sends requests at a fixed rate, round-robin over its clients, without waiting for responses.
public final class OpenLoop implements AutoCloseable {
    private static final int DIGITS = 3;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final List<LoadClient> clients;
    private final long startNanos;
    private final double periodNanos;
    private final Thread thread;
    // Guarded by its own monitor.
    private final Histogram lateNanos = new Histogram(DIGITS);
    private volatile boolean stopping;

    /// Starts sending immediately.
    ///
    /// @param perSecond the total request rate of all clients
    public OpenLoop(List<? extends LoadClient> clients, double perSecond) {
        this.clients = List.copyOf(clients);
        this.periodNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
        this.startNanos = System.nanoTime();
        this.thread = Thread.ofPlatform().daemon().name("open-loop").start(this::run);
    }

    /// Returns the due time of a client's request.
    ///
    /// @param client the client's index in the list
    /// @param turn the zero-based number of the client's request
    public long dueNanos(int client, long turn) {
        return startNanos + (long) ((turn * clients.size() + client) * periodNanos);
    }

    /// Resets the histogram of send delays.
    public void resetLateness() {
        synchronized (lateNanos) {
            lateNanos.reset();
        }
    }

    /// Returns how late requests were sent, in nanoseconds. This part of the latency is caused by
    /// the machine or the client, not by the broker.
    public Histogram lateness() {
        synchronized (lateNanos) {
            return lateNanos.copy();
        }
    }

    /// Returns the CPU time used by the sending thread, in nanoseconds.
    public long cpuNanos() {
        return THREADS.getThreadCpuTime(thread.threadId());
    }

    private void run() {
        boolean _ = RealtimeThread.becomeIfAllowed();
        for (long turn = 0; ; turn++) {
            for (int client = 0; client < clients.size(); client++) {
                long due = dueNanos(client, turn);
                for (long early = due - System.nanoTime();
                        early > 0;
                        early = due - System.nanoTime()) {
                    LockSupport.parkNanos(early);
                }
                if (stopping) {
                    return;
                }
                recordLateness(System.nanoTime() - due);
                clients.get(client).send(due);
            }
        }
    }

    private void recordLateness(long nanos) {
        synchronized (lateNanos) {
            lateNanos.recordValue(nanos);
        }
    }

    /// Stops sending.
    @Override
    public void close() {
        stopping = true;
        LockSupport.unpark(thread);
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
