package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.remote.RemoteSegment;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The threads and the slots for one kind of call to the store: copies or deletions. A store that
/// hangs on one kind does not hold up the other.
@OwnedBy("the tier queue")
record StoreLane(
        Operation operation,
        TierQueue queue,
        WorkerPool pool,
        TaskSlots slots,
        StoreHealth health) {

    /// Calls the store on a worker, reports the outcome, and continues on the queue.
    <T extends @Nullable Object> void call(
            RemoteSegment segment, Callable<T> call, Consumer<T> onResult, Runnable onFailure) {
        queue.await(
                TierQueue.call(pool, call),
                result -> {
                    health.onSuccess(operation);
                    slots.onSuccess();
                    onResult.accept(result);
                },
                failure -> {
                    report(segment, failure);
                    onFailure.run();
                });
    }

    private void report(RemoteSegment segment, Throwable failure) {
        if (failure instanceof StoreException ofStore) {
            health.onFailure(operation, ofStore);
            if (ofStore.kind() == Kind.UNAVAILABLE || ofStore.kind() == Kind.MISCONFIGURED) {
                slots.backOff();
            }
        } else {
            queue.report(
                    "performing the remote " + operation.name().toLowerCase(Locale.ROOT),
                    segment,
                    failure);
        }
    }
}
