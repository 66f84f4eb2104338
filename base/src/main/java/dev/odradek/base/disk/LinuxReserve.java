package dev.odradek.base.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Preallocates and releases blocks after the end of a file, with `fallocate(2)`
/// (`FALLOC_FL_KEEP_SIZE`) and `truncate(2)`, which the JDK does not expose.
final class LinuxReserve {
    private static final int O_RDWR = 2;
    private static final int KEEP_SIZE = 1;

    private final MethodHandle fallocate;
    private final MethodHandle truncate;

    private LinuxReserve(MethodHandle fallocate, MethodHandle truncate) {
        this.fallocate = fallocate;
        this.truncate = truncate;
    }

    private static final class Holder {
        static final @Nullable LinuxReserve INSTANCE = find();
    }

    /// @return null if the calls are not available
    static @Nullable LinuxReserve get() {
        return Holder.INSTANCE;
    }

    private static @Nullable LinuxReserve find() {
        MethodHandle fallocate =
                LinuxCalls.find(
                        "fallocate",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_INT,
                                ValueLayout.JAVA_LONG,
                                ValueLayout.JAVA_LONG));
        MethodHandle truncate =
                LinuxCalls.find(
                        "truncate",
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG));
        return fallocate == null || truncate == null ? null : new LinuxReserve(fallocate, truncate);
    }

    /// @return whether the file now has blocks for its first `sizeBytes`
    boolean reserve(Path file, long sizeBytes) {
        int descriptor = LinuxCalls.open(file, O_RDWR);
        if (descriptor < 0) {
            return false;
        }
        try {
            return (int) fallocate.invokeExact(descriptor, KEEP_SIZE, 0L, sizeBytes) == 0;
        } catch (Throwable e) {
            throw LinuxCalls.callFailed("fallocate", e);
        } finally {
            LinuxCalls.close(descriptor);
        }
    }

    /// Releases the blocks after the end of a file.
    ///
    /// @param sizeBytes the length of the file
    void release(Path file, long sizeBytes) throws IOException {
        int status;
        try (Arena arena = Arena.ofConfined()) {
            status = (int) truncate.invokeExact(LinuxCalls.path(arena, file), sizeBytes);
        } catch (Throwable e) {
            throw LinuxCalls.callFailed("truncate", e);
        }
        if (status != 0) {
            throw new IOException("Failed to truncate " + file + " to " + sizeBytes + " bytes");
        }
    }
}
