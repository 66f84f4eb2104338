package dev.odradek.broker.coordinator.cluster;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.wire.ErrorCode;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/// Allocates producer IDs from blocks that the controller grants to this broker. An ID is never
/// issued twice in a cluster.
@OwnedBy("its own monitor, which is not held while calling the controller or a waiter")
public final class ProducerIds {
    private final Consumer<Consumer<Block>> controller;
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
    private long next;
    private long end;
    private long lowestId;
    private boolean requestInFlight;

    /// The controller's response to a block request.
    ///
    /// @param error the error, or NONE if the block contains the IDs `[firstId, firstId + count)`
    public record Block(ErrorCode error, long firstId, int count) {}

    /// Receives a producer ID or an error.
    @FunctionalInterface
    public interface Waiter {
        void onProducerId(long producerId, ErrorCode error);
    }

    /// @param controller requests a block from the controller and passes the response to the
    ///   callback, on any thread
    public ProducerIds(Consumer<Consumer<Block>> controller) {
        this.controller = controller;
    }

    /// Passes the next ID to `waiter`, either immediately or when the controller has granted a new
    /// block.
    public void next(Waiter waiter) {
        long id;
        synchronized (this) {
            next = Math.clamp(lowestId, next, end);
            if (next == end) {
                waiters.add(waiter);
                if (requestInFlight) {
                    return;
                }
                requestInFlight = true;
                id = -1;
            } else {
                id = next++;
            }
        }
        if (id >= 0) {
            waiter.onProducerId(id, ErrorCode.NONE);
        } else {
            controller.accept(this::onBlock);
        }
    }

    /// Discards the IDs below `id`, including those of a block that is still in flight.
    ///
    /// @param id at most the controller's next ID
    public synchronized void skipBelow(long id) {
        lowestId = Math.max(lowestId, id);
    }

    private void onBlock(Block block) {
        ArrayDeque<Waiter> served;
        synchronized (this) {
            requestInFlight = false;
            if (block.error() == ErrorCode.NONE) {
                next = block.firstId();
                end = block.firstId() + block.count();
            }
            served = new ArrayDeque<>(waiters);
            waiters.clear();
        }
        for (Waiter waiter : served) {
            if (block.error() == ErrorCode.NONE) {
                next(waiter);
            } else {
                // Every client retries this error. The active controller may be changing.
                waiter.onProducerId(-1, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
            }
        }
    }
}
