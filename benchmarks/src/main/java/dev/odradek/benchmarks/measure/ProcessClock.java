package dev.odradek.benchmarks.measure;

import dev.odradek.compat.harness.NativeCalls;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/// Reads the CPU time of a process in nanoseconds, including terminated threads. `/proc` reports it
/// in 10 ms ticks, and a light workload uses only a few dozen ticks during a measurement. Source:
/// clock_getcpuclockid(3).
public final class ProcessClock {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final StructLayout TIMESPEC =
            MemoryLayout.structLayout(ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG);
    private static final MethodHandle GET_CLOCK =
            NativeCalls.find(
                    "clock_getcpuclockid",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
    private static final MethodHandle GET_TIME =
            NativeCalls.find(
                    "clock_gettime",
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));

    private ProcessClock() {}

    public static double ownSeconds() {
        return seconds(ProcessHandle.current().pid());
    }

    /// @throws IllegalStateException if the process does not exist
    static double seconds(long pid) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment clock = arena.allocate(ValueLayout.JAVA_INT);
            MemorySegment time = arena.allocate(TIMESPEC);
            int error = (int) GET_CLOCK.invokeExact(Math.toIntExact(pid), clock);
            if (error == 0) {
                error = (int) GET_TIME.invokeExact(clock.get(ValueLayout.JAVA_INT, 0), time);
            }
            if (error != 0) {
                throw new IllegalStateException("failed to read the CPU time of process " + pid);
            }
            return time.getAtIndex(ValueLayout.JAVA_LONG, 0)
                    + time.getAtIndex(ValueLayout.JAVA_LONG, 1) / NANOS_PER_SECOND;
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
