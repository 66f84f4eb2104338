package dev.odradek.compat.harness;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.atomic.AtomicBoolean;

/// Gives threads real-time scheduling priority. Otherwise, when all cores are busy, a load
/// generator thread waits milliseconds for a broker thread's time slice to end, and that delay
/// dominates p99.9. Source: sched(7).
public final class RealtimeThread {
    private static final int CALLING_THREAD = 0;
    private static final int SCHED_FIFO = 1;
    private static final int LOWEST_PRIORITY = 1;
    private static final MethodHandle SET_SCHEDULER =
            NativeCalls.find(
                    "sched_setscheduler",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_INT,
                            ValueLayout.JAVA_INT,
                            ValueLayout.ADDRESS));

    private RealtimeThread() {}

    /// Returns whether this process may use real-time scheduling, which usually requires root.
    public static boolean isAllowed() {
        var allowed = new AtomicBoolean();
        // Probe on a separate thread, because the change is never undone.
        Thread probe = Thread.ofPlatform().start(() -> allowed.set(becomeIfAllowed()));
        try {
            probe.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return allowed.get();
    }

    /// Switches the calling thread to real-time scheduling.
    ///
    /// @return whether the switch was permitted; if not, the thread is unchanged
    public static boolean becomeIfAllowed() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment priority = arena.allocateFrom(ValueLayout.JAVA_INT, LOWEST_PRIORITY);
            return (int) SET_SCHEDULER.invokeExact(CALLING_THREAD, SCHED_FIFO, priority) == 0;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
