package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.retry.ExponentialBackoff;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreHealth;
import dev.odradek.broker.tier.store.StoreHealth.Operation;

/// Tests the store in the background when the broker starts, and again until the test or another
/// call succeeds. Wrong credentials then show at once, and not only when the first segment is
/// closed.
@OwnedBy("the tier queue")
final class StoreProbe {
    private final CopyContext context;
    private final StoreHealth health;
    private final ExponentialBackoff backoff;

    StoreProbe(CopyContext context) {
        this.context = context;
        this.health = context.deletes().health();
        this.backoff = context.queue().newBackoff();
    }

    void run() {
        context.queue()
                .await(
                        TierQueue.call(
                                context.deletes().pool(),
                                () -> {
                                    context.store().probe();
                                    return Operation.PROBE;
                                }),
                        health::onSuccess,
                        this::onFailure);
    }

    private void onFailure(Throwable failure) {
        // Only the test lists the bucket, so a store can work without permitting that.
        if (health.hasWorked()) {
            return;
        }
        if (failure instanceof StoreException ofStore) {
            health.onFailure(Operation.PROBE, ofStore);
        } else {
            context.queue().report("testing the availability", "remote storage", failure);
        }
        context.queue().schedule(context.queue().delayMs(backoff), this::run);
    }
}
