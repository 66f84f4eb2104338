package dev.odradek.broker.tier.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.broker.partition.RemoteRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledDirectByteBuf;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The direct memory that holds downloaded records until they are sent.
///
/// It consists of small pages, so it does not fragment, and a slow client holds only the pages of
/// its own response. Pages are allocated on demand and reused until [#trim], because the page
/// faults of fresh memory would cost more than the checksums.
///
/// Thread-safe.
final class PagePool {
    static final int PAGE_BYTES = 16 * 1024;

    /// The allocator takes memory from the system in chunks of 2^6 pages.
    private static final int CHUNK_ORDER = 6;

    private final long limitBytes;
    private final Runnable onRoom;

    /// The memory that unsent responses hold. Even the smallest slice holds a whole page.
    private final AtomicLong lentBytes = new AtomicLong();

    @GuardedBy("this")
    private final ArrayDeque<ByteBuf> spare = new ArrayDeque<>();

    @GuardedBy("this")
    private @Nullable ByteBufAllocator allocator;

    @GuardedBy("this")
    private long usedBytes;

    @GuardedBy("this")
    private long heldBytes;

    /// The lowest number of spare pages since the last [#trim].
    @GuardedBy("this")
    private int unneededPages;

    /// The room that the last rejected [#tryReserve] needs, or 0.
    @GuardedBy("this")
    private long awaitedBytes;

    @GuardedBy("this")
    private boolean closed;

    /// @param onRoom called on any thread when a rejected [#tryReserve] would succeed; must not
    ///   block
    PagePool(long limitBytes, Runnable onRoom) {
        this.limitBytes = limitBytes;
        this.onRoom = onRoom;
    }

    long limitBytes() {
        return limitBytes;
    }

    /// Returns the size of the pages that are reserved or in use.
    synchronized long usedBytes() {
        return usedBytes;
    }

    /// Returns the size of the pages that are in use or spare.
    synchronized long heldBytes() {
        return heldBytes;
    }

    /// Reserves memory that a reader is waiting for. A reservation of more than half the limit is
    /// granted once half is free, so one batch at a time may exceed the limit.
    synchronized boolean tryReserve(int sizeBytes) {
        long needed = Math.min(footprint(sizeBytes), limitBytes / 2);
        boolean fits = usedBytes + needed <= limitBytes;
        usedBytes += fits ? footprint(sizeBytes) : 0;
        awaitedBytes = fits ? 0 : needed;
        return fits;
    }

    /// Reserves memory for read-ahead, which leaves a quarter of the pool to waiting readers.
    synchronized boolean tryReserveAhead(int sizeBytes) {
        boolean fits = usedBytes + footprint(sizeBytes) <= limitBytes / 4 * 3;
        usedBytes += fits ? footprint(sizeBytes) : 0;
        return fits;
    }

    /// Returns a reservation that is not needed.
    void cancel(int sizeBytes) {
        free(footprint(sizeBytes), null);
    }

    /// Turns a reservation into pages, whose readable bytes add up to `sizeBytes`.
    ///
    /// @throws OutOfMemoryError if the JVM has no direct memory left; the reservation is returned
    List<ByteBuf> allocate(int sizeBytes) {
        var pages = new ArrayList<ByteBuf>();
        int missing = sizeBytes;
        try {
            for (; missing > 0; missing -= PAGE_BYTES) {
                pages.add(new Page(take()).setIndex(0, Math.min(missing, PAGE_BYTES)));
            }
            return pages;
        } catch (OutOfMemoryError e) {
            Slices.release(pages);
            cancel(missing);
            throw e;
        }
    }

    private ByteBuf take() {
        ByteBufAllocator source;
        synchronized (this) {
            ByteBuf reused = spare.pollLast();
            unneededPages = Math.min(unneededPages, spare.size());
            if (reused != null) {
                return reused;
            }
            if (allocator == null) {
                allocator =
                        new PooledByteBufAllocator(
                                true, 0, 1, PAGE_BYTES, CHUNK_ORDER, 0, 0, false);
            }
            source = allocator;
        }
        // This can be slow, so event loops that release pages must not wait for it.
        ByteBuf memory = source.directBuffer(PAGE_BYTES, PAGE_BYTES);
        synchronized (this) {
            heldBytes += PAGE_BYTES;
        }
        return memory;
    }

    private void free(long sizeBytes, @Nullable ByteBuf memory) {
        boolean hasRoom;
        synchronized (this) {
            usedBytes -= sizeBytes;
            if (memory != null && !closed && heldBytes <= limitBytes) {
                spare.addLast(memory);
            } else if (memory != null) {
                heldBytes -= PAGE_BYTES;
                memory.release();
            }
            hasRoom = awaitedBytes > 0 && usedBytes + awaitedBytes <= limitBytes;
            awaitedBytes = hasRoom ? 0 : awaitedBytes;
        }
        if (hasRoom) {
            onRoom.run();
        }
    }

    /// Frees the spare pages that were not needed since the previous call.
    void trim() {
        var unneeded = new ArrayList<ByteBuf>();
        synchronized (this) {
            while (unneeded.size() < unneededPages) {
                unneeded.add(spare.removeFirst());
                heldBytes -= PAGE_BYTES;
            }
            unneededPages = spare.size();
        }
        Slices.release(unneeded);
    }

    /// Frees the spare pages, and the others when they are released.
    void close() {
        synchronized (this) {
            closed = true;
            unneededPages = spare.size();
        }
        trim();
    }

    /// Wraps slices of pages for a response, which takes ownership of them.
    RemoteRecords lend(List<ByteBuf> slices) {
        int sizeBytes = slices.stream().mapToInt(ByteBuf::readableBytes).sum();
        lentBytes.addAndGet(footprint(slices));
        return new Loan(slices, sizeBytes);
    }

    /// Returns the size limit for the next response: a quarter of what unsent responses have left
    /// of half the pool. Each stalled client therefore holds less than the one before it.
    int responseBytesMax() {
        return Math.clamp((limitBytes / 2 - lentBytes.get()) / 4, 0, Integer.MAX_VALUE);
    }

    /// Returns the memory that slices of pages hold, at most.
    static long footprint(List<ByteBuf> slices) {
        return (long) slices.size() * PAGE_BYTES;
    }

    private static long footprint(long sizeBytes) {
        return Math.ceilDiv(sizeBytes, PAGE_BYTES) * PAGE_BYTES;
    }

    /// One use of a page's memory, which returns to the pool with the last reference.
    private final class Page extends UnpooledDirectByteBuf {
        private final ByteBuf memory;

        Page(ByteBuf memory) {
            super(UnpooledByteBufAllocator.DEFAULT, memory.nioBuffer(0, PAGE_BYTES), PAGE_BYTES);
            this.memory = memory;
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            free(PAGE_BYTES, memory);
        }
    }

    private final class Loan implements RemoteRecords {
        private final List<ByteBuf> slices;
        private final int sizeBytes;

        Loan(List<ByteBuf> slices, int sizeBytes) {
            this.slices = slices;
            this.sizeBytes = sizeBytes;
        }

        @Override
        public List<ByteBuf> buffers() {
            return slices;
        }

        @Override
        public int sizeBytes() {
            return sizeBytes;
        }

        @Override
        public boolean isScarce() {
            return lentBytes.get() > limitBytes / 4;
        }

        @Override
        public RemoteRecords narrow(int skippedBytes, int keptBytes) {
            RemoteRecords part = lend(Slices.retain(slices, skippedBytes, keptBytes));
            release();
            return part;
        }

        @Override
        public void release() {
            lentBytes.addAndGet(-footprint(slices));
            Slices.release(slices);
        }
    }
}
