package dev.odradek.broker.net.frame;

import dev.odradek.base.check.Invariant;
import dev.odradek.broker.pipeline.RequestBudget;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Limits the total memory of all requests, both those being received and those being processed.
///
/// ```
/// | CLUSTER | FETCH | SMALL | MEDIUM | LARGE |        shared by all classes        |
/// ```
///
/// - Each [FrameClass] has its own reserved part of the budget, and borrows from the shared part
///   when it needs more.
/// - A *partial* reservation covers only the beginning of a request, so that a client cannot tie up
///   memory just by announcing a large length. Partial reservations may take a quarter of the
///   budget. Beyond that, a request needs a *whole* reservation, which covers its full size, and
///   waits for it in the queue of its class if necessary.
/// - A class that currently holds no whole reservation is always granted one, even above the limit.
///   Therefore half-received requests cannot deadlock, and no class starves.
///
/// Thread-safe. The counters are atomic. The monitor guards the queues; it is a leaf lock, and is
/// only taken while a request is waiting.
public final class FrameBudget {
    /// Buffers up to this size never wait.
    public static final int FREE_BYTES = RequestBudget.FREE_BYTES;

    private static final int PARTIAL_DIVISOR = 4;

    private final long limitBytes;
    private final long sharedBytes;
    private final List<Account> accounts = new ArrayList<>();
    private final AtomicLong freeBufferBytes = new AtomicLong();
    private volatile int waitingCount;

    /// Memory for one buffer.
    ///
    /// @param frameClass null for a buffer that is not charged to any [FrameClass] and is granted
    ///   without waiting
    /// @param isWhole whether the buffer can hold the whole request
    record Reservation(@Nullable FrameClass frameClass, int bufferBytes, boolean isWhole) {}

    public FrameBudget(long limitBytes) {
        this.limitBytes = limitBytes;
        long shared = limitBytes;
        for (FrameClass frameClass : FrameClass.values()) {
            var account = new Account(frameClass.reservedBytes(limitBytes));
            accounts.add(account);
            shared -= account.reservedBytes;
        }
        this.sharedBytes = shared;
    }

    public long usedBytes() {
        long used = freeBufferBytes.get();
        for (Account account : accounts) {
            used += account.usedBytes();
        }
        return used;
    }

    public long limitBytes() {
        return limitBytes;
    }

    /// Returns the number of connections that are waiting for memory.
    public int waitingCount() {
        return waitingCount;
    }

    /// Creates the [Share] through which one connection uses the budget.
    ///
    /// @param onGranted called from any thread when the memory that the connection was waiting for
    ///   has been granted
    public Share share(FrameClass.Origin origin, Runnable onGranted) {
        return new Share(origin, onGranted);
    }

    @SuppressWarnings("EnumOrdinal") // the accounts are in the order of the classes
    private Account account(FrameClass frameClass) {
        return accounts.get(frameClass.ordinal());
    }

    private AtomicLong counter(Reservation reservation) {
        FrameClass frameClass = reservation.frameClass();
        if (frameClass == null) {
            return freeBufferBytes;
        }
        Account account = account(frameClass);
        return reservation.isWhole() ? account.wholeBytes : account.partialBytes;
    }

    /// Adds the reservation to its counter and then returns whether it fits. Adding first ensures
    /// that concurrent callers cannot together exceed the limit. The caller subtracts the bytes
    /// again if they do not fit.
    private boolean addAndCheck(Account account, Reservation requested) {
        long before = counter(requested).getAndAdd(charge(requested));
        if (requested.isWhole() && before == 0) {
            return true;
        }
        if (!requested.isWhole() && exceedsPartialLimit()) {
            return false;
        }
        return account.usedBytes() <= account.reservedBytes || borrowedBytes() <= sharedBytes;
    }

    private boolean exceedsPartialLimit() {
        long partial = 0;
        for (Account account : accounts) {
            partial += account.partialBytes.get();
        }
        return partial > limitBytes / PARTIAL_DIVISOR;
    }

    private long borrowedBytes() {
        long borrowed = 0;
        for (Account account : accounts) {
            borrowed += Math.max(0, account.usedBytes() - account.reservedBytes);
        }
        return borrowed;
    }

    /// Tries to acquire memory without waiting. A whole reservation fails if older requests of the
    /// same class are waiting for memory.
    private boolean tryAcquire(Account account, Reservation requested) {
        if (requested.isWhole() && account.hasWaiting) {
            return false;
        }
        if (addAndCheck(account, requested)) {
            return true;
        }
        release(requested);
        return false;
    }

    private void release(Reservation reservation) {
        subtract(counter(reservation), charge(reservation));
    }

    private void subtract(AtomicLong counter, long bytes) {
        long remaining = counter.addAndGet(-bytes);
        Invariant.check(remaining >= 0, "request memory fell to %d bytes", remaining);
        if (waitingCount > 0) {
            grant();
        }
    }

    private synchronized void enqueue(Account account, Waiter waiter) {
        account.waiting.add(waiter);
        // Publish the waiter before grant() reads the counters. Then either grant() sees a
        // concurrent release, or the releasing thread sees the waiter.
        publishWaiting();
        grant();
    }

    /// Removes a waiter from its queue.
    ///
    /// @return false if the waiter was no longer queued, because its memory has been granted
    private synchronized boolean dequeue(Waiter waiter) {
        boolean wasWaiting = waiter.account.waiting.remove(waiter);
        publishWaiting();
        grant();
        return wasWaiting;
    }

    private synchronized void grant() {
        for (Account account : accounts) {
            while (!account.waiting.isEmpty()) {
                Waiter first = account.waiting.getFirst();
                if (!addAndCheck(account, first.requested)) {
                    account.wholeBytes.addAndGet(-charge(first.requested));
                    break;
                }
                account.waiting.removeFirst();
                first.isGranted = true;
                first.onGranted.run();
            }
        }
        publishWaiting();
    }

    private void publishWaiting() {
        int count = 0;
        for (Account account : accounts) {
            account.hasWaiting = !account.waiting.isEmpty();
            count += account.waiting.size();
        }
        waitingCount = count;
    }

    private static long charge(Reservation reservation) {
        return DirectMemory.footprint(reservation.bufferBytes());
    }

    /// The memory usage and the queue of waiting requests of one [FrameClass].
    private static final class Account {
        final long reservedBytes;
        final AtomicLong partialBytes = new AtomicLong();
        final AtomicLong wholeBytes = new AtomicLong();
        final SequencedSet<Waiter> waiting = new LinkedHashSet<>();
        volatile boolean hasWaiting;

        Account(long reservedBytes) {
            this.reservedBytes = reservedBytes;
        }

        long usedBytes() {
            return partialBytes.get() + wholeBytes.get();
        }
    }

    private static final class Waiter {
        final Account account;
        final Reservation requested;
        final Runnable onGranted;
        volatile boolean isGranted;

        Waiter(Account account, Reservation requested, Runnable onGranted) {
            this.account = account;
            this.requested = requested;
            this.onGranted = onGranted;
        }
    }

    /// One connection's access to the budget. Its methods are called on the connection's loop.
    public final class Share implements RequestBudget {
        private final FrameClass.Origin origin;
        private final Runnable onGranted;
        private @Nullable Waiter waiter;

        /// Memory of requests that are being processed.
        private long heldBytes;

        private Share(FrameClass.Origin origin, Runnable onGranted) {
            this.origin = origin;
            this.onGranted = onGranted;
        }

        /// Whether any connection is waiting for memory.
        boolean isMemoryExhausted() {
            return waitingCount > 0;
        }

        /// Accounts for a buffer that must not wait, normally of at most [#FREE_BYTES].
        Reservation reserveFree(int bufferBytes) {
            var reservation = new Reservation(null, bufferBytes, false);
            freeBufferBytes.addAndGet(charge(reservation));
            return reservation;
        }

        /// Reserves a buffer for the incoming request: `wantedBytes`, or `frameBytes` if no memory
        /// is left for partial reservations.
        ///
        /// @return null if the connection must wait, in which case it calls this method again after
        ///   `onGranted`
        @Nullable Reservation reserve(short apiKey, int frameBytes, int wantedBytes) {
            if (waiter == null) {
                // On a listener shared with clients, a fetch gets the FETCH class only if the
                // connection has no other request charged. Followers send one request at a time, so
                // a pipelined fetch is not from a follower and is classified by size.
                FrameClass frameClass =
                        heldBytes == 0 || origin == FrameClass.Origin.CLUSTER
                                ? FrameClass.of(frameBytes, apiKey, origin)
                                : FrameClass.of(frameBytes);
                Account account = account(frameClass);
                if (wantedBytes < frameBytes) {
                    var partial = new Reservation(frameClass, wantedBytes, false);
                    if (tryAcquire(account, partial)) {
                        return partial;
                    }
                }
                var whole = new Reservation(frameClass, frameBytes, true);
                if (tryAcquire(account, whole)) {
                    return whole;
                }
                waiter = new Waiter(account, whole, onGranted);
                enqueue(account, waiter);
            }
            Reservation granted = waiter.isGranted ? waiter.requested : null;
            if (granted != null) {
                waiter = null;
            }
            return granted;
        }

        /// Whether any request is charged, or memory has been granted but not claimed yet.
        boolean holdsMemory() {
            return heldBytes > 0 || (waiter != null && waiter.isGranted);
        }

        public void release(Reservation reservation) {
            FrameBudget.this.release(reservation);
        }

        @Override
        public void forceAcquire(long frameBytes) {
            heldBytes += frameBytes;
            wholeBytes(frameBytes).addAndGet(DirectMemory.footprint(frameBytes));
        }

        @Override
        public void release(long frameBytes) {
            heldBytes -= frameBytes;
            Invariant.check(heldBytes >= 0, "a connection released more memory than it took");
            subtract(wholeBytes(frameBytes), DirectMemory.footprint(frameBytes));
        }

        /// Cancels the wait of a closed connection.
        void cancelWait() {
            Waiter canceled = waiter;
            waiter = null;
            if (canceled != null && !dequeue(canceled)) {
                release(canceled.requested);
            }
        }

        private AtomicLong wholeBytes(long frameBytes) {
            return account(FrameClass.of(Math.toIntExact(frameBytes))).wholeBytes;
        }
    }
}
