package dev.odradek.broker.simulation.invariant;

import dev.odradek.sim.Exemption;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import java.util.HashMap;
import java.util.Map;

/// Checks that coordinators assign rising epochs, and that a replaced producer is fenced. After a
/// permitted loss in a coordinator's log, both checks start again for its transactional IDs. No run
/// is long enough to exhaust the epochs of a producer ID.
public final class ProducerEpochs {
    public static final short NO_EPOCH = -1;

    private final CoordinatorFacts facts;
    // By transactional ID: the newest epoch from InitProducerId. Lower ones are fenced.
    private final Map<String, Short> fencing = new HashMap<>();
    // By producer ID: the owner with the highest epoch. Copied on write, because baselines share
    // it.
    private Map<Long, TransactionOwner> highest = new HashMap<>();
    // By producer ID: the highest epoch that a partition may have had at a loss.
    private final Map<Long, Integer> reusedUntil = new HashMap<>();
    private int losses;

    ProducerEpochs(CoordinatorFacts facts) {
        this.facts = facts;
    }

    /// Returns the epochs by which to judge a request that is about to be sent.
    public Baseline baseline(String transactionalId) {
        return new Baseline(fencing.getOrDefault(transactionalId, NO_EPOCH));
    }

    /// The known epochs at the time of a request.
    public final class Baseline {
        private final short fencingEpoch;
        private final Map<Long, TransactionOwner> highestBefore = highest;
        private final int lossesBefore = losses;

        private Baseline(short fencingEpoch) {
            this.fencingEpoch = fencingEpoch;
        }

        /// Records that the request has succeeded.
        ///
        /// @param epoch the epoch in the request, or [#NO_EPOCH]
        public void succeeded(Object producer, short epoch, Object request) {
            ViolationException.check(
                    epoch == NO_EPOCH || epoch >= fencingEpoch || isExcused(),
                    TransactionHistory.FENCED_WRITE_NOTHING,
                    "%s succeeded in epoch %d after another producer had received epoch %d: %s",
                    producer,
                    epoch,
                    fencingEpoch,
                    request);
        }

        /// Records that the response has assigned an epoch.
        ///
        /// @param isInit whether the request was InitProducerId
        public void assigned(TransactionOwner owner, boolean isInit) {
            TransactionOwner before = highestBefore.get(owner.producerId());
            ViolationException.check(
                    before == null || owner.epoch() > before.epoch() || isExcused(),
                    TransactionHistory.EPOCHS_MONOTONE,
                    "%s received its epoch after %s",
                    owner,
                    before);
            if (losses > lossesBefore) {
                // The record of this epoch may be lost.
                forget(owner);
                return;
            }
            highest = new HashMap<>(highest);
            highest.merge(owner.producerId(), owner, (a, b) -> a.epoch() > b.epoch() ? a : b);
            if (isInit) {
                fencing.merge(owner.transactionalId(), owner.epoch(), (a, b) -> a > b ? a : b);
            }
        }

        private boolean isExcused() {
            return Exemption.REQUEST_SPANS_LOSS.appliesIf(losses > lossesBefore);
        }
    }

    void onLoss(TopicPartition log) {
        losses++;
        fencing.keySet().removeIf(transactionalId -> isIn(log, transactionalId));
        highest.values().stream()
                .filter(owner -> isIn(log, owner.transactionalId()))
                .forEach(this::forget);
        highest = new HashMap<>(highest);
        highest.values().removeIf(owner -> isIn(log, owner.transactionalId()));
    }

    /// The marker of a transaction can have the epoch after its owner's.
    private void forget(TransactionOwner owner) {
        reusedUntil.merge(owner.producerId(), owner.epoch() + 1, Math::max);
    }

    private boolean isIn(TopicPartition log, String transactionalId) {
        return log.equals(facts.logOf(InternalTopics.TRANSACTION_STATE, transactionalId));
    }

    /// Whether the coordinator's log has lost records while it had the owner's producer ID.
    boolean hasSeenLoss(TransactionOwner owner) {
        return reusedUntil.containsKey(owner.producerId());
    }

    /// Whether partitions may have this epoch or a later one from before a loss in the
    /// coordinator's log.
    public boolean mayBeReused(TransactionOwner owner) {
        return owner.epoch() <= reusedUntil.getOrDefault(owner.producerId(), Integer.MIN_VALUE);
    }
}
