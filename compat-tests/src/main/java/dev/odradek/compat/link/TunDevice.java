package dev.odradek.compat.link;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// A network device whose packets this process reads and writes. Like a network card, it offloads
/// checksums and segmentation, so one call moves up to 64 KiB whatever the MTU. Not thread-safe.
/// Source: `linux/if_tun.h`.
final class TunDevice implements AutoCloseable {
    static final String DRIVER = "/dev/net/tun";

    /// The largest IP packet, with room for the offload header.
    static final int PACKET_BYTES_MAX = 65 * 1024;

    private static final int O_RDWR = 0x2;
    private static final int O_NONBLOCK = 0x800;
    private static final long TUNSETIFF = 0x400454ca;
    private static final long TUNSETOFFLOAD = 0x400454d0;
    private static final int IFF_TUN = 0x1;
    private static final int IFF_NO_PI = 0x1000;
    private static final int IFF_VNET_HDR = 0x4000;
    private static final int TUN_F_CSUM = 0x1;
    private static final int TUN_F_TSO4 = 0x2;
    private static final int IFREQ_BYTES = 40;
    private static final int IFREQ_FLAGS = 16;
    private static final short POLLIN = 0x1;

    private final int file = Libc.open(DRIVER, O_RDWR | O_NONBLOCK);
    private final MemorySegment pollfd = Arena.ofAuto().allocate(JAVA_INT, 2);
    private final MemorySegment timespec = Arena.ofAuto().allocate(JAVA_LONG, 2);

    /// Creates the device in the network namespace of the calling thread.
    TunDevice(String name) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment ifreq = arena.allocate(IFREQ_BYTES, Long.BYTES);
            ifreq.setString(0, name);
            ifreq.set(JAVA_SHORT, IFREQ_FLAGS, (short) (IFF_TUN | IFF_NO_PI | IFF_VNET_HDR));
            if (Libc.ioctl(file, TUNSETIFF, ifreq.address()) < 0
                    || Libc.ioctl(file, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4) < 0) {
                Libc.close(file);
                throw new IllegalStateException(
                        "Failed to create device " + name + " through " + DRIVER);
            }
        }
        pollfd.set(JAVA_INT, 0, file);
        pollfd.set(JAVA_SHORT, Integer.BYTES, POLLIN);
    }

    /// Returns whether there is a packet to read.
    ///
    /// @param timeoutNanos less than a second
    boolean awaitPacket(long timeoutNanos) {
        timespec.setAtIndex(JAVA_LONG, 1, timeoutNanos);
        return Libc.ppoll(pollfd, timespec) > 0;
    }

    /// Reads a packet that the kernel has sent, and returns its length.
    int read(MemorySegment packet) {
        int length = Libc.read(file, packet);
        if (length < 0) {
            throw new IllegalStateException("Failed to read a packet from " + DRIVER);
        }
        return length;
    }

    /// Lets the kernel receive a packet.
    void write(MemorySegment packet, int length) {
        if (Libc.write(file, packet, length) != length) {
            throw new IllegalStateException("Failed to write " + length + " bytes to " + DRIVER);
        }
    }

    @Override
    public void close() {
        Libc.close(file);
    }
}
