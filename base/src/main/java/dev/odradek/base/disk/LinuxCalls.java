package dev.odradek.base.disk;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.nio.charset.Charset;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// C library functions that the JDK does not expose, and the file descriptors to call them with.
/// Each function is linked on first lookup, which is slow.
final class LinuxCalls {
    /// The layout of the first argument of a call that is linked with [#CAPTURE_ERRNO].
    static final StructLayout STATE = Linker.Option.captureStateLayout();

    static final Linker.Option CAPTURE_ERRNO = Linker.Option.captureCallState("errno");

    private static final VarHandle ERRNO =
            STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));
    private static final int O_CLOEXEC = 0x80000;

    /// The encoding that the JDK uses for paths and system error messages.
    static final Charset ENCODING =
            Charset.forName(System.getProperty("sun.jnu.encoding", ""), Charset.defaultCharset());

    private LinuxCalls() {}

    private static final class Descriptors {
        static final @Nullable MethodHandle OPEN =
                find(
                        "open",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
                        CAPTURE_ERRNO,
                        Linker.Option.firstVariadicArg(2));
        static final @Nullable MethodHandle CLOSE =
                find("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    }

    static boolean isLinux() {
        return System.getProperty("os.name", "").equals("Linux");
    }

    /// @return null if the function does not exist or the OS is not Linux
    // Native calls are the purpose of this class.
    @SuppressWarnings("restricted")
    static @Nullable MethodHandle find(
            String name, FunctionDescriptor type, Linker.Option... options) {
        if (!isLinux()) {
            return null;
        }
        Linker linker = Linker.nativeLinker();
        return linker.defaultLookup()
                .find(name)
                .map(address -> linker.downcallHandle(address, type, options))
                .orElse(null);
    }

    /// Returns the error number of the last call that was given `state`.
    static int errno(MemorySegment state) {
        return (int) ERRNO.get(state, 0L);
    }

    /// Converts a path to a C string.
    static MemorySegment path(Arena arena, Path path) {
        byte[] name = path.toString().getBytes(ENCODING);
        MemorySegment text = arena.allocate(name.length + 1L);
        MemorySegment.copy(name, 0, text, ValueLayout.JAVA_BYTE, 0, name.length);
        return text;
    }

    /// Opens a file with `O_CLOEXEC`.
    ///
    /// @param flags open flags such as `O_RDONLY`
    /// @return a descriptor to pass to [#close], or the negated error number on failure
    static int open(Path file, int flags) {
        MethodHandle open = Descriptors.OPEN;
        if (open == null || Descriptors.CLOSE == null) {
            throw new IllegalStateException("The native call open is not available");
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(STATE);
            int descriptor = (int) open.invokeExact(state, path(arena, file), flags | O_CLOEXEC);
            return descriptor < 0 ? -errno(state) : descriptor;
        } catch (Throwable e) {
            throw callFailed("open", e);
        }
    }

    static void close(int descriptor) {
        MethodHandle close = Descriptors.CLOSE;
        if (close == null) {
            throw new IllegalStateException("The native call close is not available");
        }
        try {
            int _ = (int) close.invokeExact(descriptor);
        } catch (Throwable e) {
            throw callFailed("close", e);
        }
    }

    /// Returns the exception to throw if the downcall itself threw. A failed system call does not
    /// throw, but sets `errno`.
    static RuntimeException callFailed(String call, Throwable cause) {
        if (cause instanceof Error error) {
            throw error;
        }
        return cause instanceof RuntimeException bug ? bug : new IllegalStateException(call, cause);
    }
}
