package dev.odradek.base.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/// Sends a datagram to a Unix domain socket. The JDK supports only streams on those.
public final class LinuxDatagram {
    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM_CLOEXEC = 2 | 0x80000;

    private static final @Nullable MethodHandle SOCKET =
            LinuxCalls.find(
                    "socket",
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
                    LinuxCalls.CAPTURE_ERRNO);
    private static final @Nullable MethodHandle SEND_TO =
            LinuxCalls.find(
                    "sendto",
                    FunctionDescriptor.of(
                            JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT),
                    LinuxCalls.CAPTURE_ERRNO);

    private LinuxDatagram() {}

    /// @param address a path, or `@` and a name in the abstract namespace
    public static void send(String address, byte[] message) throws IOException {
        if (SOCKET == null || SEND_TO == null) {
            throw new IOException("this platform has no Unix datagram sockets");
        }
        int errno;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(LinuxCalls.STATE);
            MemorySegment target = socketAddress(arena, address);
            MemorySegment bytes = arena.allocateFrom(JAVA_BYTE, message);
            int socket = (int) SOCKET.invokeExact(state, (int) AF_UNIX, SOCK_DGRAM_CLOEXEC, 0);
            if (socket >= 0) {
                long sent =
                        (long)
                                SEND_TO.invokeExact(
                                        state,
                                        socket,
                                        bytes,
                                        bytes.byteSize(),
                                        0,
                                        target,
                                        (int) target.byteSize());
                LinuxCalls.close(socket);
                if (sent >= 0) {
                    return;
                }
            }
            errno = LinuxCalls.errno(state);
        } catch (Throwable e) {
            throw LinuxCalls.callFailed("sendto", e);
        }
        throw new IOException(String.join("", LinuxErrors.texts(errno)));
    }

    /// Returns a `sockaddr_un` without a terminating zero, which would be part of an abstract name.
    private static MemorySegment socketAddress(Arena arena, String address) {
        byte[] name = address.replaceFirst("^@", "\0").getBytes(LinuxCalls.ENCODING);
        MemorySegment target = arena.allocate((long) Short.BYTES + name.length);
        target.set(JAVA_SHORT_UNALIGNED, 0, AF_UNIX);
        MemorySegment.copy(name, 0, target, JAVA_BYTE, Short.BYTES, name.length);
        return target;
    }
}
