package dev.odradek.base.disk;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;

/// The error texts of `strerror(3)`, as they appear in the JDK's exceptions.
final class LinuxErrors {
    private static final long TEXT_BYTES_MAX = 1024;

    private LinuxErrors() {}

    /// @return the texts of the error numbers, or an empty list if they are unavailable
    // The size of the returned string is assumed, not checked.
    @SuppressWarnings("restricted")
    static List<String> texts(int... numbers) {
        MethodHandle strerror =
                LinuxCalls.find(
                        "strerror",
                        FunctionDescriptor.of(
                                ValueLayout.ADDRESS.withTargetLayout(
                                        MemoryLayout.sequenceLayout(
                                                TEXT_BYTES_MAX, ValueLayout.JAVA_BYTE)),
                                ValueLayout.JAVA_INT));
        if (strerror == null) {
            return List.of();
        }
        List<String> texts = new ArrayList<>();
        for (int number : numbers) {
            try {
                texts.add(text((MemorySegment) strerror.invokeExact(number), LinuxCalls.ENCODING));
            } catch (Throwable e) {
                throw LinuxCalls.callFailed("strerror", e);
            }
        }
        return texts;
    }

    /// @param message ends with a zero byte
    static String text(MemorySegment message, Charset encoding) {
        int length = 0;
        while (message.get(ValueLayout.JAVA_BYTE, length) != 0) {
            length++;
        }
        byte[] bytes = message.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE);
        return new String(bytes, encoding);
    }
}
