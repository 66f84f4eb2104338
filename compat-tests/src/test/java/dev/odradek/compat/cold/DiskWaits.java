package dev.odradek.compat.cold;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Measures how long some threads of a process wait for a disk, by sampling their states in `/proc`
/// several hundred times per second. Unlike latency, the result depends little on other load on the
/// machine.
public final class DiskWaits implements AutoCloseable {
    private static final long PERIOD_NANOS = 2_000_000;

    private final List<Path> threads = new ArrayList<>();
    private final Thread sampler;
    private volatile boolean stopping;
    private volatile long samples;
    private volatile long waits;

    /// Starts sampling.
    ///
    /// @param names prefixes of the thread names, which the kernel truncates to 15 characters
    public DiskWaits(long pid, List<String> names) {
        Path tasks = Path.of("/proc", Long.toString(pid), "task");
        try (DirectoryStream<Path> each = Files.newDirectoryStream(tasks)) {
            for (Path task : each) {
                String name = Files.readString(task.resolve("comm"));
                if (names.stream().anyMatch(name::startsWith)) {
                    threads.add(task.resolve("stat"));
                }
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        if (threads.isEmpty()) {
            throw new AssertionError("no threads named " + names);
        }
        sampler = Thread.ofPlatform().daemon().name("disk-waits").start(this::sample);
    }

    /// Returns the fraction of samples, from 0 to 1, in which at least one thread was waiting.
    public double share() {
        return samples == 0 ? 0 : (double) waits / samples;
    }

    @Override
    public void close() {
        stopping = true;
        try {
            sampler.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void sample() {
        while (!stopping) {
            boolean waiting = false;
            for (Path thread : threads) {
                waiting |= isWaiting(thread);
            }
            waits += waiting ? 1 : 0;
            samples++;
            LockSupport.parkNanos(PERIOD_NANOS);
        }
    }

    private static boolean isWaiting(Path thread) {
        try {
            String stat = Files.readString(thread);
            return stat.startsWith("D", stat.lastIndexOf(')') + 2);
        } catch (NoSuchFileException e) {
            return false; // the thread has exited
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
