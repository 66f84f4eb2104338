package dev.odradek.broker.tier.copy;

import dev.odradek.base.task.WorkerPool;
import java.util.ArrayDeque;
import java.util.Queue;

/// A pool whose tasks wait on request, as if the store did not respond.
final class HeldPool implements WorkerPool {
    private final WorkerPool pool;
    private final Queue<Runnable> held = new ArrayDeque<>();
    private boolean isHolding;

    HeldPool(WorkerPool pool) {
        this.pool = pool;
    }

    void hold() {
        isHolding = true;
    }

    int heldCount() {
        return held.size();
    }

    void resume() {
        isHolding = false;
        while (!held.isEmpty()) {
            pool.execute(held.remove());
        }
    }

    @Override
    public String name() {
        return pool.name();
    }

    @Override
    public void execute(Runnable task) {
        if (isHolding) {
            held.add(task);
        } else {
            pool.execute(task);
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
