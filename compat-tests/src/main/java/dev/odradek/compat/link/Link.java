package dev.odradek.compat.link;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// One direction of the network between two nodes. While the link is cut, bytes are held back, as
/// TCP does under packet loss, and are delivered once it heals.
///
/// Threads: any; guarded by its own lock.
final class Link {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition healed = lock.newCondition();
    private boolean cut;
    private long delayNanos;

    void cut() {
        lock.lock();
        try {
            cut = true;
        } finally {
            lock.unlock();
        }
    }

    void delay(Duration delay) {
        lock.lock();
        try {
            delayNanos = delay.toNanos();
        } finally {
            lock.unlock();
        }
    }

    void heal() {
        lock.lock();
        try {
            cut = false;
            delayNanos = 0;
            healed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// Waits until bytes sent at `nanoTime` are due for delivery.
    void await(long nanoTime) throws InterruptedException {
        lock.lock();
        try {
            while (cut) {
                healed.await();
            }
        } finally {
            lock.unlock();
        }
        long left = nanoTime + delayNanos() - System.nanoTime();
        if (left > 0) {
            TimeUnit.NANOSECONDS.sleep(left);
        }
    }

    private long delayNanos() {
        lock.lock();
        try {
            return delayNanos;
        } finally {
            lock.unlock();
        }
    }
}
