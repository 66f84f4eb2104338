package dev.odradek.broker.simulation.invariant;

import org.jspecify.annotations.Nullable;

/// A transactional producer in one epoch.
///
/// @param hasEpochPerTransaction true for a KIP-890 client
/// @param init the InitProducerId request that made it the owner of the transactional ID, or null
///   if none has yet
public record TransactionOwner(
        String transactionalId,
        boolean hasEpochPerTransaction,
        int timeoutMs,
        long producerId,
        short epoch,
        AbortCauses.@Nullable Request init) {
    @Override
    public String toString() {
        return "%s (producer ID %d, epoch %d, timeout %d ms)"
                .formatted(transactionalId, producerId, epoch, timeoutMs);
    }
}
