package dev.odradek.compat.link;

import java.io.IOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/// One direction of a proxied connection: copies bytes from one socket to the other, subject to a
/// link.
///
/// Threads: one reader and one writer.
final class SocketRelay {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int MAX_CHUNKS = 64;

    private final Socket from;
    private final Socket to;
    private final Link link;
    private final BlockingQueue<Chunk> inFlight = new ArrayBlockingQueue<>(MAX_CHUNKS);

    /// Bytes and the time at which they were sent. An empty array marks the end of the stream.
    private record Chunk(long nanoTime, byte[] bytes) {}

    private SocketRelay(Socket from, Socket to, Link link) {
        this.from = from;
        this.to = to;
        this.link = link;
    }

    /// Starts relaying. Both sockets are closed when either side closes or fails.
    static void relay(Socket from, Socket to, Link link) {
        var stream = new SocketRelay(from, to, link);
        Thread.ofVirtual().name("link-in").start(stream::read);
        Thread.ofVirtual().name("link-out").start(stream::write);
    }

    private void read() {
        var buffer = new byte[CHUNK_BYTES];
        try {
            int count = 0;
            while (count >= 0) {
                count = from.getInputStream().read(buffer);
                byte[] bytes = Arrays.copyOf(buffer, Math.max(count, 0));
                inFlight.put(new Chunk(System.nanoTime(), bytes));
            }
        } catch (IOException e) {
            // A reset is passed on as the end of the stream.
            inFlight.offer(new Chunk(System.nanoTime(), new byte[0]));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void write() {
        try {
            Chunk chunk = inFlight.take();
            while (chunk.bytes().length > 0) {
                link.await(chunk.nanoTime());
                to.getOutputStream().write(chunk.bytes());
                chunk = inFlight.take();
            }
            link.await(chunk.nanoTime());
        } catch (IOException e) {
            // The receiver disconnected.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            Links.close(to);
            Links.close(from);
        }
    }
}
