package dev.odradek.compat.link;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.odradek.compat.harness.NativeCalls;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// The Linux system calls for network namespaces and TUN devices. Each returns -1 if it fails.
final class Libc {
    private static final MethodHandle OPEN =
            NativeCalls.find("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle CLOSE =
            NativeCalls.find("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle IOCTL =
            NativeCalls.find(
                    "ioctl",
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG),
                    Linker.Option.firstVariadicArg(2));
    private static final MethodHandle READ =
            NativeCalls.find(
                    "read", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
    private static final MethodHandle WRITE =
            NativeCalls.find(
                    "write", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
    private static final MethodHandle PPOLL =
            NativeCalls.find(
                    "ppoll", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, ADDRESS, ADDRESS));
    private static final MethodHandle UNSHARE =
            NativeCalls.find("unshare", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private static final MethodHandle SETNS =
            NativeCalls.find("setns", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));

    private Libc() {}

    static int open(String path, int flags) {
        try (Arena arena = Arena.ofConfined()) {
            return call(() -> (int) OPEN.invokeExact(arena.allocateFrom(path), flags));
        }
    }

    static int close(int file) {
        return call(() -> (int) CLOSE.invokeExact(file));
    }

    static int ioctl(int file, long request, long argument) {
        return call(() -> (int) IOCTL.invokeExact(file, request, argument));
    }

    static int read(int file, MemorySegment target) {
        return call(() -> (long) READ.invokeExact(file, target, target.byteSize()));
    }

    static int write(int file, MemorySegment source, long length) {
        return call(() -> (long) WRITE.invokeExact(file, source, length));
    }

    static int ppoll(MemorySegment pollfd, MemorySegment timespec) {
        return call(() -> (int) PPOLL.invokeExact(pollfd, 1L, timespec, MemorySegment.NULL));
    }

    static int unshare(int type) {
        return call(() -> (int) UNSHARE.invokeExact(type));
    }

    static int setns(int file, int type) {
        return call(() -> (int) SETNS.invokeExact(file, type));
    }

    private interface Call {
        long invoke() throws Throwable;
    }

    private static int call(Call call) {
        try {
            return Math.toIntExact(call.invoke());
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
