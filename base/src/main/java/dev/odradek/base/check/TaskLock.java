package dev.odradek.base.check;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/// A lock that is one of the [TaskResources]. If it were left locked, a test with one thread would
/// not notice, because that thread can lock it again.
@SuppressWarnings("serial") // Never serialized.
public class TaskLock extends ReentrantLock {
    @Override
    public void lock() {
        super.lock();
        TaskResources.acquired(this);
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        super.lockInterruptibly();
        TaskResources.acquired(this);
    }

    @Override
    public boolean tryLock() {
        return track(super.tryLock());
    }

    @Override
    public boolean tryLock(long timeout, TimeUnit unit) throws InterruptedException {
        return track(super.tryLock(timeout, unit));
    }

    @Override
    public void unlock() {
        super.unlock();
        if (!isHeldByCurrentThread()) {
            TaskResources.released(this);
        }
    }

    private boolean track(boolean isAcquired) {
        if (isAcquired) {
            TaskResources.acquired(this);
        }
        return isAcquired;
    }
}
