package dev.odradek.broker.registry.topic;

import dev.odradek.base.check.OwnedBy;
import java.util.function.LongSupplier;

/// Tells whether the registry has yet to apply metadata that is known to be committed. A broker
/// that catches up passes through outdated states, in which it may even lead an empty topic.
@OwnedBy("the registry's queue")
final class UnappliedMetadata {
    private static final long NONE = -1;

    private final LongSupplier committedUntil;
    private long appliedUntil;
    // Kept until it is reached, because the end of a busy metadata log could always be ahead.
    private long awaitedUntil = NONE;

    /// @param committedUntil returns the offset after the last record that the quorum has committed
    UnappliedMetadata(LongSupplier committedUntil) {
        this.committedUntil = committedUntil;
    }

    void onApplied(long offset) {
        appliedUntil = offset + 1;
    }

    /// Notes that the broker may have missed more metadata than it is waiting for.
    void onInterrupted() {
        awaitedUntil = NONE;
    }

    boolean isBehind() {
        if (awaitedUntil == NONE) {
            awaitedUntil = committedUntil.getAsLong();
        }
        if (appliedUntil >= awaitedUntil) {
            awaitedUntil = NONE;
        }
        return awaitedUntil != NONE;
    }
}
