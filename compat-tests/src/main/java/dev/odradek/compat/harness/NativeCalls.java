package dev.odradek.compat.harness;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/// Looks up C library functions that the JDK does not expose.
public final class NativeCalls {
    private NativeCalls() {}

    /// @throws java.util.NoSuchElementException if the function does not exist
    // Native calls are the purpose of this class.
    @SuppressWarnings("restricted")
    public static MethodHandle find(
            String name, FunctionDescriptor type, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    }
}
