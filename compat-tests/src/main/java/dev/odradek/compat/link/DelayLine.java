package dev.odradek.compat.link;

import dev.odradek.compat.harness.RealtimeThread;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/// A thread that returns the packets of a device to it after a delay, unchanged and in order. It
/// drops none: the windows of TCP bound the queue.
final class DelayLine implements AutoCloseable {
    /// The longest wait, after which the thread checks whether the line is closed.
    private static final long WAIT_NANOS_MAX = 100_000_000;

    private final TunDevice device;
    private final Deque<Packet> inFlight = new ArrayDeque<>();
    private final Deque<Packet> free = new ArrayDeque<>();
    private final CompletableFuture<Void> finished;
    private volatile long delayNanos;
    private volatile boolean closed;

    private static final class Packet {
        final MemorySegment bytes;
        int length;
        long dueNanos;

        Packet(Arena arena) {
            bytes = arena.allocate(TunDevice.PACKET_BYTES_MAX);
        }
    }

    /// @param device closed with the line
    DelayLine(TunDevice device) {
        this.device = device;
        finished =
                CompletableFuture.runAsync(
                        this::run, Thread.ofPlatform().daemon().name("delay-line")::start);
    }

    void delay(Duration delay) {
        delayNanos = delay.toNanos();
    }

    private void run() {
        // Otherwise busy nodes would add milliseconds to the delay.
        boolean _ = RealtimeThread.becomeIfAllowed();
        try (device;
                Arena arena = Arena.ofConfined()) {
            while (!closed) {
                if (device.awaitPacket(Math.clamp(nanosUntilDue(), 0, WAIT_NANOS_MAX))) {
                    accept(free.isEmpty() ? new Packet(arena) : free.pop());
                }
                if (nanosUntilDue() <= 0) {
                    deliver(inFlight.remove());
                }
            }
        }
    }

    private long nanosUntilDue() {
        return inFlight.peek() instanceof Packet first
                ? first.dueNanos - System.nanoTime()
                : Long.MAX_VALUE;
    }

    private void accept(Packet packet) {
        packet.dueNanos = System.nanoTime() + delayNanos;
        packet.length = device.read(packet.bytes);
        inFlight.add(packet);
    }

    private void deliver(Packet packet) {
        device.write(packet.bytes, packet.length);
        free.push(packet);
    }

    /// @throws java.util.concurrent.CompletionException if the line had failed
    @Override
    public void close() {
        closed = true;
        finished.join();
    }
}
